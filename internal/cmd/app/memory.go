package app

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// How much garbage may gather before the collector runs, however little is alive: a run is short, and collecting again and again would take
// a fifth of its time. It is a part of the memory that the process may have, within these bounds.
const (
	smallHeap     = 104 << 20
	partOfMachine = 32
	// largeHeap is how far the heap may grow without need: collecting the heap of ten thousand Units is expensive too, and with this limit
	// a run on them stays below 400 MiB.
	largeHeap = 240 << 20
)

// BoundMemory sets how much memory the process takes. GOMEMLIMIT and GOGC count when they are set. Else the limit is nine
// tenths of the container's, as Go cannot see it by itself, and none outside of a container: a fixed one would make the
// collector run without end in an environment that needs more.
func BoundMemory() {
	useHugePages()
	_, _ = memlimit.Set() // without a limit that can be read there is none
	if _, set := os.LookupEnv("GOGC"); set {
		return
	}
	memory := uint64(debug.SetMemoryLimit(-1))
	if machine, err := memlimit.FromSystem(); err == nil {
		memory = min(memory, machine)
	}
	paceCollector(min(max(memory/partOfMachine, smallHeap), largeHeap))
}

// paceCollector sets how far the heap may grow, now and after each collection.
func paceCollector(garbage uint64) {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	debug.SetGCPercent(growth(live[0].Value.Uint64(), garbage))
	s := new(*byte) // a pointer, so that no other object is allocated together with it
	runtime.SetFinalizer(s, func(**byte) { paceCollector(garbage) })
}

// growth is how much may gather before the next collection, in percent of what is alive: so much garbage, or so much that the heap becomes
// three times as large, as long as it stays below largeHeap; and a fifth at least.
func growth(alive, garbage uint64) int {
	alive = max(alive, 4<<20) // the collector takes a heap for that large at least
	until := max(min(max(alive+garbage, 3*alive), largeHeap), alive+alive/5)
	return int(100 * (until - alive) / alive)
}
