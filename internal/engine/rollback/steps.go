package rollback

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// steps is one Rollback in progress, after its target is known. It builds the change, publishes or plans it, and reports the result.
type steps struct {
	op      *Operation
	request Request
	start   time.Time
	// base is the desired commit at the start.
	base *gitstate.Snapshot
	// asksToDeploy is set if the question also covers the converge that follows.
	asksToDeploy bool
	warn         warner
	images       imageCheck

	// last is the result of the last build, which runs again if another run pushes first.
	last draft
	// shown has the plans of the question, or is nil.
	shown *review.Shown
}

// A draft is a rollback that is built on one view and not published.
type draft struct {
	builder *Builder
	change  *publish.Change
	// after is the view with the change.
	after   *environment.View
	older   olderSecrets
	notices []report.Problem
}

func (op *Operation) newSteps(r Request, view *environment.View, start time.Time) *steps {
	return &steps{
		op: op, request: r, start: start, base: view.Desired, asksToDeploy: r.ConfirmsDeployment && !view.Gated(),
		warn:   warner{report: op.Report, logged: map[string]bool{}},
		images: imageCheck{op: op, preview: r.previews(), rehearsals: map[string]rehearsal{}},
	}
}

// build makes and checks the change for a view, and logs its risks. It writes nothing.
func (s *steps) build(ctx context.Context, view *environment.View) (*publish.Change, error) {
	d, err := s.checkedDraft(ctx, view)
	if err != nil {
		return nil, err
	}
	s.last = d
	restored := d.after.State
	s.warn.announce(d.builder, restored, d.change.Units)
	s.warn.problems(d.notices)
	if !s.asksToDeploy {
		return d.change, nil
	}
	actions, err := s.op.Converge.PossibleActions(view, restored, d.builder.deployment(s.request.Target, restored).Units)
	d.change.Actions = append(d.change.Actions, actions...)
	return d.change, err
}

// checkedDraft returns the draft for a view, unless one of the checks refuses it.
func (s *steps) checkedDraft(ctx context.Context, view *environment.View) (d draft, err error) {
	op := s.op
	if d.builder, err = op.Rollbacks.Prepare(ctx, view, s.request.Selection); err != nil {
		return d, err
	}
	if err := op.checkStates(ctx, d.builder); err != nil {
		return d, err
	}
	if d.change, err = d.builder.Change(); err != nil {
		return d, err
	}
	if d.after, err = d.builder.preview(ctx, view, d.change); err != nil {
		return d, err
	}
	restored := d.after.State
	d.change.Actions = restoreActions(d.change.Units, op.Inspect.RestoredChanges(ctx, view, restored, d.change.Units))
	if err := s.images.run(ctx, view, restored); err != nil {
		return d, err
	}
	d.older = op.findOlderSecrets(ctx, d.builder)
	d.change.Review = d.builder.review(restoredUnits(d.builder.Head, d.change), restored, d.older)
	if err := op.Apply.Publisher.CheckChange(ctx, view, d.change); err != nil {
		return d, err
	}
	d.notices = slices.Concat(d.builder.omissionNotices(), s.images.warnings, d.builder.bypassWarnings(view, restored),
		d.builder.separationWarnings(view))
	return d, nil
}

// publish builds the change, asks the user, places the hold and pushes. If that fails, it withdraws the hold.
func (s *steps) publish(ctx context.Context, view *environment.View) (publish.Outcome, error) {
	hold := holdPlacer{op: s.op, at: s.start, nonce: rand.Text()}
	editor := apply.Editor{
		Build: func(view *environment.View) (*publish.Change, error) { return s.build(ctx, view) },
		BeforePush: func(view *environment.View, c *publish.Change) error {
			return hold.place(ctx, view, s.last.builder, c)
		},
	}
	if s.asksToDeploy {
		editor.Plan = func(view *environment.View) (plans []report.UnitResult, err error) {
			plans, s.shown, err = s.op.Converge.PlanActions(ctx, view, s.last.after, s.last.change.Actions)
			return plans, err
		}
	}
	done, err := s.op.Apply.Edit(ctx, view, editor)
	if err != nil {
		return done, errors.Join(err, hold.withdraw(context.WithoutCancel(ctx), done.View))
	}
	return done, nil
}

