package source

import (
	"io/fs"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// OfCommit is a commit as a Tree.
func OfCommit(s *gitstate.Snapshot) Tree { return commit{s} }

// OfWorktree is what is not ignored of a worktree as a Tree.
func OfWorktree(w *gitstate.Worktree) Tree { return worktree{w} }

type commit struct{ *gitstate.Snapshot }

// Files implements Tree.
func (c commit) Files(prefix string) []File { return filesOf(c.Snapshot.Files(prefix)) }

// ReadFile implements Tree: the content of a symbolic link is its text.
func (c commit) ReadFile(name string) ([]byte, error) {
	data, err := c.Snapshot.ReadFile(name)
	if err != nil {
		if files := c.Snapshot.Files(name); len(files) == 1 && files[0].Path == name && files[0].Mode&fs.ModeSymlink != 0 {
			return c.ReadBlob(files[0].Blob)
		}
	}
	return data, err
}

type worktree struct{ *gitstate.Worktree }

// Files implements Tree.
func (w worktree) Files(prefix string) []File { return filesOf(w.Worktree.Files(prefix)) }

// ReadFile implements Tree: the content of a symbolic link is its text.
func (w worktree) ReadFile(name string) ([]byte, error) {
	files := w.Worktree.Files(name)
	if len(files) != 1 || files[0].Path != name || files[0].Mode&fs.ModeSymlink == 0 {
		return w.Worktree.ReadFile(name)
	}
	text, err := w.ReadLink(name)
	return []byte(text), err
}

func filesOf(files []gitstate.File) []File {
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
