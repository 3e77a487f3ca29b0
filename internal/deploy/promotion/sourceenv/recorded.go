package sourceenv

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Open returns the source state of a recorded promotion. If its commits have left the source's branches, the promotion lapses: Units that
// read it wait with their values, and the others continue.
func (r Reader) Open(ctx context.Context, recorded *resource.Promotion) (*desired.Promotion, error) {
	promotion := &desired.Promotion{Environment: recorded.Environment}
	heads, err := r.Store.Remote.Branches(ctx, "") // they were listed with the record or later
	if err != nil {
		return nil, err
	}
	r.Store.Remote.Prefetch(ctx, []string{heads[recorded.DesiredRef], heads[recorded.ObservedRef]})
	for _, pinned := range []struct{ ref, revision string }{
		{recorded.DesiredRef, recorded.DesiredRevision}, {recorded.ObservedRef, recorded.ObservedRevision},
	} {
		if pinned.revision == "" {
			continue // the source had no observed state
		}
		head := heads[pinned.ref]
		if head == "" {
			promotion.Lapsed = fmt.Sprintf("the branch %s does not exist any more; promote %s again", pinned.ref, recorded.Environment)
			return promotion, nil
		}
		kept, err := r.Store.History.IsAncestor(ctx, pinned.revision, head)
		if err != nil {
			return nil, fmt.Errorf("look for the promoted commit on %s: %w", pinned.ref, err)
		}
		if !kept {
			promotion.Lapsed = fmt.Sprintf("the branch %s was rewritten and does not hold the promoted commit any more; promote %s again", pinned.ref, recorded.Environment)
			return promotion, nil
		}
	}
	snapshot, err := r.Store.SourceSnapshot(ctx, recorded.DesiredRevision)
	if err != nil {
		return nil, err
	}
	promotion.Tree = snapshot
	promotion.DesiredRef = recorded.DesiredRef
	promotion.DesiredRevision = recorded.DesiredRevision
	evidence := gitstate.EmptySnapshot()
	if recorded.ObservedRevision != "" {
		if evidence, err = r.Store.SourceSnapshot(ctx, recorded.ObservedRevision); err != nil {
			return nil, err
		}
	}
	promotion.Observed = observed.Plane{Ref: recorded.ObservedRef, Revision: recorded.ObservedRevision, Tree: evidence}
	return promotion, nil
}
