package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Apply publishes documents.
func (e *Engine) Apply(ctx context.Context, r apply.Request) (operation.Outcome, error) {
	outcome, err := e.apply.Apply(ctx, r)
	return outcome, e.explainRefusal(ctx, r.Target, err)
}

// Promote publishes or previews a promotion.
func (e *Engine) Promote(ctx context.Context, r promote.Request) (operation.Outcome, error) {
	outcome, err := e.promote.Promote(ctx, withReview(r, e.runner.Review))
	return outcome, e.explainRefusal(ctx, environment.Target{Environment: r.To}, err)
}

// Rollback publishes or previews a rollback.
func (e *Engine) Rollback(ctx context.Context, r rollback.Request) (operation.Outcome, error) {
	outcome, err := e.rollback.Rollback(ctx, r)
	return outcome, e.explainRefusal(ctx, r.Target, err)
}

// Delete publishes or previews a deletion.
func (e *Engine) Delete(ctx context.Context, r deletion.Request) (operation.Outcome, error) {
	outcome, err := e.deletions.Delete(ctx, r)
	return outcome, e.explainRefusal(ctx, r.Target, err)
}

// explainRefusal completes the refusal of a question. Its Units may have work on the desired branch, from an earlier question or another
// run. The next run does that work, in CI without a question. It returns other errors unchanged.
func (e *Engine) explainRefusal(ctx context.Context, target environment.Target, err error) error {
	refused, ok := errors.AsType[*operation.RefusedError](err)
	if !ok || len(refused.Units) == 0 {
		return err
	}
	if wasAsked := e.ConfirmPlans != nil; !wasAsked && !refused.Begun {
		return err
	}
	view, unread := e.environments.View(ctx, target)
	if unread != nil {
		return err // it still says whether this run has published anything
	}
	pending := pendingUnits(view.State, refused)
	for _, name := range pending {
		if view.State.Unit(name).Metadata.Deletion != nil {
			refused.Deleted = append(refused.Deleted, name)
		} else {
			refused.Changed = append(refused.Changed, name)
		}
	}
	if target == (environment.Target{Environment: target.Environment}) { // the commands do not name other refs
		refused.Remedies = e.withdrawals(ctx, view, pending)
	}
	return err
}

// pendingUnits returns the Units of a refusal that have published work which no driver has done. Before a run has begun, Units that all
// wait for others have none that the next run is known to do.
func pendingUnits(state *observed.State, refused *operation.RefusedError) (pending []string) {
	proceeds := refused.Begun
	for _, name := range refused.Units {
		status, err := state.Status(name)
		hasWork := err == nil && (status.Condition == observed.Ready || status.Condition == observed.Wait)
		if !hasWork || state.Unit(name) == nil {
			continue
		}
		pending = append(pending, name)
		proceeds = proceeds || status.Condition == observed.Ready || state.Unit(name).Metadata.Deletion != nil
	}
	if !proceeds {
		return nil
	}
	return pending
}

// withdrawals returns the steps that keep the next run from deploying the published changes of some Units.
func (e *Engine) withdrawals(ctx context.Context, view *environment.View, units []string) (steps []string) {
	add := func(condition string, r remedy.Remedy) {
		if view.Gated() {
			condition += ", and merge the pull request"
		}
		if step := "to prevent that" + condition + ": " + r.Short(); !slices.Contains(steps, step) {
			steps = append(steps, step)
		}
	}
	var others []string
	for _, name := range units {
		if cancel := finalizer.CancelRemedy(view.State, name); cancel != nil {
			add(", keep its document and cancel the deletion", cancel[0])
		} else if drop := deletion.DropRemedy(view, name); drop != nil {
			add(", remove its document and the Unit", drop[0])
		} else {
			others = append(others, name)
		}
	}
	withdrawal, left := e.rollback.Withdrawal(ctx, view, others)
	if withdrawal != nil {
		add(", restore and hold the deployed version", *withdrawal)
	}
	if len(left) > 0 {
		steps = append(steps, "no command withdraws the change of "+wording.Some(left, 10)+"; release a correction before the next run")
	}
	return steps
}
