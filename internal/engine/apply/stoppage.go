package apply

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Stoppage predicts what the holds of a view do to the Applier's request. It asks the guard of the real run about its first candidate, and
// about the later dependency levels. It does not change the Applier.
func (a *Applier) Stoppage(ctx context.Context, view *environment.View) (builder.Stoppage, error) {
	if len(view.Holds) == 0 {
		return builder.Stoppage{}, nil
	}
	trial := a.Again()
	err := trial.CheckHold(ctx, view)
	stoppage := builder.Stoppage{LeftOut: trial.LeftOut()}
	if held, ok := errors.AsType[*builder.HeldError](err); ok {
		stoppage.Refusal = held
		return stoppage, nil
	}
	if err != nil {
		return stoppage, err
	}
	allLevels, err := trial.WithLastValues(ctx, view)
	if held, ok := errors.AsType[*builder.HeldError](trial.NotHeld(ctx, view, allLevels)); ok {
		stoppage.Later = held.Units
	}
	return stoppage, err
}
