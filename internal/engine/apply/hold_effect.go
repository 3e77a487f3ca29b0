package apply

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/deploy/guard"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// HoldEffect predicts what the holds of a view do to the Applier's request. It asks the guard of the real run about its first candidate, and
// about the later dependency levels. It does not change the Applier.
func (a *Applier) HoldEffect(ctx context.Context, view *environment.View) (guard.HoldEffect, error) {
	if len(view.Holds) == 0 {
		return guard.HoldEffect{}, nil
	}
	trial := a.Again()
	err := trial.CheckHold(ctx, view)
	holdEffect := guard.HoldEffect{LeftOut: trial.LeftOut()}
	if held, ok := errors.AsType[*guard.HeldError](err); ok {
		holdEffect.Refusal = held
		return holdEffect, nil
	}
	if err != nil {
		return holdEffect, err
	}
	allLevels, err := trial.WithLastValues(ctx, view)
	if held, ok := errors.AsType[*guard.HeldError](trial.NotHeld(ctx, view, allLevels)); ok {
		holdEffect.Later = held.Units
	}
	return holdEffect, err
}
