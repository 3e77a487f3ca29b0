package inspect

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// AfterLift says which of the changes that were waiting for a lift come next. view has the holds that remain. It returns "" if the
// changes cannot be previewed.
func (r *Reader) AfterLift(ctx context.Context, view *environment.View) string {
	if r.IsPromoted(view) {
		return fmt.Sprintf("%s changes with the next promotion from %s; to see what that brings: gitopsctr status -e %[1]s",
			view.Environment, promotionSource(view))
	}
	pushed := r.outlookOf(ctx, view, nil).undeployed
	if pushed == nil || pushed.Error != "" {
		return ""
	}
	graph := selection.OfState(view.State)
	var free, held []string
	for _, change := range pushed.Changes {
		covered := []string{change.Unit}
		if view.Independent() {
			covered = append(covered, graph.ServiceOf(change.Unit).Units...)
		}
		if len(view.Origins().Freezing(covered)) > 0 {
			held = append(held, change.Unit)
		} else {
			free = append(free, change.Unit)
		}
	}
	switch {
	case len(held) > 0 && (len(free) == 0 || !view.Independent()):
		return fmt.Sprintf("the next deployment of %s still stops at the hold on %s", pushed.Branch, wording.Some(slices.Compact(held), 10))
	case len(free) == 0:
		return fmt.Sprintf("%s has no edits that wait for a deployment to %s", pushed.Branch, view.Environment)
	}
	return fmt.Sprintf("the next deployment of %s changes %s in %s", pushed.Branch, wording.Some(slices.Compact(free), 10), view.Environment)
}
