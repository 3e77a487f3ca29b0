package rollback

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/unitresult"
)

// steps is one Rollback in progress, after its target is known. It builds the change, publishes or plans it, and reports the result.
type steps struct {
	op      *Operation
	request Request
	start   time.Time
	// repeats is the earlier rollback whose target "previous" has named, or nil.
	repeats *holds.Rollback
	// asksToDeploy is set if the question also covers the converge that follows.
	asksToDeploy bool
	hold         holdPlacer
	warn         warner
	images       imageCheck
}

// A draft is a rollback that is built on one view and not published.
type draft struct {
	restoration *Restoration
	change      *publish.Change
	// after is the view with the change.
	after *environment.View
	// advised is after with the holds that its warnings may offer to lift.
	advised *environment.View
	// changes are the files and fields that it restores, by Unit.
	changes map[string][]report.UnitChange
	older   olderSecrets
	// prunings are the losses that its manifests cause in an external delivery.
	prunings apply.Prunings
	notices  []report.Problem
}

// A publication is a draft that was published or proposed, or that changed nothing.
type publication struct {
	// draft is the last one that was built. There are several if another run pushes first.
	draft   draft
	outcome publish.Result
	// shown has the plans of the question, or is nil.
	shown *planreview.Shown
}

func (op *Operation) newSteps(r Request, view *environment.View, repeats *holds.Rollback, start time.Time) *steps {
	return &steps{
		op: op, request: r, start: start, repeats: repeats, asksToDeploy: r.ConfirmsDeployment && !view.Gated(),
		hold: holdPlacer{store: op.Environments.Store, report: op.Report,
			at: start, by: op.Runner.Controller.By, nonce: cmp.Or(r.SharedID, rand.Text())},
		warn:   warner{report: op.Report, logged: map[string]bool{}},
		images: imageCheck{runner: op.Runner, emit: op.Report.Emit, preview: r.previews(), rehearsals: map[string]rehearsal{}},
	}
}

// build makes and checks the draft for a view, and logs its risks. It writes nothing.
func (s *steps) build(ctx context.Context, view *environment.View) (draft, error) {
	d, err := s.checkedDraft(ctx, view)
	if err != nil {
		return draft{}, err
	}
	s.warn.announce(d.restoration, d.advised, d.change.Units)
	s.warn.problems(d.notices)
	if !s.asksToDeploy {
		return d, nil
	}
	selection, err := s.selection(ctx, view, d)
	if err != nil {
		return draft{}, err
	}
	actions, err := s.op.Converge.PossibleActions(view, d.after.State, selection)
	d.change.Actions = append(d.change.Actions, actions...)
	return d, err
}

// selection returns the Units of the converge that would deploy a draft.
func (s *steps) selection(ctx context.Context, view *environment.View, d draft) (workset.Selection, error) {
	deployment := d.restoration.deployment(s.request.Target, d.after.State)
	skip, err := s.op.Apply.Skip(ctx, view, deployment.ResumeScope)
	return workset.Selection{Units: deployment.Units, WithoutDependencies: true, Skip: skip}, err
}

