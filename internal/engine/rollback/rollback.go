// Package rollback implements the rollback operation. A rollback publishes an earlier desired state again, as a new commit,
// for all Units or for some. It keeps the current deletions and leases. It also places a hold on the restored Units, so that
// the next push does not undo it. A later converge deploys it.
//
// The earlier commit is called the target, and it must have been deployed successfully. In this package, the variables
// "then" and "was" refer to the target, and "now" and "is" to the present state.
//
// Each step returns a finished value. openStates reads the present state and the target. A selector turns the request into a choice of
// Units and Stacks, and the two make a Restoration. A treeBuilder derives its files. With the results of the remaining checks it becomes
// a draft, which is planned or published. The deciding steps return their warnings, and steps.go logs them.
package rollback

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/forecast"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An Operation rolls environments back.
type Operation struct {
	Environments *environment.Repository
	Apply        *apply.Operation
	Rollbacks    Preparer
	Runner       *runner.Executor
	Analyzer     *ownership.Analyzer
	Timeline     *releasenotes.Describer
	Report       operation.Reporter
	Converge     Previewer
	Forecast     *forecast.Operation
}

// A Previewer previews the converge that deploys an unpublished state. Package converge cannot be imported here, because it replays
// proposed rollbacks with a Preparer.
type Previewer interface {
	// PossibleActions lists its actions for some Units.
	PossibleActions(view *environment.View, next *observed.State, selection workset.Selection) ([]report.PlannedAction, error)
	// PlanActions plans them. A Unit whose plan fails is listed as such.
	PlanActions(ctx context.Context, view, after *environment.View,
		acts []report.PlannedAction) ([]report.UnitResult, *planreview.Shown, error)
}

// A Request asks to publish an earlier desired state again, whole or for some Units.
type Request struct {
	environment.Target
	Selection
	Dry bool
	// Plan asks the drivers for the resource changes. Like Dry, it publishes nothing.
	Plan bool
	// ConfirmsDeployment adds the actions and plans of the following converge to the question, so that the user accepts or declines both.
	ConfirmsDeployment bool
	// Previewed are the changes that the rollback may publish. They are checked again whenever another run pushes first.
	Previewed operation.PreviewedEffects
	// Repeated is set if a workflow run is started again. "previous" then repeats the last rollback instead of going back further.
	Repeated bool
	// SharedID is that of the new hold in a run for a stage, and otherwise "".
	SharedID string
	// ForStage marks the preview for one member of a stage. It has the Releases, and accepts a release that the member runs already.
	ForStage bool
}

// previews reports whether the request publishes nothing.
func (r Request) previews() bool { return r.Dry || r.Plan }

// Rollback publishes a proven historic state as a new commit on top of the present one. No ref moves backwards.
func (op *Operation) Rollback(ctx context.Context, r Request) (operation.Outcome, error) {
	start := op.Report.Now()
	if r.ToDesiredRevision == "" {
		return operation.Outcome{}, op.noTarget(ctx, r)
	}
	reason, err := operation.Reason(r.Reason, op.Runner.Masker.String)
	if err != nil {
		return operation.Outcome{}, err
	}
	view, err := op.Report.StartChange(ctx, op.Environments,
		operation.Change{Target: r.Target, Operation: report.OpRollback, Candidate: "rollback", Dry: r.previews()})
	if err != nil {
		return operation.Outcome{}, err
	}
	if _, err := operation.Reason(r.Reason, op.Runner.Masker.String); err != nil { // the view has added the secrets of secretEnv
		return operation.Outcome{}, err
	}
	r.Reason = reason
	op.Report.Refs(view)
	run := operation.NewRun(report.OpRollback, view)
	target, err := op.resolveTarget(ctx, view, r)
	if r.ForStage && errors.As(err, new(*alreadyRunsError)) {
		run.Result = report.RunUnchanged
		op.Report.Finish(&run, start)
		return operation.Outcome{Run: run, Rollback: &report.RollbackPreview{Target: view.Desired.Revision(), Reason: r.Reason}}, nil
	}
	if err != nil {
		return operation.Outcome{Run: op.Report.Fail(run, start)}, err
	}
	r.ToDesiredRevision = target.Revision

	s := op.newSteps(r, view, target.Repeats, start)
	if !r.previews() {
		published, err := s.publish(ctx, view)
		if err != nil {
			return operation.Outcome{Run: op.Report.Fail(run, start)}, err
		}
		return s.conclude(ctx, run, published)
	}
	d, err := s.build(ctx, view)
	switch {
	case err != nil:
		return operation.Outcome{Run: op.Report.Fail(run, start)}, err
	case r.Plan:
		return s.plan(ctx, view, d)
	}
	return s.concludeDry(ctx, run, view, d)
}