// plan asks the drivers for the changes of the draft.
func (s *steps) plan(ctx context.Context) (operation.Outcome, error) {
	preview := s.preview()
	planned, err := s.op.Plan(ctx, s.request.Target, s.last.after.State.Desired.Revision, s.last.change.Units)
	s.addFindings(&planned.Run)
	return operation.Outcome{Run: planned.Run, Rollback: preview}, err
}

// concludeDry reports the changes of the draft to the desired documents.
func (s *steps) concludeDry(run report.Run, view *environment.View) (operation.Outcome, error) {
	units := publish.Units(s.base, s.last.change.Edits)
	s.op.Report.Diffs(units)
	s.op.Report.Emit(report.Notef("DRY", "%s would go back to %s: %s",
		view.Refs.Desired, report.Abbreviate(s.last.builder.Target.Revision()), describeUnits(units)))
	run.Result = report.RunPlanned
	outcome := operation.Outcome{Run: run, Rollback: s.preview()}
	if !view.Gated() || len(s.last.change.Edits) == 0 {
		outcome.Draft = &operation.Draft{View: s.last.after, Deployment: s.last.builder.deployment(s.request.Target, s.last.after.State)}
	}
	return s.finish(outcome, s.last.after.State, units)
}

// conclude reports a publication, and describes the converge that deploys it.
func (s *steps) conclude(ctx context.Context, run report.Run, done publish.Outcome) (operation.Outcome, error) {
	view := done.View
	s.op.Apply.Tidy(ctx, view)
	run.DesiredRevision = view.Desired.Revision()
	deployment := s.last.builder.deployment(s.request.Target, s.last.after.State)
	if done.Revision == "" { // a rollback without changes reports the current publication
		run.Result = report.RunUnchanged
		current := publish.Publication{Revision: view.Desired.Revision(), TargetRef: view.Refs.Desired, Status: "published"}
		return s.finish(operation.Outcome{Run: run, Publication: current, Deployment: deployment}, view.State, nil)
	}
	if s.request.ConfirmsDeployment {
		deployment.Shown = s.shown
		deployment.Confirmed = append(slices.Clip(s.last.change.Actions), report.PlannedAction{Verb: report.WillPublish, On: view.Refs.Desired})
	}
	run.Result = done.Result()
	return s.finish(operation.Outcome{Run: run, Publication: done.Publication, Deployment: deployment}, view.State, nil)
}

// finish adds the Units of a state to an outcome, and ends its run. planned are the Units that a dry run would change.
func (s *steps) finish(outcome operation.Outcome, state *observed.State, planned []report.ProposedUnit) (_ operation.Outcome, err error) {
	outcome.Provenance = document.EncodeJSON(s.last.builder.Provenance())
	run := &outcome.Run
	if run.Units, err = inspect.Results(state, state.Names()); err != nil {
		return operation.Outcome{}, err
	}
	for i, u := range run.Units {
		run.Units[i].Restored = slices.Contains(s.last.builder.materialized, u.Unit)
	}
	apply.MarkPlanned(run.Units, state, planned)
	s.addFindings(run)
	s.op.Report.Finish(run, s.start)
	return outcome, nil
}

// addFindings adds the notices and warnings about the draft to a run and its Units.
func (s *steps) addFindings(run *report.Run) {
	run.Problems = append(run.Problems, s.last.notices...)
	s.warn.pinnedInputs(s.last.after.State, run.Units)
	s.op.warnAboutSecrets(s.last.older, run.Units)
}

func (s *steps) preview() *report.RollbackPreview {
	return &report.RollbackPreview{Target: s.last.builder.Target.Revision(), Reason: s.request.Reason, Units: restoredUnits(s.base, s.last.change)}
}
