package apply

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Skip returns what a run with a ResumeScope must leave alone, if it starts on a view.
func (op *Operation) Skip(ctx context.Context, view *environment.View, m workset.ResumeScope) (workset.Skip, error) {
	if !m.Limited {
		return workset.Skip{}, nil
	}
	unfinished, err := op.Unfinished(ctx, view)
	return m.Skip(view, unfinished), err
}

// Unfinished returns the Units of a view's unfinished promotions. Only an environment that changes by promotion has any.
func (op *Operation) Unfinished(ctx context.Context, view *environment.View) ([]history.UnfinishedUnit, error) {
	policy, err := view.Rules.Policy()
	if err != nil || !policy.ByPromotion() {
		return nil, err
	}
	past := history.New(op.Environments.Store, view.State, observed.NewCache())
	return past.Unfinished(ctx, view, op.Waiting(ctx, view), op.Builder.NewComparer())
}

// Waiting returns a candidate with the next documents of the Units that wait for a producer, whose desired documents are still the old
// ones. It returns nil if none waits, or if the candidate cannot be built. A converge reports that error, and it must not prevent a
// rollback.
func (op *Operation) Waiting(ctx context.Context, view *environment.View) (trial *desired.Candidate) {
	if len(view.State.Blocks) == 0 {
		return nil
	}
	if a, _ := op.Trial().WithoutDocuments(ctx, view.Scope, view, Request{Target: view.Target}); a != nil {
		trial, _ = a.WithLastValues(ctx, view)
	}
	return trial
}
