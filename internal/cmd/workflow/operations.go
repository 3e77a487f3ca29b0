package workflow

import (
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// operations runs the operations, dry runs and queries of one form.
type operations struct {
	form   dispatch.Run
	runner Runner
	// router compares the stages with the run's commit.
	router stage.Router
	// describe words an error with the fields of the form.
	describe func(error) []report.Problem
}

// newOperations returns the operations of a form. The router sets no limits for operations other than converge, or for a job that chooses
// its commit.
func newOperations(job Job, form dispatch.Run, runner Runner, r reporter) operations {
	router := stage.Router{Stages: job.Stages, Commit: job.Trigger.Commit, Log: r.note}
	router.Open = func(ctx context.Context, environment string, fixed records.ExternalReceipts, use func(stage.Session) error) error {
		return runner.Ask(ctx, deploymentPresets(form, environment)[0], fixed, func(_ *engine.Engine, s stage.Session) error {
			s.Converge.IdentifiesEffects = !form.FollowsStages()
			return use(s)
		})
	}
	branch, onBranch := strings.CutPrefix(job.Trigger.Ref, "refs/heads/")
	if deploysBranch := onBranch && !job.ChoosesCommit && form.DeploysCommit(); deploysBranch {
		router.Branch = branch
	}
	return operations{form: form, runner: runner, router: router, describe: r.problemsOf}
}

// run runs a Task for the form's entries.
func (o operations) run(ctx context.Context, task Task) (TaskResult, error) {
	task.Form, task.Describe = o.form, o.describe
	return o.runner.Run(ctx, task)
}

// promotedMembers returns the members that a promotion of the stage covers, or an error if it cannot be promoted.
func (o operations) promotedMembers(ctx context.Context, selected selectedStage) (promoted []string, _ error) {
	err := ask(ctx, o.runner, selected.members[0], func(e *engine.Engine) (err error) {
		promoted, err = e.Stages.Promoted(selected.members, o.form.Source().Environment)
		return err
	})
	if err == nil && len(promoted) == 0 {
		return nil, &params.InputError{Input: "environment", Problem: "is a stage in which no environment takes promotions",
			Fix: "deploy it with the operation converge"}
	}
	return promoted, err
}

// sourceCommit returns the source commit that names the target of a rollback, or "".
func (o operations) sourceCommit(ctx context.Context, offer remedy.Remedy) (commit string, err error) {
	ctx, cancel := pause.WithGracePeriod(ctx) // a cancelled promotion needs the offer too
	defer cancel()
	request := rollback.Request{Target: environment.Target{Environment: offer.Environment},
		Selection: rollback.Selection{Units: offer.Units, ToDesiredRevision: offer.Revision}}
	err = o.runner.Ask(ctx, deploymentPresets(o.form, offer.Environment)[0], nil, func(e *engine.Engine, _ stage.Session) (err error) {
		if err := e.Services.ForRollback(ctx, &request, offer.Services); err != nil {
			return err
		}
		commit, err = e.SourceCommit(ctx, request)
		return err
	})
	return commit, err
}

// ask opens the engine of an environment for a question.
func ask(ctx context.Context, runner Runner, environment string, question func(*engine.Engine) error) error {
	status := Preset{"operation": string(params.Status), "environment": environment}
	return runner.Ask(ctx, status, nil, func(e *engine.Engine, _ stage.Session) error { return question(e) })
}
