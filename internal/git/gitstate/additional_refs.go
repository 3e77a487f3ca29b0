package gitstate

import (
	"context"
	"fmt"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// AdditionalRefs are updates of other branches that are sent in the same atomic push as a published branch. For example, a desired commit
// is pushed with the pins that keep its source commits reachable. Unlike an Extra, they are required: if they fail, the publication fails.
type AdditionalRefs struct {
	Updates []RefUpdate
	// Fallback, unless it is nil, replaces Updates when the repository's rules reject the push. An empty one makes them optional.
	Fallback []RefUpdate
}

// An AdditionalRefsFunc returns the additional refs for the commit that is about to be published.
type AdditionalRefsFunc func(ctx context.Context, head *Snapshot) (AdditionalRefs, error)

// SetAdditionalRefs registers a function whose updates are added to every publication of ref. A concurrent change to any of
// their branches counts as a lost race.
func (p *Publisher) SetAdditionalRefs(ref string, f AdditionalRefsFunc) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.additional[ref] = f
}

// publishWithAdditionalRefs pushes updates together with the additional refs that are registered for the first of them. If the
// server rejects that push, it tries the fallback refs.
func (p *Publisher) publishWithAdditionalRefs(ctx context.Context, updates, expect []RefUpdate) (revision string, err error) {
	p.mu.Lock()
	additionalRefs := p.additional[updates[0].Ref]
	p.mu.Unlock()
	if additionalRefs == nil {
		return p.publish(ctx, updates, nil, expect...)
	}
	head, err := p.objects.snapshot(plumbing.NewHash(updates[0].New))
	if err != nil {
		return "", err
	}
	refs, err := additionalRefs(ctx, head)
	if err != nil {
		return "", fmt.Errorf("publish %s: %w", updates[0].Ref, err)
	}
	if refs.Fallback == nil {
		return p.publish(ctx, updates, refs.Updates, expect...)
	}
	if !p.restricted.Load() {
		revision, err = p.publish(ctx, updates, refs.Updates, expect...)
		if !transport.Rejected(err) {
			return revision, err
		}
	}
	revision, err = p.publish(ctx, updates, refs.Fallback, expect...)
	if err != nil {
		return revision, err
	}
	p.restricted.Store(true)
	return revision, nil
}
