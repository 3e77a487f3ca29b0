// Package rollback implements the rollback operation. A rollback publishes an earlier desired state again, as a new commit,
// for all Units or for some. It keeps the current deletions and leases. It also places a hold on the restored Units, so that
// the next push does not undo it. A later converge deploys it.
//
// The earlier commit is called the target, and it must have been deployed successfully. In this package, the variables
// "then" and "was" refer to the target, and "now" and "is" to the present state.
package rollback

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A Service rolls environments back.
type Service struct {
	Environments *environment.Repository
	Apply        *apply.Service
	Rollbacks    Builder
	Runner       *runner.Executor
	Analyzer     *ownership.Analyzer
	Inspect      *inspect.Reader
	Report       operation.Reporter
	Converge     Previewer
	// Plan plans the unpublished commit of a rollback.
	Plan func(ctx context.Context, t environment.Target, candidate string, restored []string) (operation.Outcome, error)
}

// A Previewer previews the converge that deploys an unpublished state.
type Previewer interface {
	// PossibleActions lists its actions for some Units.
	PossibleActions(view *environment.View, next *observed.State, units []string) ([]report.PlannedAction, error)
	// PlanActions plans them. A Unit whose plan fails is listed as such.
	PlanActions(ctx context.Context, view, after *environment.View, acts []report.PlannedAction) ([]report.UnitResult, *review.Shown, error)
}

// A Request asks to publish an earlier desired state again, whole or for some Units (docs/spec/promotion-git-action.md,
// section 4).
type Request struct {
	environment.Target
	Selection
	Dry bool
	// Plan asks the drivers for the resource changes. Like Dry, it publishes nothing.
	Plan bool
	// ConfirmsDeployment adds the actions and plans of the following converge to the question, so that the user accepts or declines both.
	ConfirmsDeployment bool
}

