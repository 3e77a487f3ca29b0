package action

import (
	"cmp"
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// previewEffects shows the approvers an operation that has no input for a dry run; previewPresets has the others. A failure is only a
// warning, because the environment's job has more access, and these operations are needed during incidents.
func (s *step) previewEffects(ctx context.Context, ops Operations, req Request) (Result, error) {
	if !req.Call.makeDry() {
		return Result{}, nil
	}
	req.Review.Approvals = nil
	done, err := ops.Run(ctx, req, report.Serial())
	if isMisentered(err) {
		return done, err
	}
	if err != nil {
		s.warnOf(err, "the operation cannot be previewed")
		done.Effects = &report.Effects{Notes: []string{"The operation cannot be previewed, and will probably fail."}}
		done.Run.Problems = append(done.Run.Problems, s.problemsOf(err)...)
	}
	options := markdown.Options{Workflow: s.workflowOfSummary(req)}
	if liftsAll := req.Operation == params.LiftHold && len(holdsToLift(s.own)) == 0; liftsAll && options.Workflow.Form.Unbound {
		done.Effects.Notes = append(done.Effects.Notes,
			"The run names no hold, so it also lifts any that is placed on the selected Units before its job starts.")
	}
	s.topics = append(s.topics, markdown.Effects(s.operation(), req.Environment, *done.Effects, done.Run.Problems, options))
	return done, err
}

// isMisentered reports whether an error is about an entry of the form, which more access would not cure.
func isMisentered(err error) bool { return errors.As(err, new(*InputError)) }

// runDry runs the dry run that previewPresets names, if any. It uses the approval codes only to select the Units of the predicted converge,
// because this job may lack the inputs that ask for an approval.
func (s *step) runDry(ctx context.Context, ops Operations) int {
	job, err := s.parsePresets(previewPresets(s.own))
	for i := range job.Requests {
		job.Requests[i].Review.Approvals = nil
		if call, rollsBack := job.Requests[i].Call.(*rollbackCall); rollsBack {
			call.Request.ForStage = s.isMember
		}
	}
	return s.runJob(ctx, ops, job, err)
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
