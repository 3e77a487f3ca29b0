package workflow

import (
	"cmp"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
)

// A preview is the result of the dry run of a form. Route shows it and passes on its effects, and Deliver repeats it before it changes
// anything.
type preview struct {
	operation dispatch.Operation
	effects   []operation.EffectID
	// err is set if the effects are unknown.
	err error
	// work is set for a converge, and dry for any other operation.
	work stage.Work
	dry  TaskResult
}

// preview makes the dry run of the form in an environment. task says how it is reported, and has the limits of a converge. An error means
// that the inputs are wrong.
func (o operations) preview(ctx context.Context, name string, task Task) (preview, error) {
	if o.form.DeploysCommit() {
		work := o.router.Preview(ctx, name, task.Limits)
		return preview{operation: dispatch.Converge, effects: work.EffectIDs, err: work.Err, work: work}, nil
	}
	task.Presets, task.Dry = []Preset{dryPreset(o.form, name)}, true
	dry, err := o.run(ctx, task)
	return preview{operation: o.form.Operation(), effects: dry.Last.EffectIDs, err: cmp.Or(dry.Err, dry.Unpredicted), dry: dry}, err
}

// fails reports whether the preview has failed, or says that the operation would.
func (v preview) fails() bool { return v.err != nil || v.dry.Last.Effects.OnlyFail() }

// idle reports whether the preview is of a converge, a lift or a rollback that would change nothing.
func (v preview) idle() bool {
	if v.operation == dispatch.Converge {
		return v.work.State == stage.UpToDate && len(v.work.Objections) == 0
	}
	restoresNothing := v.dry.Last.Rollback != nil && !v.dry.Last.Rollback.Publishes
	mayBeIdle := v.operation == dispatch.LiftHold || restoresNothing
	return mayBeIdle && !v.fails() && len(v.effects) == 0
}

// binding returns the value that binds the environment's job, or "". A preview that failed binds nothing, and a hold must never be refused.
func (v preview) binding() string {
	if v.fails() || v.operation == dispatch.Hold {
		return ""
	}
	return operation.NewPreviewed(v.effects).String()
}

// checkPreviewed refuses a job that would now have an effect which its approver did not see. shown is nil for a job that is not bound.
func (j deliverJob) checkPreviewed(ctx context.Context, shown operation.PreviewedEffects, limits stage.Limits) error {
	if shown == nil {
		return nil
	}
	now, err := j.ops.preview(ctx, j.job.Environment, Task{Limits: limits, Quiet: true})
	return cmp.Or(err, now.err, shown.Check(now.effects))
}
