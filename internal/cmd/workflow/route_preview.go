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
func (p part) showPreview(ctx context.Context) (Decision, preview, error) {
	presets := deploymentPresets(p.form, p.form.Environment())
	if err := p.runner.Check(presets); err != nil { // report wrong inputs now, before the approval
		return Decision{}, preview{}, err
	}
	switch {
	case p.form.DeploysCommit():
		return p.showConverge(ctx)
	case presets[0].hasDryInput():
		return p.showDryRun(ctx)
	}
	return p.showEffects(ctx)
}

// showConverge shows the Units of a manual converge, and marks those that bypass an earlier stage.
func (p part) showConverge(ctx context.Context) (Decision, preview, error) {
	router, name := p.router(), p.form.Environment()
	index := router.Stages.Index(name)
	limits, err := router.Limits(ctx, name, p.bindingStages(index, name))
	if err != nil && p.form.Get(dispatch.Approve) != "" {
		return Decision{}, preview{}, err
	}
	d := warningOf(err, "the summary does not compare "+name+" with the source branch")
	shown, err := p.preview(ctx, name, Task{Limits: limits})
	if err != nil {
		return d, preview{}, err
	}
	plan := stagePlan(shown.work)
	for _, text := range limits.Warnings() {
		plan.Problems = append(plan.Problems, report.Explain("the approved deployment leaves a Unit as it is").Quoting(text).Problem(report.Warning))
	}
	if limits.Approval == nil {
		limits, err = router.Limits(ctx, name, router.Stages.Before(index, name))
		d = d.then(warningOf(err, "the summary does not compare "+name+" with the earlier stages"))
	}
	plan.Warnings = map[string]string{}
	for _, f := range slices.Concat(limits.Untested, limits.Withdrawn, limits.Stale) {
		plan.Warnings[f.Unit] = f.Reason
	}
	return d.then(p.announce(plan)), shown, nil
}

// showDryRun shows a rollback or a deletion. Their dry runs have a log, a page and outputs of their own.
func (p part) showDryRun(ctx context.Context) (Decision, preview, error) {
	shown, err := p.preview(ctx, p.form.Environment(), Task{ForStage: p.isMember()})
	if err != nil {
		return Decision{}, preview{}, err
	}
	return p.reported(shown.dry), shown, nil
}

// showEffects shows any other operation. A failure is only a warning, because the environment's job has more access, and these operations
// are needed during incidents. More access would not cure a wrong entry of the form.
func (p part) showEffects(ctx context.Context) (Decision, preview, error) {
	name := p.form.Environment()
	shown, err := p.preview(ctx, name, Task{Quiet: true})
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
		problems = slices.Concat(problems, p.problemsOf(dry.Err))
	}
	if !p.isMember() {
		unknown := p.unknownHolds(ctx, name)
		d = d.then(p.raise(unknown...))
		problems = slices.Concat(problems, unknown)
	}
	options := markdown.Options{Workflow: p.page(name).Workflow}
	return d.then(showing(markdown.Effects(string(p.operation()), name, effects, problems, options))), shown, nil
}
