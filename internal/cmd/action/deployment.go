package action

import (
	"cmp"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// limitTo makes a converge deploy the preceding promotion or rollback. It does nothing after any other operation.
func (r Request) limitTo(previous operation.Outcome) {
	if c, isConverge := r.Call.(*convergeCall); isConverge && previous.Deployment != nil {
		*c.Request = c.Request.Deploying(previous, r.Review.ApprovedUnits())
	}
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
