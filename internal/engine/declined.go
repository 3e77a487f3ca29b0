package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// explainRefusal completes the refusal of a later question. The declined changes are on the desired branch by then, so the next run
// applies them, in CI without a question. It returns other errors unchanged.
func (e *Engine) explainRefusal(ctx context.Context, target environment.Target, err error) error {
	refused, ok := errors.AsType[*operation.RefusedError](err)
	if !ok || !refused.Begun {
		return err
	}
	view, unread := e.environments.View(ctx, target)
	if unread != nil {
		return err // it still says that earlier work is published
	}
	refused.Published = slices.DeleteFunc(slices.Clone(refused.Units), func(name string) bool { return !isPending(view.State, name) })
	if target == (environment.Target{Environment: target.Environment}) { // the commands do not name other refs
		refused.Remedies = e.withdrawals(ctx, view, refused.Published)
	}
	return err
}

// isPending reports whether a Unit has published work that no driver has done.
func isPending(state *observed.State, name string) bool {
	status, err := state.Status(name)
	if err != nil || state.Unit(name) == nil {
		return false
	}
	return status.Condition == observed.Ready || status.Condition == observed.Wait
}

// withdrawals returns the steps that keep the next run from deploying the published changes of some Units.
func (e *Engine) withdrawals(ctx context.Context, view *environment.View, units []string) (steps []string) {
	add := func(condition, command string) {
		if view.Gated() {
			condition += ", and merge the pull request"
		}
		if step := "to prevent that" + condition + ": " + command; !slices.Contains(steps, step) {
			steps = append(steps, step)
		}
	}
	var others []string
	for _, name := range units {
		if command := deletion.CancelCommand(view, name); command != "" {
			add(", keep its document and cancel the deletion", command)
		} else if command := deletion.DropCommand(view, name); command != "" {
			add(", remove its document and the Unit", command)
		} else {
			others = append(others, name)
		}
	}
	command, left := e.rollback.WithdrawCommand(ctx, view, others)
	if command != "" {
		add(", restore and hold the deployed version", command)
	}
	if len(left) > 0 {
		steps = append(steps, "no command withdraws the change of "+wording.Some(left, 10)+"; release a correction before the next run")
	}
	return steps
}
