package app

import (
	"runtime"
	"testing"
)

// The collector leaves a small heap alone, and never lets a large one grow without bound.
func TestGrowthOfTheHeap(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		alive, garbage uint64 // MiB
		want           int
	}{
		{0, 104, 2600}, {4, 104, 2600}, {52, 104, 200}, {80, 104, 200}, {140, 104, 71}, {280, 104, 20}, {320, 104, 20},
		{0, 240, 5900}, {4, 240, 5900}, {80, 240, 200}, {140, 240, 71}, {280, 240, 20},
	} {
		if got := growth(test.alive<<20, test.garbage<<20); got != test.want {
			t.Errorf("growth(%d MiB, %d MiB) = %d %%, want %d %%", test.alive, test.garbage, got, test.want)
		}
	}
}

// Asking for huge pages takes no memory: what was asked for is given back before anything else runs.
func TestHugePagesTakeNoMemory(t *testing.T) { //nolint:paralleltest // others would take memory meanwhile
	useHugePages()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	if taken := m.HeapSys - m.HeapReleased; taken > largeHeap/4 {
		t.Errorf("the heap has %d MiB", taken>>20)
	}
}
