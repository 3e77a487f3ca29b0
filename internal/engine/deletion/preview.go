package deletion

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
	"github.com/gitopsctr/gitopsctr/internal/state/teardown"
)

// OfUnit reports whether the request deletes a single Unit. The converge that follows it then runs no other.
func (r Request) OfUnit() bool { return !r.Removed && (r.Kind == "" || r.Kind == "Unit") }

// effectsOf describes a deletion that has passed its dry run, together with the converge that follows it. removed are the Units that a
// request with Removed would mark. It returns nil for a request that only cancels or finishes a deletion.
func (op *Operation) effectsOf(view *environment.View, r Request, removed []string) *report.Effects {
	if r.Cancel || r.TornDownByHand || retainedAlready(view, r) {
		return nil
	}
	e := &report.Effects{}
	if view.Gated() {
		e.Notes = append(e.Notes, "The job proposes the deletion in a pull request. It takes effect after the merge.")
	}
	units, why := removed, reason.DocumentRemoved
	switch {
	case r.OfUnit():
		units, why = []string{r.Name}, reason.UnitDeleted
	case r.Kind == "Stack":
		units, why = selection.Named(view.State.Names(), nil, []string{r.Name}), reason.StackDeleted
	case r.Kind == "StackTemplate":
		e.Notes = append(e.Notes, "The StackTemplate "+r.Name+" is deleted once no Stack uses it.")
	}
	if r.KeepResources {
		e.Add(report.EffectStopManaging, reason.ResourcesKept.List(), units...)
		return e
	}
	if r.OfUnit() {
		e.Add(report.EffectTearDown, op.teardownReason(view.State, r.Name, why, units), r.Name)
		return e
	}
	op.addConverge(e, view.State, units, why)
	return e
}

// destroyedNext returns the Units of a finished request whose resources the next converge destroys. edited are those that it has changed.
func (op *Operation) destroyedNext(ctx context.Context, view *environment.View, r Request, edited []string) []string {
	if r.Cancel || r.TornDownByHand || r.KeepResources {
		return nil
	}
	view, err := view.WithConsumers(ctx)
	if err != nil {
		return nil // a Unit of another environment may need them
	}
	units := slices.Clone(edited)
	switch { // they may have been marked before
	case r.OfUnit():
		units = []string{r.Name}
	case r.Kind == "Stack":
		units = selection.Named(view.State.Names(), nil, []string{r.Name})
	}
	slices.Sort(units)
	return slices.DeleteFunc(units, func(name string) bool { return len(op.Apply.TeardownObstacles(view, name, nil)) > 0 })
}

// addConverge adds the effects of converging a whole environment after some Units were marked. It also finishes other published work.
func (op *Operation) addConverge(e *report.Effects, state *observed.State, marked []string, why reason.Kind) {
	leaving := slices.Concat(marked, state.Deleting())
	ready := slices.DeleteFunc(slices.Clone(state.Names()), func(name string) bool {
		status, err := state.Status(name)
		return err != nil || status.Condition != observed.Ready || slices.Contains(leaving, name)
	})
	following := selection.OfState(state).Deployment(ready)
	for _, name := range state.Names() {
		switch {
		case slices.Contains(marked, name):
			e.Add(report.EffectTearDown, op.teardownReason(state, name, why, leaving), name)
		case slices.Contains(leaving, name):
			e.Add(report.EffectTearDown, op.teardownReason(state, name, reason.MarkedAlready, leaving), name)
		case slices.Contains(ready, name):
			e.Add(report.EffectDeploy, reason.PublishedPending.List(), name)
		case slices.Contains(following, name):
			e.Add(report.EffectDeploy, reason.MayFollow.List(), name)
		}
	}
}

// teardownReason extends the cause of a Unit's teardown by the resources that stay, and by the dependents that delay it because they are
// not leaving themselves.
func (op *Operation) teardownReason(state *observed.State, unit string, cause reason.Kind, leaving []string) reason.List {
	why := cause.List().And(reason.Text(op.retention(state, unit)))
	staying := slices.DeleteFunc(teardown.Blockers(state, unit), func(name string) bool { return slices.Contains(leaving, name) })
	if len(staying) == 0 {
		return why
	}
	return why.And(reason.TeardownAwaits.Naming(staying...))
}

// noteRetentions logs which of the Units would keep their resources if they were deleted.
func (op *Operation) noteRetentions(state *observed.State, units []string) {
	for _, name := range units {
		if retention := op.retention(state, name); retention != "" {
			op.Report.Emit(report.Notef("DRY", "%s: %s", name, retention))
		}
	}
}

// retention says why deleting a Unit leaves its resources in place. It returns "" if they are destroyed, or if the Unit is unreadable.
func (op *Operation) retention(state *observed.State, unit string) string {
	u := state.Unit(unit)
	if u == nil {
		return ""
	}
	return op.Runner.Drivers.Retention(u.Kind, u.Spec)
}
