package deletion

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// OfUnit reports whether the request deletes a single Unit. The converge that follows it then runs no other.
func (r Request) OfUnit() bool { return !r.Removed && (r.Kind == "" || r.Kind == "Unit") }

// preview returns the Effects and the Draft of the change that a dry run has built. A lease that lasts refuses the whole change.
func (op *Operation) preview(ctx context.Context, view *environment.View, r Request, c *publish.Change) (*report.Effects, *operation.Draft, error) {
	obstacles, err := op.Runner.Leases.LastingObstacles(ctx, view, c.Units...)
	if err != nil {
		return nil, nil, err
	}
	if len(obstacles) > 0 {
		refusal := &report.Effects{}
		for _, o := range obstacles {
			refusal.Add(report.EffectFail, o.Reason, o.Unit)
		}
		return refusal, nil, nil
	}
	draft, err := draftOf(ctx, view, c)
	return op.effectsOf(view, r, c.Units), draft, err
}

// effectsOf describes the change of some Units. Only a converge tears down those that it marks.
func (op *Operation) effectsOf(view *environment.View, r Request, units []string) *report.Effects {
	e := &report.Effects{}
	switch {
	case r.Cancel:
		e.Add(report.EffectKeep, reason.DeletionCanceled.List(), units...)
		if view.Gated() && len(units) > 0 {
			e.Notes = append(e.Notes, "The job proposes this in a pull request. It takes effect after the merge.")
		}
		return e
	case r.TornDownByHand:
		e.Add(report.EffectStopManaging, reason.RemovedByHand.List(), units...)
		e.Risks = []string{"Nothing checks that the resources were removed. Those that are left will belong to no Unit."}
		return e
	}
	if view.Gated() {
		e.Notes = append(e.Notes, "The job proposes the deletion in a pull request. It takes effect after the merge.")
	}
	if r.KeepResources {
		e.Add(report.EffectStopManaging, reason.ResourcesKept.List(), units...)
		return e
	}
	why := reason.DocumentRemoved
	switch {
	case r.OfUnit():
		why = reason.UnitDeleted
	case r.Kind == "Stack":
		why = reason.StackDeleted
	case r.Kind == "StackTemplate":
		e.Notes = append(e.Notes, "The template "+r.Name+" is deleted once nothing uses it.")
	}
	leaving := slices.Concat(units, view.State.Deleting())
	for _, name := range units {
		e.Add(report.EffectTearDownLater, op.teardownReason(view.State, name, why, leaving), name)
	}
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

// draftOf returns the Draft of a dry run's change, or nil if it would only be proposed.
func draftOf(ctx context.Context, view *environment.View, c *publish.Change) (*operation.Draft, error) {
	if len(c.Edits) == 0 {
		return &operation.Draft{View: view}, nil
	}
	if view.Gated() {
		return nil, nil
	}
	after, err := view.AfterEdits(ctx, c.Edits, c.Message)
	return &operation.Draft{View: after}, err
}

// teardownReason extends the cause of a Unit's teardown by the resources that stay, and by the dependents that delay it because they are
// not leaving themselves.
func (op *Operation) teardownReason(state *observed.State, unit string, cause reason.Kind, leaving []string) reason.List {
	why := cause.List().And(reason.Text(op.retention(state, unit)))
	staying := slices.DeleteFunc(finalizer.Blockers(state, unit), func(name string) bool { return slices.Contains(leaving, name) })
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
