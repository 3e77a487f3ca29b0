package guard

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Tested refuses a converge that brings files which the source of the last promotion has not run, unless the policy has the field
// promote. In plans and dry runs the build only warns of them.
func (g *Guards) Tested(ctx context.Context, view *environment.View, built builder.Result) error {
	if built.Candidate == nil || !built.RefusesUntested(view) {
		return nil
	}
	return g.tested.check(func() error {
		source, units, err := built.Untested(ctx, view, built.Candidate)
		if len(units) > 0 {
			return &sourceenv.UntestedError{Source: source, Target: view.Environment, Units: units}
		}
		return err
	})
}
