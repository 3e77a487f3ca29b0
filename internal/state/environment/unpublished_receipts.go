package environment

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// AfterObserving returns the view that edits of the observed branch would give. Its observed commit must not be published or recorded.
func (v *View) AfterObserving(ctx context.Context, edits []gitstate.Edit) (*View, error) {
	draft, err := v.repository.Store.Committer.Draft(ctx, v.Observed, edits)
	if err != nil {
		return nil, err
	}
	next, err := v.movedTo(v.Desired, draft)
	if err != nil {
		return nil, err
	}
	return next, next.checkInputs(ctx)
}
