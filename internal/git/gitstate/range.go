package gitstate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
)

// A Range is the change from the commit Since to its descendant Head. The zero value stands for no range.
type Range struct{ Since, Head string }

// IsZero reports whether there is no range.
func (r Range) IsZero() bool { return r == Range{} }

// String returns the range as Git writes it.
func (r Range) String() string { return r.Since + ".." + r.Head }

// ResolveRange returns the change from the merge base of two revisions to the second. It is empty if the first contains the second.
//
// If the first names a branch, that of the remote counts too. An outdated branch of the clone would widen the range.
func (s *Store) ResolveRange(ctx context.Context, since, head string) (r Range, err error) {
	if r.Head, err = s.resolveEnd(ctx, head); err != nil {
		return Range{}, err
	}
	local, err := s.resolveEnd(ctx, since)
	if err != nil {
		return Range{}, err
	}
	if r.Since, err = s.History.MergeBase(ctx, r.Head, local); err != nil {
		return Range{}, err
	}
	if r.Since == "" {
		return Range{}, errors.New("its ends have no common commit")
	}
	remote, err := s.remoteCommit(ctx, since)
	if err != nil || remote == "" || remote == local {
		return r, err
	}
	base, err := s.History.MergeBase(ctx, r.Head, remote)
	if err != nil || base == "" {
		return r, err
	}
	isWider, err := s.History.IsAncestor(ctx, base, r.Since)
	if !isWider {
		r.Since = base
	}
	return r, err
}

var firstParent = regexp.MustCompile(`^(.+)(?:\^1?|~(\d{0,4}))$`)

// resolveEnd is Resolve for the end of a range. It also finds what a shallow clone lacks: the parents of a commit, and an abbreviation in
// the history of HEAD.
func (s *Store) resolveEnd(ctx context.Context, revision string) (string, error) {
	match := firstParent.FindStringSubmatch(revision)
	if match == nil {
		return s.resolveAbbreviated(ctx, revision)
	}
	commit, err := s.resolveEnd(ctx, match[1])
	if err != nil {
		return "", err
	}
	steps, _ := strconv.Atoi(cmp.Or(match[2], "1")) // the pattern allows only digits
	for range steps {
		at, err := s.SourceSnapshot(ctx, commit)
		if err != nil {
			return "", err
		}
		if len(at.Parents()) == 0 {
			return "", fmt.Errorf("commit %.12s has no parent", commit)
		}
		commit = at.Parents()[0]
	}
	return commit, nil
}

func (s *Store) resolveAbbreviated(ctx context.Context, revision string) (string, error) {
	commit, unknown := s.Resolve(ctx, revision)
	if unknown == nil || !abbreviation.MatchString(revision) {
		return commit, unknown
	}
	head, err := s.Resolve(ctx, "HEAD")
	if err != nil {
		return "", unknown
	}
	return s.ResolveIn(ctx, head, revision)
}

// InRange reports whether a commit is one of those of a range.
func (h *History) InRange(ctx context.Context, commit string, r Range) (bool, error) {
	if reached, err := h.IsAncestor(ctx, commit, r.Head); !reached || err != nil {
		return false, err
	}
	precedes, err := h.IsAncestor(ctx, commit, r.Since)
	return !precedes && err == nil, err
}
