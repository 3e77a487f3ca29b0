package reconcile

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// withFallbacks returns a view in which a waiting Unit is resolved with its dryFallback values. It returns the given view if the
// Unit has none, or still waits. The result is for plans only.
// awaited are the producers of those values.
func (op *Operation) withFallbacks(ctx context.Context, view *environment.View, unit string) (_ *environment.View, awaited []string, _ error) {
	c, err := op.dryCandidate(ctx, view, unit)
	if err != nil {
		op.Report.Emit(report.Notef("WARN", "%s: %s", unit, "cannot look for a dryFallback: "+err.Error()))
		return view, nil, ctx.Err()
	}
	d, _ := c.Decision(unit)
	if len(d.Fallbacks) == 0 || d.Reason != "" {
		return view, nil, nil
	}
	op.Report.Fallbacks(d)
	for _, ref := range d.Fallbacks {
		if ref.Kind == expression.FromReceipt && !slices.Contains(awaited, ref.Unit) {
			awaited = append(awaited, ref.Unit)
		}
	}
	next, err := view.After(c)
	return next, awaited, err
}

// dryCandidate builds a candidate in which a Unit's missing values are replaced by their dryFallback. That needs the Unit's
// unresolved references. The desired branch has them only for the Units of a Stack, so other Units are read from their
// document at HEAD. The candidate is nil if there is no such document.
func (op *Operation) dryCandidate(ctx context.Context, view *environment.View, unit string) (*desired.Candidate, error) {
	r := apply.Request{Target: view.Target, Dry: true}
	if resource.StackOf(unit) != "" {
		a, err := op.Apply.WithoutDocuments(ctx, view.Scope, view, r)
		if a == nil || err != nil {
			return nil, err
		}
		built, err := a.Builder.Build(ctx, view, builder.Predictions{}, builder.Result{})
		return built.Candidate, err
	}
	r.Authored = true
	r.SourceRevision = "HEAD"
	documents, err := op.Apply.Builder.Read(ctx, view.Scope, r)
	if err != nil || !documents.Given[unit] {
		return nil, err
	}
	built, err := op.Apply.Builder.New(view.Scope, r, documents.Restrict([]string{unit}), nil).Build(ctx, view, builder.Predictions{}, builder.Result{})
	return built.Candidate, err
}