// Rollback publishes a proven historic state as a new commit on top of the present one. No ref moves backwards.
func (svc *Service) Rollback(ctx context.Context, r Request) (operation.Outcome, error) {
	start := svc.Report.Now()
	if r.ToDesiredRevision == "" {
		return operation.Outcome{}, svc.noTarget(ctx, r)
	}
	reason, err := operation.Reason(r.Reason, svc.Runner.Masker.String)
	if err != nil {
		return operation.Outcome{}, err
	}
	r.Reason = reason
	view, err := svc.Report.StartChange(ctx, svc.Environments,
		operation.Change{Target: r.Target, Operation: report.OpRollback, Candidate: "rollback", Dry: r.Dry || r.Plan})
	if err != nil {
		return operation.Outcome{}, err
	}
	svc.Report.Refs(view)
	run := operation.NewRun(report.OpRollback, view)
	if r.ToDesiredRevision, err = svc.resolveTarget(ctx, view, r.Selection); err != nil {
		return operation.Outcome{Run: svc.Report.Fail(run, start)}, err
	}
	base := view.Desired
	// build runs again if another run pushes first. These variables hold the results of its last call.
	var rollback *Candidate
	var change *publish.Change
	var after *environment.View
	var older olderSecrets
	var notices []report.Problem
	warn := warner{report: svc.Report, logged: map[string]bool{}}
	images := imageCheck{svc: svc, preview: r.Dry || r.Plan, rehearsals: map[string]rehearsal{}}
	asksToDeploy := r.ConfirmsDeployment && !view.Gated()
	build := func(view *environment.View) (_ *publish.Change, err error) {
		if rollback, err = svc.Rollbacks.Prepare(ctx, view, r.Selection); err != nil {
			return nil, err
		}
		if err := svc.checkStates(ctx, rollback); err != nil {
			return nil, err
		}
		if change, err = rollback.Change(); err != nil {
			return nil, err
		}
		if after, err = rollback.preview(ctx, view, change); err != nil {
			return nil, err
		}
		restored := after.State
		change.Actions = restoreActions(change.Units, svc.Inspect.RestoredChanges(ctx, view, restored, change.Units))
		if err := images.run(ctx, view, restored); err != nil {
			return nil, err
		}
		older = svc.findOlderSecrets(ctx, rollback)
		change.Review = rollback.review(restoredUnits(rollback.Head, change), restored, older)
		if err := svc.Apply.Publisher.CheckChange(ctx, view, change); err != nil {
			return nil, err
		}
		notices = slices.Concat(rollback.omissionNotices(), images.warnings, rollback.bypassWarnings(view, restored),
			rollback.separationWarnings(view))
		warn.announce(rollback, restored, change.Units)
		warn.problems(notices)
		if !asksToDeploy {
			return change, nil
		}
		actions, err := svc.Converge.PossibleActions(view, restored, rollback.deployment(r.Target, restored).Units)
		change.Actions = append(change.Actions, actions...)
		return change, err
	}
	var shown *review.Shown
	editor := apply.Editor{Build: build}
	if asksToDeploy {
		editor.Plan = func(view *environment.View) (plans []report.UnitResult, err error) {
			plans, shown, err = svc.Converge.PlanActions(ctx, view, after, change.Actions)
			return plans, err
		}
	}
	outcome := operation.Outcome{}
	if r.Dry || r.Plan {
		_, err = build(view)
	} else {
		hold := holdPlacer{svc: svc, at: start, nonce: rand.Text()}
		editor.BeforePush = func(view *environment.View, c *publish.Change) error { return hold.place(ctx, view, rollback, c) }
		var done publish.Outcome
		done, err = svc.Apply.Edit(ctx, view, editor)
		view, outcome.Publication = done.View, done.Publication
		if err != nil {
			err = errors.Join(err, hold.withdraw(context.WithoutCancel(ctx), view))
		}
	}
	if err != nil {
		return operation.Outcome{Run: svc.Report.Fail(run, start)}, err
	}
	restored := after.State
	run.Problems = append(run.Problems, notices...)
	preview := &report.RollbackPreview{Target: rollback.Target.Revision(), Reason: r.Reason, Units: restoredUnits(base, change)}
	if r.Plan {
		outcome, err = svc.Plan(ctx, r.Target, restored.Desired.Revision, change.Units)
		outcome.Run.Problems = append(outcome.Run.Problems, notices...)
		warn.pinnedInputs(restored, outcome.Run.Units)
		svc.warnAboutSecrets(older, outcome.Run.Units)
		return operation.Outcome{Run: outcome.Run, Rollback: preview}, err
	}
	if !r.Dry {
		svc.Apply.Tidy(ctx, view)
		outcome.Deployment = rollback.deployment(r.Target, restored)
	}
	if asked := outcome.Publication.Revision != ""; asked && r.ConfirmsDeployment {
		outcome.Deployment.Shown = shown
		outcome.Deployment.Confirmed = append(slices.Clip(change.Actions), report.PlannedAction{Verb: report.WillPublish, On: view.Refs.Desired})
	}
	outcome.Provenance = document.EncodeJSON(rollback.Provenance())
	run.DesiredRevision = view.Desired.Revision()
	run.Result = report.RunUnchanged
	state := view.State
	var units []report.ProposedUnit
	switch {
	case r.Dry:
		state = restored
		units = publish.Units(base, change.Edits)
		outcome.Rollback = preview
		svc.Report.Diffs(units)
		svc.Report.Emit(report.Notef("DRY", "%s would go back to %s: %s",
			view.Refs.Desired, report.Abbreviate(rollback.Target.Revision()), describeUnits(units)))
		run.Result = report.RunPlanned
	case outcome.Publication.Revision != "":
		run.Result = outcome.Publication.Result()
	default:
		outcome.Publication = publish.Publication{Revision: view.Desired.Revision(), TargetRef: view.Refs.Desired, Status: "published"}
	}
	if run.Units, err = inspect.Results(state, state.Names()); err != nil {
		return operation.Outcome{}, err
	}
	apply.MarkPlanned(run.Units, state, units)
	warn.pinnedInputs(restored, run.Units)
	svc.warnAboutSecrets(older, run.Units)
	svc.Report.Finish(&run, start)
	outcome.Run = run
	return outcome, nil
}

// deployment describes the converge that deploys the rollback. With a selection, it runs only the restored Units and their consumers.
func (b *Candidate) deployment(t environment.Target, restored *observed.State) *operation.Deployment {
	d := &operation.Deployment{Request: apply.Request{Target: t}, Restored: b.materialized}
	if b.request.limited() {
		d.Units = selection.OfState(restored).Deployment(b.materialized)
	}
	return d
}
