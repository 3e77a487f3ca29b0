package gitstate

import (
	"context"
	"slices"
)

// forkCheckInterval is the number of commits after which Changes checks whether it has entered a known history.
const forkCheckInterval = 200

// Changes visits the first-parent commits of head that change any of the sorted files, newest first, until visit returns false. It ends
// at the history of a known commit, or as soon as the visited commits account for the whole difference from one. So a file's first change
// in a year does not cost a year of history.
func (s *Store) Changes(ctx context.Context, head string, files, known []string, visit func(LogEntry) (more bool, err error)) error {
	return s.AllChanges(ctx, head, files, known, func(c LogEntry) (bool, error) {
		more, err := visit(c)
		explained := slices.ContainsFunc(known, func(commit string) bool { return s.agree(c.Parent, commit, isIn(files)) })
		return more && !explained, err
	})
}

// AllChanges is like Changes, but also visits earlier commits whose changes cancel each other.
func (s *Store) AllChanges(ctx context.Context, head string, files, known []string, visit func(LogEntry) (more bool, err error)) error {
	if _, err := s.SourceSnapshot(ctx, head); err != nil { // it may be in an external repository
		return err
	}
	if older, err := s.History.inAny(ctx, head, known); older || err != nil {
		return err
	}
	visited := 0
	return s.History.Log(ctx, head, func(c LogEntry) (bool, error) {
		visited++
		relevant := slices.ContainsFunc(c.Paths, isIn(files))
		// The walk never meets a known commit on another branch, so it also checks from time to time whether it has passed the fork.
		if relevant || visited%forkCheckInterval == 0 {
			if older, err := s.History.inAny(ctx, c.Revision, known); older || err != nil {
				return false, err
			}
		}
		if relevant {
			if more, err := visit(c); !more || err != nil {
				return false, err
			}
		}
		return !slices.Contains(known, c.Parent), nil
	})
}

// isIn returns a function that reports whether a path is among some sorted files.
func isIn(files []string) func(path string) bool {
	return func(path string) bool {
		_, listed := slices.BinarySearch(files, path)
		return listed
	}
}

// agree reports whether two commits are stored and differ in no listed path.
func (s *Store) agree(a, b string, isListed func(path string) bool) bool {
	first, hasFirst := s.Stored(a)
	second, hasSecond := s.Stored(b)
	return hasFirst && hasSecond && !slices.ContainsFunc(first.Since(second), func(d Difference) bool { return isListed(d.Path) })
}

// inAny reports whether a commit is one of the heads, or an ancestor of one.
func (h *History) inAny(ctx context.Context, commit string, heads []string) (bool, error) {
	for _, head := range heads {
		if found, err := h.IsAncestor(ctx, commit, head); found || err != nil {
			return found, err
		}
	}
	return false, nil
}
