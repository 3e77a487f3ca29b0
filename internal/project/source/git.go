package source

import (
	"io/fs"

	"github.com/gitopsctr/gitopsctr/internal/git/clone"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// OfCommit returns the Tree of a commit.
func OfCommit(s *gitstate.Snapshot) Tree { return commitTree{commit: s} }

// OfCommitDir returns the part of a commit's Tree at and below a directory. Paths stay relative to the root of the commit.
func OfCommitDir(s *gitstate.Snapshot, dir string) Tree { return commitTree{commit: s, dir: dir} }

// OfWorktree returns the Tree of a worktree, without ignored files.
func OfWorktree(w *clone.Worktree) Tree { return worktreeTree{w} }

type commitTree struct {
	commit *gitstate.Snapshot
	dir    string // the directory to list; "" and "." select all files
}

func (t commitTree) ReadFile(name string) ([]byte, error) { return readBlob(t.commit, name) }

func (t commitTree) Files() []File {
	files := t.commit.Files(t.dir)
	out := make([]File, len(files))
	for i, f := range files {
		out[i] = File{Path: f.Path, Blob: f.Blob, Mode: modeOf(f.Mode)}
	}
	return out
}

type worktreeTree struct{ worktree *clone.Worktree }

func (t worktreeTree) ReadFile(name string) ([]byte, error) { return readBlob(t.worktree, name) }

func (t worktreeTree) Files() []File {
	files := t.worktree.Files()
	out := make([]File, len(files))
	for i, f := range files {
		out[i] = File{Path: f.Path, Mode: modeOf(f.Mode)}
	}
	return out
}

// gitFiles is a commit or a worktree.
type gitFiles interface {
	ReadFile(name string) ([]byte, error)
	ReadLink(name string) (string, error)
}

// readBlob returns the content of a file, or the target of a symbolic link.
func readBlob(files gitFiles, name string) ([]byte, error) {
	if target, err := files.ReadLink(name); err == nil {
		return []byte(target), nil
	}
	return files.ReadFile(name)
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
