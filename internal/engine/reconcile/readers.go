package reconcile

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// readers are the consumers of a reapplied Unit that lack its values.
type readers struct {
	// following are deployed next, if their values change. left need a converge.
	following, left []string
	// unreached are the warnings on the others.
	unreached []*report.Explanation
}

// mayFollow returns the Units that are deployed after a request if it changes their values. view is the one before the request.
func (op *Operation) mayFollow(ctx context.Context, view *environment.View, r Request) []string {
	if !r.Reapply || !r.DeploysReaders {
		return nil
	}
	return workset.CleanReaders(ctx, op.Environments, view, []string{r.Unit})
}

// findReaders returns the readers of a reapply. before and after are the views around it.
func (op *Operation) findReaders(ctx context.Context, before, after *environment.View, r Request) (found readers) {
	state := after.State
	hasWork := func(name string) bool { return !workset.IsClean(state, name) }
	if clean := op.mayFollow(ctx, before, r); slices.ContainsFunc(clean, hasWork) {
		found.following = clean
	}
	found.left = slices.DeleteFunc(workset.OutdatedReaders(ctx, op.Environments, after, []string{r.Unit}), func(name string) bool {
		status, _ := state.Status(name) // the Unit's own runs report an unreadable record
		hasHeldRelease := after.Origins().Hold(name).Frozen() && !status.Outdated
		return hasHeldRelease || slices.Contains(found.following, name) // their converge reports those that follow
	})
	found.unreached = workset.ExplainUnreached(ctx, op.Environments, after, []string{r.Unit}, slices.Concat(found.following, found.left))
	return found
}

// warnings name the readers that do not follow.
func (r readers) warnings(view *environment.View) (warnings []*report.Explanation) {
	if len(r.left) > 0 {
		update := selection.NamedServices(view.State).Selecting(remedy.Converging(view.Environment).To(remedy.Update), r.left)
		warnings = append(warnings, report.Explain("this run leaves the work of %s undeployed", report.Names(r.left)).Offering(update))
	}
	return append(warnings, r.unreached...)
}
