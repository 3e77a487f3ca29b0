package workflow

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// showPreview shows the approvers of the form's environment what its job would do.
func (j routeJob) showPreview(ctx context.Context) (Decision, preview, error) {
	presets := deploymentPresets(j.form, j.form.Environment())
	if err := j.ops.runner.Check(presets); err != nil { // report wrong inputs now, before the approval
		return Decision{}, preview{}, err
	}
	switch {
	case j.form.DeploysCommit():
		return j.showConverge(ctx)
	case presets[0].hasDryInput():
		return j.showDryRun(ctx)
	}
	return j.showEffects(ctx)
}

// showConverge shows the Units of a manual converge, and marks those that bypass an earlier stage.
func (j routeJob) showConverge(ctx context.Context) (Decision, preview, error) {
	router, name := j.ops.router, j.form.Environment()
	index := router.Stages.Index(name)
	limits, err := router.Limits(ctx, name, j.job.bindingStages(j.form, index, name))
	if err != nil && j.form.Get(dispatch.Approve) != "" {
		return Decision{}, preview{}, err
	}
	d := warningOf(err, "the summary does not compare "+name+" with the source branch")
	shown, err := j.ops.preview(ctx, name, Task{Limits: limits})
	if err != nil {
		return d, preview{}, err
	}
	plan := stagePlan(shown.work)
	for _, text := range limits.Warnings() {
		warning := report.Explain("the approved deployment leaves a Unit as it is").Quoting(text)
		plan.Problems = append(plan.Problems, warning.Problem(report.Warning))
	}
	if limits.Approval == nil {
		limits, err = router.Limits(ctx, name, router.Stages.Before(index, name))
		d = d.merge(warningOf(err, "the summary does not compare "+name+" with the earlier stages"))
	}
	plan.Warnings = map[string]string{}
	for _, f := range slices.Concat(limits.Untested, limits.Withdrawn, limits.Stale) {
		plan.Warnings[f.Unit] = f.Reason
	}
	return d.merge(j.reporter.announce(plan)), shown, nil
}

// showDryRun shows a rollback or a deletion. Their dry runs have a log, a page and outputs of their own.
func (j routeJob) showDryRun(ctx context.Context) (Decision, preview, error) {
	shown, err := j.ops.preview(ctx, j.form.Environment(), Task{ForStage: j.reporter.isMember()})
	if err != nil {
		return Decision{}, preview{}, err
	}
	return j.reporter.taskDecision(shown.dry), shown, nil
}

// showEffects shows any other operation. A failure is only a warning, because the environment's job has more access, and these operations
// are needed during incidents. More access would not cure a wrong entry of the form.
func (j routeJob) showEffects(ctx context.Context) (Decision, preview, error) {
	name := j.form.Environment()
	shown, err := j.ops.preview(ctx, name, Task{Quiet: true})
	dry := shown.dry
	if isMisentered := errors.As(dry.Err, new(*params.InputError)); err != nil || isMisentered {
		return Decision{}, preview{}, cmp.Or(err, dry.Err)
	}
	d := warningOf(dry.Err, "the operation cannot be previewed")
	effects := report.Effects{Notes: []string{"The operation cannot be previewed, and will probably fail."}}
	problems := dry.Last.Run.Problems
	if dry.Err == nil {
		effects = *dry.Last.Effects
	} else {
		problems = slices.Concat(problems, j.reporter.problemsOf(dry.Err))
	}
	if !j.reporter.isMember() {
		unknown := j.ops.unknownHolds(ctx, name)
		d = d.merge(j.reporter.annotate(unknown...))
		problems = slices.Concat(problems, unknown)
	}
	options := markdown.Options{Workflow: j.reporter.pageOptions(name).Workflow}
	return d.withTopics(markdown.Effects(string(j.reporter.operation()), name, effects, problems, options)), shown, nil
}
