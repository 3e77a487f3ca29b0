// Package source selects, hashes and checks out the files of a Unit.
//
// A Unit's inputs are selected from one immutable Tree. Symbolic links are never followed out of it.
package source

import "strings"

// Modes of files, as git writes them.
const (
	ModeDir        uint32 = 0o040000
	ModeFile       uint32 = 0o100644
	ModeExecutable uint32 = 0o100755
	ModeSymlink    uint32 = 0o120000
	ModeSubmodule  uint32 = 0o160000
)

// A File is one entry of a Tree.
type File struct {
	// Path is relative to the root of the tree, with slashes.
	Path string
	// Mode is one of the Mode constants. Only empty directories need an entry.
	Mode uint32
	// Blob is the Git blob ID or the commit of a submodule, or "" if unknown.
	Blob string
}

// Symlink reports whether the file is a symbolic link.
func (f File) Symlink() bool { return f.Mode == ModeSymlink }

// A Tree is an immutable set of files.
type Tree interface {
	// Files lists the entries, in any order.
	Files() []File
	// ReadFile returns the content of a listed file; the content of a symbolic link is its text. It must be safe for
	// concurrent use.
	ReadFile(path string) ([]byte, error)
}

// validTreePath reports whether a path is safe to check out: relative, clean and outside .git, whose hooks tools would run.
func validTreePath(path string) bool {
	for part := range strings.SplitSeq(path, "/") {
		unclean := part == "" || part == "." || part == ".."
		if unclean || strings.ContainsRune(part, 0) || strings.EqualFold(part, ".git") {
			return false
		}
	}
	return true
}
