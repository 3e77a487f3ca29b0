package reconcile

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// readers are the consumers of a reapplied Unit that lack its values.
type readers struct {
	// following are deployed next, if their values change. left need a converge. A hold or a failed deployment keeps the values
	// from the stopped ones.
	following, left, stopped []string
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
	outdated := workset.OutdatedReaders(ctx, op.Environments, after, []string{r.Unit})
	isOfUnit := func(in observed.OutdatedInput) bool { return in.Producer == r.Unit }
	for _, name := range state.Consumers(r.Unit) {
		status, _ := state.Status(name) // the Unit's own runs report an unreadable record
		isFrozen := after.Origins().Hold(name).Frozen()
		hasHeldRelease := isFrozen && !status.Outdated
		hasOldValues := slices.ContainsFunc(state.OutdatedInputs(name, observed.ApplyDocuments, observed.Rerun, observed.LiftHold), isOfUnit)
		switch {
		case slices.Contains(found.following, name): // their converge reports them
		case slices.Contains(outdated, name) && !hasHeldRelease:
			found.left = append(found.left, name)
		case hasOldValues && (status.Condition == observed.Ready || isFrozen):
			found.stopped = append(found.stopped, name)
		}
	}
	return found
}

// warnings name the readers that do not follow.
func (r readers) warnings(view *environment.View) (warnings []*report.Explanation) {
	if len(r.left) > 0 {
		update := selection.NamedServices(view.State).Selecting(remedy.Converging(view.Environment).To(remedy.Update), r.left)
		warnings = append(warnings, report.Explain("this run leaves the work of %s undeployed", report.Names(r.left)).Offering(update))
	}
	if len(r.stopped) > 0 {
		warnings = append(warnings, report.Explain("a hold or a failed deployment keeps the present values from %s", report.Names(r.stopped)).
			Offering(remedy.ShowingStatus(view.Environment)))
	}
	return warnings
}
