package apply

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Stoppage predicts what the holds of a view do to the Applier's request. It runs the first build and the guard of the real run, and does
// not change the Applier.
func (a *Applier) Stoppage(ctx context.Context, view *environment.View) (builder.Stoppage, error) {
	trial := a.Again()
	err := trial.CheckHold(ctx, view)
	if held, ok := errors.AsType[*builder.HeldError](err); ok {
		return builder.Stoppage{Refusal: held, LeftOut: trial.LeftOut()}, nil
	}
	return builder.Stoppage{LeftOut: trial.LeftOut()}, err
}
