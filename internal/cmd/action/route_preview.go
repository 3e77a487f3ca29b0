package action

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// previewForm shows the approvers of the form's environment what its job would do. It returns that preview and an exit code.
func (r routing) previewForm(ctx context.Context, router stage.Router) (shown preview, code int) {
	f := r.step.own
	job, err := r.parsePresets(deploymentPresets(f, f.Environment())) // report wrong inputs now, before the approval
	if err != nil {
		return preview{}, r.fail(err)
	}
	for _, req := range job.Requests {
		shown = shown.with(r.previewEffects(ctx, req))
	}
	if isMisentered(shown.err) {
		return preview{}, r.fail(shown.err)
	}
	if code := r.runDry(ctx); code != exitOK {
		return preview{}, code
	}
	if !f.DeploysCommit() {
		shown = shown.with(r.step.previous, nil)
		mayBeIdle := f.Operation() == form.LiftHold || (r.step.previous.Rollback != nil && !r.step.previous.Rollback.Publishes)
		shown.idle = mayBeIdle && shown.err == nil && len(shown.ids) == 0
		return shown, exitOK
	}
	work, err := r.previewConverge(ctx, router)
	if err != nil {
		return preview{}, r.fail(err)
	}
	return preview{ids: work.EffectIDs, err: work.Err, idle: work.State == stage.UpToDate && len(work.Objections) == 0}, exitOK
}

// previewConverge shows the approvers of a manual converge its Units, and marks those that bypass an earlier stage.
func (r routing) previewConverge(ctx context.Context, router stage.Router) (stage.Work, error) {
	name := r.step.own.Environment()
	own := router.Stages.Index(name)
	limits, err := router.Limits(ctx, name, r.bindingStages(router, own, name))
	if err != nil && r.step.own.Get(form.Approve) != "" {
		return stage.Work{}, err
	}
	r.step.warnOf(err, "the summary does not compare "+name+" with the source branch")
	work := router.Preview(ctx, name, limits)
	plan := stagePlan(work)
	for _, text := range limits.Warnings() {
		plan.Problems = append(plan.Problems, report.Explain("the approved deployment leaves a Unit as it is").Quoting(text).Problem(report.Warning))
	}
	if limits.Approval == nil {
		limits, err = router.Limits(ctx, name, router.Stages.Before(own, name))
		r.step.warnOf(err, "the summary does not compare "+name+" with the earlier stages")
	}
	plan.Warnings = map[string]string{}
	for _, f := range slices.Concat(limits.Untested, limits.Withdrawn, limits.Stale) {
		plan.Warnings[f.Unit] = f.Reason
	}
	r.announce(plan)
	return work, nil
}

// previewEffects shows the approvers an operation that has no input for a dry run; previewPresets has the others. A failure is only a
// warning, because the environment's job has more access, and these operations are needed during incidents.
func (r routing) previewEffects(ctx context.Context, req Request) (Result, error) {
	if !req.Call.makeDry() {
		return Result{}, nil
	}
	req.Review.Approvals = nil
	done, err := r.ops.Run(ctx, req, report.Serial())
	if isMisentered(err) {
		return done, err
	}
	if err != nil {
		r.step.warnOf(err, "the operation cannot be previewed")
		done.Effects = &report.Effects{Notes: []string{"The operation cannot be previewed, and will probably fail."}}
		done.Run.Problems = append(done.Run.Problems, r.step.problemsOf(err)...)
	}
	if !r.step.previewsMember {
		unknown := r.unknownHolds(ctx, req.Environment)
		r.raise(unknown...)
		done.Run.Problems = append(done.Run.Problems, unknown...)
	}
	options := markdown.Options{Workflow: r.step.workflowOfSummary(req)}
	if liftsAll := req.Operation == params.LiftHold && len(holdsToLift(r.step.own)) == 0; liftsAll && options.Workflow.Form.Unbound {
		done.Effects.Notes = append(done.Effects.Notes,
			"The run names no hold, so it also lifts any that is placed on the selected Units before its job starts.")
	}
	r.step.topics = append(r.step.topics, markdown.Effects(r.step.operation(), req.Environment, *done.Effects, done.Run.Problems, options))
	return done, err
}

// isMisentered reports whether an error is about an entry of the form, which more access would not cure.
func isMisentered(err error) bool { return errors.As(err, new(*InputError)) }

// runDry runs the dry run that previewPresets names, if any. It uses the approval codes only to select the Units of the predicted converge,
// because this job may lack the inputs that ask for an approval.
func (r routing) runDry(ctx context.Context) int {
	job, err := r.parsePresets(previewPresets(r.step.own))
	for i := range job.Requests {
		job.Requests[i].Review.Approvals = nil
		if call, rollsBack := job.Requests[i].Call.(*rollbackCall); rollsBack {
			call.Request.ForStage = r.step.previewsMember
		}
	}
	return r.runJob(ctx, job, err)
}

// predict adds the effects of the converge that would follow a dry run, if one would. A failure does not stop the operation.
func (r *Result) predict(ctx context.Context, e *engine.Engine, next *Request) {
	if next == nil || r.Draft == nil {
		return
	}
	call, converges := next.Call.(*convergeCall)
	if !converges {
		return
	}
	next.limitTo(operation.Outcome{Run: r.Run, Deployment: r.Draft.Deployment})
	call.Request.IdentifiesEffects = true
	predicted, err := e.PredictConverge(ctx, *call.Request, r.Draft.View)
	r.EffectIDs, r.Unpredicted = append(r.EffectIDs, predicted.EffectIDs...), err
	if err = cmp.Or(err, predicted.Declined); err != nil {
		why := cmp.Or(report.ExplanationOf(err), report.Explain("the deployment that follows cannot be previewed").Quoting(err.Error()))
		r.Run.Problems = append(r.Run.Problems, why.Problem(report.Warning))
	}
	if predicted.Effects != nil {
		r.Effects = new(cmp.Or(r.Effects, &report.Effects{}).Then(*predicted.Effects))
	}
}
