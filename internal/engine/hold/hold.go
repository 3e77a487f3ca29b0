// Package hold implements the hold and lift-hold operations. They write only the hold branch, so they need no review, take effect at
// once and run no driver. A rollback places its own hold.
package hold

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/status"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// An Operation places and lifts holds.
type Operation struct {
	Environments *environment.Repository
	Apply        *apply.Operation
	Runner       *runner.Executor
	Status       *status.Reader
	Report       operation.Reporter
}

// A Request selects the Units to hold or to free.
type Request struct {
	environment.Target
	// Units and Stacks limit the operation. Both empty selects the whole environment.
	Units, Stacks []string
	// Reason is recorded with a new hold.
	Reason string
	// SharedID is that of the new hold in a run for a stage, and otherwise "".
	SharedID string
	// IDs limit a lift to these holds. Empty selects all that are in force.
	IDs []string
	// Dry only returns the Effects.
	Dry bool
	// Previewed are the effects that a lift may have.
	Previewed operation.PreviewedEffects
}

// Hold freezes Units as they are desired now. Without a selection it also keeps new Units out.
func (op *Operation) Hold(ctx context.Context, r Request) (operation.Outcome, error) {
	start := op.Report.Now()
	reason, err := operation.Reason(r.Reason, op.Runner.Masker.String)
	if err != nil {
		return operation.Outcome{}, err
	}
	view, err := op.Report.Start(ctx, op.Environments, r.Target, report.OpHold, "")
	if err != nil {
		return operation.Outcome{}, err
	}
	if _, err := operation.Reason(r.Reason, op.Runner.Masker.String); err != nil { // the view has added the secrets of secretEnv
		return operation.Outcome{}, err
	}
	units, err := workset.Named(view, r.Units, r.Stacks)
	if err != nil {
		return operation.Outcome{}, err
	}
	h := newHold(view, units)
	h.Reason = reason
	if r.Dry {
		return operation.Outcome{Effects: holdEffects(h)}, nil
	}
	h.At = start
	h.By = op.Runner.Controller.By
	h.Nonce = cmp.Or(r.SharedID, rand.Text())
	run := operation.NewRun(report.OpHold, view)
	if err := view.HoldBranch().Place(ctx, h); err != nil {
		return operation.Outcome{Run: op.Report.Fail(run, start)}, err
	}
	op.Report.HoldPlaced(h, "", h.LiftCommand())
	run.Result = report.RunPublished
	run.Focus = units
	run.Problems = operation.HoldNotices(view.WithHolds(view.Holds.With(h)))
	op.Report.Finish(&run, start)
	return operation.Outcome{Run: run, Reconciled: new(true)}, nil
}

// newHold returns a manual hold on some Units of a view, or on the environment if units is nil.
func newHold(view *environment.View, units []string) holds.Hold {
	h := holds.Hold{Environment: view.Environment, From: view.Desired.Revision(), Units: units, All: units == nil}
	if h.All {
		h.Units = view.State.Names()
	}
	for _, name := range view.State.Blocks.Units() {
		if h.Freezes(name) {
			h.Waiting = append(h.Waiting, name)
		}
	}
	return h
}

