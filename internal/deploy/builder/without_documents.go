package builder

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// ForStacks returns the Builder for a run without documents. Such a run continues the work that is already on the desired branch: when a
// producer has been deployed, its consumers get its new values. The Builder projects the desired Stacks again for that, and also completes
// rollbacks, promotions and delayed external manifests.
//
// It returns nil if there is nothing to continue.
func (r *Reader) ForStacks(ctx context.Context, s *environment.Scope, view *environment.View, request Request) (*Builder, error) {
	roots, err := view.State.Roots.All()
	if err != nil {
		return nil, err
	}
	hasStacks := false
	for _, root := range roots {
		inPartition := request.Partition == "" || root.Metadata.Partition() == request.Partition
		if root.Kind == "Stack" && inPartition {
			hasStacks = true
		}
	}
	policy, err := view.Rules.Policy()
	if err != nil {
		return nil, err
	}
	if policy.ByPromotion() {
		return r.forPromotion(ctx, s, view, request)
	}
	hasWork := hasStacks || len(stalled(view)) > 0
	if !hasWork && !request.hasFollowers(view) && len(delayedUnits(view, request.Partition)) == 0 {
		return nil, nil
	}
	// The partition only limits which Stacks are projected. In the Request it would mean that the documents are all of its members.
	partition := request.Partition
	request.Partition = ""
	documents := NoDocuments()
	documents.FromDesiredState = true
	documents.stacksOf = partition
	documents.partial = !hasWork
	return r.New(s, request, documents, nil), nil
}