// checkedDraft returns the draft for a view, unless one of the checks refuses it.
func (s *steps) checkedDraft(ctx context.Context, view *environment.View) (draft, error) {
	op := s.op
	r, err := op.Rollbacks.Prepare(ctx, view, s.request.Selection)
	if err != nil {
		return draft{}, err
	}
	if err := op.checkStates(ctx, r); err != nil {
		return draft{}, err
	}
	if err := r.checkMovedObjects(); err != nil {
		return draft{}, err
	}
	change, err := r.Change()
	if err != nil {
		return draft{}, err
	}
	after, err := r.preview(ctx, view, change)
	if err != nil {
		return draft{}, err
	}
	if s.request.Previewed != nil {
		if err := s.request.Previewed.Check(op.effectIDs(ctx, view, after, change.Units)); err != nil {
			return draft{}, err
		}
	}
	changes := op.Timeline.RestoredChanges(ctx, view, after.State, change.Units)
	change.Actions = restoreActions(change.Units, changes)
	missingImages, err := s.images.run(ctx, view, after.State)
	if err != nil {
		return draft{}, err
	}
	older := op.findOlderSecrets(ctx, r)
	change.Review = r.review(restoredUnits(view.Desired, change), after.State, older)
	if err := op.Apply.Publisher.CheckChange(ctx, view, change); err != nil {
		return draft{}, err
	}
	prunings, err := s.checkedPrunings(ctx, view, after.State)
	if err != nil {
		return draft{}, err
	}
	notices := slices.Concat(r.omissionNotices(), missingImages, r.bypassWarnings(after.State), r.consumerWarnings(), s.repetitionNotices())
	return draft{restoration: r, change: change, after: after, advised: after.WithHolds(s.liftableHolds(view, r.hold(change))),
		changes: changes, older: older, prunings: prunings, notices: notices}, nil
}

// checkedPrunings returns the losses of a direct publication. Unless the request only previews, it refuses those that lack an approval.
func (s *steps) checkedPrunings(ctx context.Context, view *environment.View,
	restored *observed.State) (prunings apply.Prunings, err error) {
	if view.Gated() {
		return nil, nil
	}
	if prunings, err = s.op.Runner.Prunings(ctx, view, restored); err != nil || s.request.previews() {
		return prunings, err
	}
	return prunings, prunings.Refusal(publish.RollBack, view.Environment)
}

// liftableHolds returns the holds that are in force once the rollback has placed its own. It returns none if the request places no
// hold that takes effect at once.
func (s *steps) liftableHolds(view *environment.View, own holds.Hold) holds.List {
	if s.request.previews() || view.Gated() {
		return nil
	}
	earlier := view.Holds.After(holds.Lift{IDs: []string{s.hold.placed}}) // an attempt replaces the hold of the one before
	return earlier.With(s.hold.signed(own))
}

// repetitionNotices says why a repeated run does not go back further.
func (s *steps) repetitionNotices() []report.Problem {
	if !s.request.Repeated || s.repeats == nil {
		return nil
	}
	e := report.Explain("this run was started again, so `previous` still means the target of the last rollback").
		Advising("once that is deployed, a new run goes back further")
	return []report.Problem{e.Problem(report.Notice)}
}

// publish builds the change, asks the user, places the hold and pushes. If that fails, it withdraws the hold.
func (s *steps) publish(ctx context.Context, view *environment.View) (publication, error) {
	var p publication
	editor := apply.Editor{
		Build: func(view *environment.View) (_ *publish.Change, err error) {
			p.draft, err = s.build(ctx, view)
			return p.draft.change, err
		},
		BeforePush: func(view *environment.View, c *publish.Change) error {
			return s.hold.place(ctx, view, p.draft.restoration, c)
		},
	}
	if s.asksToDeploy {
		editor.Plan = func(view *environment.View) (plans []report.UnitResult, err error) {
			plans, p.shown, err = s.op.Converge.PlanActions(ctx, view, p.draft.after, p.draft.change.Actions)
			return plans, err
		}
	}
	done, err := s.op.Apply.Edit(ctx, view, editor)
	if err != nil {
		return publication{}, errors.Join(err, s.hold.withdraw(context.WithoutCancel(ctx), done.View))
	}
	p.outcome = done
	s.op.Apply.ReportApproved(p.draft.prunings)
	return p, nil
}

// plan asks the drivers for the changes of a draft.
func (s *steps) plan(ctx context.Context, view *environment.View, d draft) (operation.Outcome, error) {
	selection, err := s.selection(ctx, view, d)
	if err != nil {
		return operation.Outcome{}, err
	}
	preview := s.preview(ctx, view, d)
	planned, err := s.op.Forecast.PlanRollback(ctx, s.request.Target, d.after, d.change.Units, selection.Skip)
	s.addFindings(d, &planned.Run)
	return operation.Outcome{Run: planned.Run, Rollback: preview}, err
}

