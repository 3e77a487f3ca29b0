package sourceenv

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// FirstUndone returns the first of some files whose edit by a commit is Undone, or "". After an error it returns the file that it was
// comparing.
func (r Reader) FirstUndone(ctx context.Context, files []string, commit gitstate.LogEntry, later []gitstate.LogEntry) (string, error) {
	for _, file := range commit.Paths {
		if !slices.Contains(files, file) {
			continue
		}
		if undone, err := r.Undone(ctx, file, commit, later); undone || err != nil {
			return file, err
		}
	}
	return "", nil
}

// Undone reports whether later commits have reverted the edit that a commit made to a file. They are its first-parent descendants, newest
// first. The edit is reverted if the file has its earlier content again, or if one commit has made exactly the opposite edit. A correction
// of the same lines is no revert.
func (r Reader) Undone(ctx context.Context, file string, commit gitstate.LogEntry, later []gitstate.LogEntry) (bool, error) {
	edits := slices.DeleteFunc(slices.Clone(later), func(c gitstate.LogEntry) bool { return !slices.Contains(c.Paths, file) })
	if len(edits) == 0 {
		return false, nil
	}
	back, err := r.step(ctx, commit.Revision, commit.Parent)
	if err != nil {
		return false, err
	}
	opposite := back.editOf(file)
	for _, c := range edits {
		s, err := r.step(ctx, c.Parent, c.Revision)
		if err != nil {
			return false, err
		}
		switch blob := s.to.BlobID(file); {
		case blob == back.from.BlobID(file): // the edit has returned since
			return false, nil
		case blob == back.to.BlobID(file), len(opposite) > 0 && maps.Equal(s.editOf(file), opposite):
			return true, nil
		}
	}
	return false, nil
}