// LiftHold frees Units of the named holds, or of all their holds. It applies nothing.
func (op *Operation) LiftHold(ctx context.Context, r Request) (operation.Outcome, error) {
	start := op.Report.Now()
	if err := r.checkIDs(); err != nil {
		return operation.Outcome{}, err
	}
	view, err := op.Report.Start(ctx, op.Environments, r.Target, report.OpLiftHold, "")
	if err != nil {
		return operation.Outcome{}, err
	}
	r.IDs = view.Holds.OwnIDs(r.IDs...)
	units, err := r.unitsToFree(view)
	if err != nil {
		return operation.Outcome{}, err
	}
	lift := holds.Lift{IDs: op.selectHolds(view, r.IDs), Units: units}
	if err := view.Rules.CheckRefNames(); err != nil {
		return operation.Outcome{}, err
	}
	warnings := op.liftWarnings(ctx, view, lift)
	effects, ids := liftEffects(view, lift)
	if err := r.Previewed.Check(ids); err != nil {
		return operation.Outcome{}, err
	}
	if r.Dry {
		switch next := op.Status.AfterLift(ctx, view.WithHolds(view.Holds.After(lift))); {
		case next == nil:
		case next.Refused: // only a problem has remedies
			warnings = append(warnings, next.Explain().After("afterwards, ").Problem(report.Notice))
		default:
			effects.Notes = append(effects.Notes, "Afterwards, "+next.Explain().String()+".")
		}
		return operation.Outcome{Run: report.Run{Problems: warnings}, Effects: effects, EffectIDs: ids}, nil
	}
	run := operation.NewRun(report.OpLiftHold, view)
	view, affected, err := op.Apply.LiftHolds(ctx, view, lift)
	if err != nil {
		return operation.Outcome{Run: op.Report.Fail(run, start)}, err
	}
	lifted := len(affected) > 0
	run.Result = report.RunPublished
	if !lifted {
		run.Result = report.RunUnchanged
	}
	if !lifted && len(r.IDs) == 0 {
		op.Report.Emit(report.Notef("NONE", "nothing holds %s", cmp.Or(wording.Some(units, 5), r.Environment)))
	}
	for _, h := range view.Holds {
		op.Report.Emit(report.Notef("HELD", "%s; to lift it: %s", h.Text(), h.LiftCommand()))
	}
	for _, warning := range warnings {
		op.Report.Emit(warning)
	}
	run.Problems = append(operation.HoldNotices(view), warnings...)
	run.Focus = freedBy(affected, units)
	if lifted {
		op.reportResumption(ctx, view, affected, &run)
	}
	op.Report.Finish(&run, start)
	return operation.Outcome{Run: run, Reconciled: &lifted}, nil
}

// unitsToFree returns the Units that a lift names. The lift of a named freeze also takes new Units of the checkout, which that keeps out.
func (r Request) unitsToFree(view *environment.View) ([]string, error) {
	liftsFreeze := slices.ContainsFunc(view.Holds, func(h holds.Hold) bool { return h.All && slices.Contains(r.IDs, h.ID()) })
	if !liftsFreeze {
		return workset.Named(view, r.Units, r.Stacks)
	}
	return workset.NamedOrNew(view, r.Units, r.Stacks)
}

// freedBy returns the Units that a lift of some holds is about, or nil for the whole environment. selected are those that it names.
func freedBy(lifted holds.List, selected []string) []string {
	if selected != nil || slices.ContainsFunc(lifted, func(h holds.Hold) bool { return h.All }) {
		return selected
	}
	return lifted.Units()
}

// reportResumption logs how the environment continues after the lift of some holds, and adds that to the run.
func (op *Operation) reportResumption(ctx context.Context, view *environment.View, lifted holds.List, run *report.Run) {
	resumption := op.Status.AfterLiftOf(ctx, view, run.Focus)
	if resumption == nil {
		return
	}
	if resumption.Next != nil {
		resumption.Next.Returns = lifted.Remedy().Returns && len(resumption.Changes) > 0
	}
	run.Problems = append(run.Problems, op.Report.Problem(report.Notice, resumption.Explain().Note("NOTE")))
	if run.Next = resumption.Next; run.Next != nil && !resumption.OnlyLaterStages {
		op.Report.Emit(report.Notef("NEXT", "%s", run.Next.Command()))
	}
}

// checkIDs refuses a value that cannot be an ID, which would otherwise look like a hold that has ended.
func (r Request) checkIDs() error {
	for _, id := range r.IDs {
		if !holds.IsID(id) {
			status := remedy.ShowingStatus(r.Environment)
			return remedy.Offer(&operation.UsageError{Message: fmt.Sprintf("%q is not the ID of a hold; to see the IDs: %s", id, status.Command())}, status)
		}
	}
	return nil
}

