package source

import (
	"io/fs"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// OfCommit returns the Tree of a commit.
func OfCommit(s *gitstate.Snapshot) Tree { return gitTree{files: s} }

// OfCommitDir returns the part of a commit's Tree at and below a directory. Paths stay relative to the root of the commit.
func OfCommitDir(s *gitstate.Snapshot, dir string) Tree { return gitTree{files: s, dir: dir} }

// OfWorktree returns the Tree of a worktree, without ignored files.
func OfWorktree(w *gitstate.Worktree) Tree { return gitTree{files: w} }

// gitFiles is a commit or a worktree.
type gitFiles interface {
	fs.ReadFileFS
	fs.ReadLinkFS
	Files(prefix string) []gitstate.File
}

type gitTree struct {
	files gitFiles
	dir   string // the directory to list; "" and "." select all files
}

func (t gitTree) ReadFile(name string) ([]byte, error) {
	if target, err := t.files.ReadLink(name); err == nil {
		return []byte(target), nil
	}
	return t.files.ReadFile(name)
}

func (t gitTree) Files() []File {
	files := t.files.Files(t.dir)
	out := make([]File, len(files))
	for i, f := range files {
		out[i] = File{Path: f.Path, Blob: f.Blob, Mode: modeOf(f.Mode)}
	}
	return out
}

func modeOf(mode fs.FileMode) uint32 {
	switch {
	case mode&fs.ModeSymlink != 0:
		return ModeSymlink
	case mode&fs.ModeIrregular != 0:
		return ModeSubmodule
	case mode&0o111 != 0:
		return ModeExecutable
	}
	return ModeFile
}
