package plan

import (
	"cmp"
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/forecast"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// withCandidate returns the Input that plans an existing candidate, with the later levels that its merge approves.
func (op *Operation) withCandidate(ctx context.Context, in forecast.Input) (forecast.Input, error) {
	in, commit, err := op.Forecast.Propose(ctx, in)
	if err != nil || commit.BlobID(resource.ApprovalPath) == "" {
		return in, err
	}
	chained, err := op.withChain(ctx, in, commit)
	if uncovered, ok := errors.AsType[*apply.UncoveredError](err); ok {
		note := report.Explain("the later steps of this change are not planned, because its approval cannot be verified").
			Folding(uncovered.Error()).Note("CHAIN")
		return in.Unverified(op.Report.Problem(report.Warning, note)), nil
	}
	return chained, err
}

// withChain switches to the documents that the candidate approves, as the converge after its merge will. The approval is
// verified first, or those documents could hide a manual edit of the candidate.
func (op *Operation) withChain(ctx context.Context, in forecast.Input, commit *gitstate.Snapshot) (forecast.Input, error) {
	if in.Request.Untrusted != nil { // verifying it would render the documents
		return in, apply.Uncovered("the candidate is untrusted")
	}
	merged, err := op.Environments.ReadUnder(in.View.Rules, commit, in.View.Observed)
	if err != nil {
		return in, err
	}
	merged = in.After(merged)
	chain, err := op.Gate.OpenChain(ctx, in.View.Scope, merged)
	if err != nil {
		return in, err
	}
	a, err := op.Gate.ChainApplier(ctx, in.View.Scope, chain, true)
	if err != nil {
		return in, cmp.Or(ctx.Err(), apply.Uncovered("%s", err))
	}
	next, err := a.Check(ctx, merged, merged)
	if err != nil {
		return in, cmp.Or(ctx.Err(), apply.Uncovered("%s", err))
	}
	in.View = in.View.WithExternal(next.External)
	return in.Continuing(merged, op.Apply.DryCopy(a, merged)), nil
}