// selectHolds returns the IDs of the holds to lift, and logs the named ones that are not in force.
func (op *Operation) selectHolds(view *environment.View, named []string) []string {
	inForce := view.Holds.IDs()
	if len(named) == 0 {
		return inForce
	}
	for _, id := range named {
		if !slices.Contains(inForce, id) {
			op.Report.Emit(report.Notef("NONE", "the hold %s is not in force in %s", id, view.Environment))
		}
	}
	return named
}

// holdEffects describes a hold that is not placed yet.
func holdEffects(h holds.Hold) *report.Effects {
	e := &report.Effects{Notes: []string{
		"Until the hold is lifted, pushes and promotions deploy no new change to " + h.Scope() + ". Rollbacks and deletions still work.",
	}}
	e.Add(report.EffectHold, reason.Text(h.Reason), h.Units...)
	return e
}

// liftEffects describes a lift that has not happened yet.
func liftEffects(view *environment.View, lift holds.Lift) (e *report.Effects, ids []operation.EffectID) {
	e = &report.Effects{}
	after := view.WithHolds(view.Holds.After(lift)).Origins()
	lifted := view.Holds.ChangedBy(lift)
	selected := lift.Units
	if selected == nil {
		selected = slices.Concat(view.State.Names(), lifted.Units())
	}
	for _, h := range lifted {
		for _, unit := range h.FreedBy(selected) {
			why := h.Reason
			switch {
			case after.Hold(unit).Frozen():
				why += "; another hold remains"
			case h.IsRollback():
				why += "; the next deployment can undo this rollback"
			}
			e.Add(report.EffectLiftHold, reason.HeldBy.With(cmp.Or(h.By, "an unknown user")).And(reason.Text(why)), unit)
			ids = append(ids, liftID(h, unit))
		}
	}
	if len(lifted) == 0 {
		e.Notes = append(e.Notes, "No such hold is in force.")
	}
	return e, ids
}

// liftID identifies the end of a hold on a Unit. A hold on the environment is one effect, whichever Units that has by now.
func liftID(h holds.Hold, unit string) operation.EffectID {
	if h.All {
		unit = h.Environment
	}
	return operation.NewEffectID(report.EffectLiftHold, unit, h.ID())
}

// liftWarnings returns a warning for each rolled-back Artifact or release that a lift lets return.
func (op *Operation) liftWarnings(ctx context.Context, view *environment.View, lift holds.Lift) (warnings []report.Problem) {
	for _, r := range apply.ReturningArtifacts(ctx, view, lift) {
		e := r.Explain().Offering(holdAgain(view, r.Unit)).Advising("or release a fix of `%s` next", r.Producer)
		warnings = append(warnings, e.UnitProblem(report.Warning, r.Unit))
	}
	pushed, err := op.warnOfPushedReleases(ctx, view, lift)
	if err != nil {
		pushed = []report.Problem{op.Apply.Unchecked(err)}
	}
	return append(warnings, pushed...)
}

// warnOfPushedReleases returns the warnings about the rolled-back releases that the source branch still has, if its pushes deploy.
func (op *Operation) warnOfPushedReleases(ctx context.Context, view *environment.View, lift holds.Lift) (warnings []report.Problem, _ error) {
	if view.IsPromoted() {
		return nil, nil
	}
	lifted, err := op.Apply.Lifted(ctx, view, lift)
	if lifted == nil {
		return nil, err
	}
	branch, candidate, err := op.Status.NextDeployment(ctx, view)
	if candidate == nil || err != nil {
		return nil, err
	}
	reintroductions, err := op.Apply.ReintroductionsAfter(ctx, view, lifted, candidate)
	for _, c := range reintroductions {
		e := c.Explain(report.Textf("the next deployment of `%s`", branch)).Offering(holdAgain(view, c.Units...))
		warnings = append(warnings, e.Advising("or revert or fix it on `%s` first", branch).Problem(report.Warning))
	}
	return warnings, err
}

// holdAgain returns the remedy that freezes some Units after their lift.
func holdAgain(view *environment.View, units ...string) remedy.Remedy {
	return remedy.Holding(view.Environment, units)
}
