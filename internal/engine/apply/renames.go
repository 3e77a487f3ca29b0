package apply

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// NoRevertedRename runs that guard alone, for a candidate of this Applier to which the others do not apply yet.
func (a *Applier) NoRevertedRename(ctx context.Context, view *environment.View, c *desired.Candidate) error {
	return a.guards.NoRevertedRename(ctx, view, a.resultOf(c))
}
