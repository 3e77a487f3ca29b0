package app

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"slices"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// BoundMemory sets Go's soft memory limit to 90% of the container's limit, unless GOMEMLIMIT is set. It also delays the next garbage
// collection, unless GOGC is set.
func BoundMemory() {
	_, _ = memlimit.Set() // outside a container there is no limit to read
	if os.Getenv("GOGC") == "" {
		delayCollection()
	}
}

// startingGOGC lets the heap grow to nine times its size after the program has started, which is less than 100 MB.
const startingGOGC = 800

// delayCollection raises GOGC until the next collection. Most runs need less memory than that, and would otherwise scan their documents
// again each time that the heap doubles. A large run continues with the default.
func delayCollection() {
	previous := debug.SetGCPercent(startingGOGC)
	runtime.AddCleanup(new(*byte), func(percent int) { debug.SetGCPercent(percent) }, previous) // an object without pointers may never be freed
}

// ampleMemory is the memory per worker, in bytes, at which withFasterGC starts to trade memory for speed.
const ampleMemory = 1 << 30

// withFasterGC returns env with settings that make Go programs, such as Terraform and its providers, collect garbage less often.
// GOGC=400 lets a heap grow fivefold, so GOMEMLIMIT caps it at one worker's share of the memory. env is unchanged if memory is
// tight or the user has tuned the collector.
func withFasterGC(env []string, memory uint64, maxParallel int) []string {
	gogc, _ := driver.Lookup(env, "GOGC")
	limit, _ := driver.Lookup(env, "GOMEMLIMIT")
	share := memory / uint64(cmp.Or(max(0, maxParallel), runtime.GOMAXPROCS(0)))
	if gogc != "" || limit != "" || share < ampleMemory {
		return env
	}
	return slices.Concat(env, []string{"GOGC=400", fmt.Sprintf("GOMEMLIMIT=%dMiB", share>>20)})
}

// totalMemory returns the size of the machine's memory or the container's limit in bytes, or 0 if it is unknown.
func totalMemory() uint64 {
	memory, _ := memlimit.FromSystem() // 0 if it is unknown
	limit, err := memlimit.FromCgroup()
	if err != nil { // no container limit
		return memory
	}
	return min(memory, limit)
}
