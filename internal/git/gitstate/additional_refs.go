package gitstate

import (
	"context"
	"fmt"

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
func (p *Publisher) SetAdditionalRefs(ref string, f AdditionalRefsFunc) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.additional[ref] = f
}

// publishWithAdditionalRefs pushes updates together with the additional refs of the first one.
func (p *Publisher) publishWithAdditionalRefs(ctx context.Context, updates, expect []RefUpdate) (revision string, err error) {
	p.mu.Lock()
	f := p.additional[updates[0].Ref]
	p.mu.Unlock()
	if f == nil {
		return p.publish(ctx, updates, nil, expect...)
	}
	head, err := p.objects.snapshot(plumbing.NewHash(updates[0].New))
	if err != nil {
		return "", err
	}
	refs, err := f(ctx, head)
	if err != nil {
		return "", fmt.Errorf("publish %s: %w", updates[0].Ref, err)
	}
	if refs.Fallback == nil || !p.restricted.Load() {
		if revision, err = p.publish(ctx, updates, refs.Updates, expect...); refs.Fallback == nil || !transport.Rejected(err) {
			return revision, err
		}
	}
	if revision, err = p.publish(ctx, updates, refs.Fallback, expect...); err == nil {
		p.restricted.Store(true)
	}
	return revision, err
}
