package app

import (
	"runtime"
	"runtime/debug"

	"golang.org/x/sys/unix"
)

// hugeHeap is how much of the heap is asked for in huge pages: what a run on ten thousand Units takes. It is asked for in pieces, since Go
// clears a piece of which any part was in use before.
const (
	hugeHeap  = largeHeap + 16<<20
	hugePiece = 8 << 20
)

// useHugePages has Linux give the heap its memory in pages of 2 MiB instead of 4 KiB. Most systems leave that to programs, and Go does not
// ask: a run spends a tenth of its time, a small one a fifth, on a hundred thousand page faults. The memory is asked for by slices that
// nobody writes to, and given back at once; the advice stays with the addresses, which the heap uses next.
func useHugePages() {
	percent := debug.SetGCPercent(-1)
	var room [hugeHeap / hugePiece][]byte
	for i := range room {
		room[i] = make([]byte, hugePiece)
		_ = unix.Madvise(room[i], unix.MADV_HUGEPAGE) // without them it goes on as always
	}
	runtime.KeepAlive(room) // or the pieces could get the same place
	debug.FreeOSMemory()
	debug.SetGCPercent(percent)
}
