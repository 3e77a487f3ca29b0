package gitstate

import (
	"crypto/sha1"
	"encoding/binary"
	"os"
)

// encodeIndex returns a Git index (gitformat-index, version 3) of a commit's files with their sizes and times in the worktree,
// so that Git finds the worktree clean without reading them. Files that the worktree lacks are marked as in a sparse checkout.
// go-git's encoder is not used because it is slow, and every Command Unit needs an index.
func encodeIndex(commit *Snapshot, worktree string) []byte {
	const (
		maxNameLength = 0xfff  // the largest length that the flags can hold
		extended      = 0x4000 // in the flags: a second field of flags follows
		skipWorktree  = 0x4000 // in that second field: the file is not checked out
	)
	// The header has a signature, the version and the number of entries.
	out := binary.BigEndian.AppendUint32([]byte("DIRC\x00\x00\x00\x03"), uint32(commit.root.count()))
	commit.root.walk("", func(path string, e entry) {
		start := len(out)
		flags := []uint16{uint16(min(len(path), maxNameLength))}
		var modified, size uint32
		if info, err := os.Lstat(worktree + "/" + path); err == nil {
			modified = uint32(info.ModTime().Unix())
			size = uint32(info.Size())
		} else {
			flags = []uint16{flags[0] | extended, skipWorktree}
		}
		// An entry starts with ten fields of stat data. Exporter.config makes Git ignore all but these three.
		for _, field := range [10]uint32{2: modified, 6: uint32(e.mode), 9: size} {
			out = binary.BigEndian.AppendUint32(out, field)
		}
		out = append(out, e.id[:]...)
		for _, field := range flags {
			out = binary.BigEndian.AppendUint16(out, field)
		}
		out = append(out, path...)
		out = append(out, make([]byte, 8-(len(out)-start)%8)...) // one to eight NULs pad the entry to a multiple of eight bytes
	})
	sum := sha1.Sum(out)
	return append(out, sum[:]...)
}