// concludeDry reports the changes of a draft to the desired documents.
func (s *steps) concludeDry(ctx context.Context, run report.Run, view *environment.View, d draft) (operation.Outcome, error) {
	units := publish.Units(view.Desired, d.change.Edits)
	s.op.Report.Diffs(units)
	s.op.Report.Emit(report.Notef("DRY", "%s would go back to %s: %s",
		view.Refs.Desired, report.Abbreviate(d.restoration.states.target.Revision()), describeUnits(units)))
	run.Result, run.Approvals = report.RunPlanned, d.prunings.Codes()
	warnings := d.prunings.Warnings()
	s.warn.problems(warnings)
	run.Problems = append(run.Problems, warnings...)
	outcome := operation.Outcome{Run: run, Rollback: s.preview(ctx, view, d),
		EffectIDs: s.op.effectIDs(ctx, view, d.after, d.change.Units)}
	if !view.Gated() || len(d.change.Edits) == 0 {
		outcome.Draft = &operation.Draft{View: d.after, Deployment: d.restoration.deployment(s.request.Target, d.after.State)}
	}
	return s.finish(d, outcome, d.after.State, units)
}

// conclude reports a publication, and describes the converge that deploys it.
func (s *steps) conclude(ctx context.Context, run report.Run, p publication) (operation.Outcome, error) {
	d, done, view := p.draft, p.outcome, p.outcome.View
	s.op.Apply.Tidy(ctx, view)
	run.DesiredRevision = view.Desired.Revision()
	deployment := d.restoration.deployment(s.request.Target, d.after.State)
	if done.Revision == "" { // a rollback without changes reports the current publication
		run.Result = report.RunUnchanged
		current := publish.Publication{Revision: view.Desired.Revision(), TargetRef: view.Refs.Desired, Status: "published"}
		return s.finish(d, operation.Outcome{Run: run, Publication: current, Deployment: deployment}, view.State, nil)
	}
	if s.request.ConfirmsDeployment {
		deployment.Shown = p.shown
		deployment.Confirmed = append(slices.Clip(d.change.Actions), report.PlannedAction{Verb: report.WillPublish, On: view.Refs.Desired})
	}
	run.Result = done.Result()
	run.Problems = append(run.Problems, s.op.warnOfDownstream(ctx, d, s.request.Reason)...)
	return s.finish(d, operation.Outcome{Run: run, Publication: done.Publication, Deployment: deployment}, view.State, nil)
}

// finish adds the Units of a state to an outcome, and ends its run. planned are the Units that a dry run would change.
func (s *steps) finish(d draft, outcome operation.Outcome, state *observed.State,
	planned []report.ProposedUnit) (_ operation.Outcome, err error) {
	outcome.Provenance = document.EncodeJSON(d.restoration.Provenance())
	run := &outcome.Run
	if run.Units, err = unitresult.Of(state, state.Names()); err != nil {
		return operation.Outcome{}, err
	}
	for i, u := range run.Units {
		run.Units[i].Restored = slices.Contains(d.restoration.units, u.Unit)
	}
	apply.MarkPlanned(run.Units, state, planned)
	s.addFindings(d, run)
	s.op.Report.Finish(run, s.start)
	return outcome, nil
}

// addFindings adds the notices and warnings about a draft to a run and its Units.
func (s *steps) addFindings(d draft, run *report.Run) {
	run.Problems = append(run.Problems, d.notices...)
	s.warn.pinnedInputs(d.advised, run.Units)
	for i, u := range run.Units {
		if e := d.older.warning(d.after, u.Unit); e != nil {
			run.Units[i].AddWarning(e)
			s.op.Report.Emit(report.Notef("WARN", "%s: %s", u.Unit, e))
		}
	}
}
