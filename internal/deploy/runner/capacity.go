package runner

import (
	"runtime"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// reserve is the memory, and the disk space, that must be available to start a driver beyond the number of CPUs.
const reserve = 2 << 30

// A capacity limits the drivers of a Pool.
type capacity struct {
	// computing limits the drivers that do not wait, and running all of them.
	computing, running int
	// available returns the bytes of memory or of disk space that are left, whichever is less. It returns 0 if either is unknown.
	available func() int64
}

// capacity returns the limits of a run under the policy's maxRunning.
func (e *Executor) capacity(maxRunning int) capacity {
	if e.MaxParallel > 0 {
		return capacity{computing: e.MaxParallel, running: e.MaxParallel, available: e.available}
	}
	cpus := runtime.GOMAXPROCS(0) // unlike NumCPU, it follows a container's limit
	return capacity{computing: min(cpus, maxRunning), running: maxRunning, available: e.available}
}

func (e *Executor) available() int64 {
	disk, err := platform.FreeSpace(e.Temp)
	if err != nil {
		return 0
	}
	return min(disk, platform.AvailableMemory())
}

// room returns the number of drivers that may start beside those that run.
func (c capacity) room(computing, running int) int {
	room := min(c.computing-computing, c.running-running)
	withinCPUs := max(0, c.computing-running)
	if room > withinCPUs && c.available() < reserve {
		return withinCPUs
	}
	return room
}
