package gitstate

import (
	"context"
	"fmt"
	"slices"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// AdditionalRefs are the updates that join the atomic push of a branch.
type AdditionalRefs struct {
	Updates []RefUpdate
	// Fallback, if set, replaces Updates when the repository's rules reject the push.
	Fallback []RefUpdate
}

// An AdditionalRefsFunc returns the additional refs for the commit that is about to be published.
type AdditionalRefsFunc func(ctx context.Context, head *Snapshot) (AdditionalRefs, error)

// SetAdditionalRefs adds updates to every publication of ref. A concurrent change to any of them counts as a lost race.
func (s *Store) SetAdditionalRefs(ref string, f AdditionalRefsFunc) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.additional[ref] = f
}

// publishWithAdditionalRefs pushes updates together with the additional refs of the first one.
func (s *Store) publishWithAdditionalRefs(ctx context.Context, updates, expect []RefUpdate) (revision string, err error) {
	s.mu.Lock()
	f := s.additional[updates[0].Ref]
	s.mu.Unlock()
	if f == nil {
		return s.publish(ctx, updates, nil, expect...)
	}
	head, err := s.objects.snapshot(plumbing.NewHash(updates[0].New))
	if err != nil {
		return "", err
	}
	refs, err := f(ctx, head)
	if err != nil {
		return "", fmt.Errorf("publish %s: %w", updates[0].Ref, err)
	}
	if refs.Fallback == nil || !s.restricted.Load() {
		if revision, err = s.publish(ctx, updates, refs.Updates, expect...); refs.Fallback == nil || !transport.Rejected(err) {
			return revision, err
		}
	}
	if revision, err = s.publish(ctx, updates, refs.Fallback, expect...); err == nil {
		s.restricted.Store(true)
	}
	return revision, err
}

// anyMoved reports whether the last fetch saw a branch at neither its expected nor its new commit.
func (s *Store) anyMoved(updates []RefUpdate) bool {
	refs := s.remote.Refs()
	return slices.ContainsFunc(updates, func(u RefUpdate) bool {
		at := refs[headsPrefix+u.Ref]
		return at != plumbing.NewHash(u.Expected) && at != plumbing.NewHash(u.New)
	})
}
