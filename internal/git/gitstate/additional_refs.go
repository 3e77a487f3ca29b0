package gitstate

import (
	"context"
	"fmt"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// AdditionalRefs are updates of other branches that are sent in the same atomic push as a published branch. For example, a desired commit
// is pushed with the pins that keep its source commits reachable. Unlike a push.Extra, they are required: without them, it is not published.
type AdditionalRefs struct {
	Updates []RefUpdate
	// Fallbacks replace Updates, one after another, while the repository's rules reject the push. An empty one makes the refs optional.
	Fallbacks [][]RefUpdate
}

// Alternatives returns the Updates, followed by the Fallbacks.
func (a AdditionalRefs) Alternatives() [][]RefUpdate {
	return append([][]RefUpdate{a.Updates}, a.Fallbacks...)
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
// server rejects that push, it tries the fallbacks. The branch's next publication starts with the alternative that was accepted.
func (p *Publisher) publishWithAdditionalRefs(ctx context.Context, updates, expect []RefUpdate) (revision string, err error) {
	ref := updates[0].Ref
	p.mu.Lock()
	additionalRefs, accepted := p.additional[ref], p.accepted[ref]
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
		return "", fmt.Errorf("publish %s: %w", ref, err)
	}
	alternatives := refs.Alternatives()
	for i := min(accepted, len(alternatives)-1); i < len(alternatives); i++ {
		revision, err = p.publish(ctx, updates, alternatives[i], expect...)
		if err == nil {
			p.setAccepted(ref, i)
		}
		if !transport.Rejected(err) {
			break
		}
	}
	return revision, err
}

func (p *Publisher) setAccepted(ref string, alternative int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.accepted[ref] = alternative
}
