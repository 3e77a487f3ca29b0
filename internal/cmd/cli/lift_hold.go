package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
)

func newLiftHold(o *globalOptions) *cobra.Command {
	var r engine.LiftRequest
	c := &cobra.Command{
		Use:   "lift-hold --environment E",
		Short: "Let documents change again what a rollback brought back",
		Long: `A rollback leaves a hold: until it is lifted, no run applies documents that change a Unit which went back, since the next push or
schedule would else undo the rollback. Lift-hold takes the hold away and changes nothing else; the next apply or converge applies again.

apply, converge and promote lift it in the same run with --lift-hold.`,
		Example: `  gitopsctr lift-hold --environment prod`,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := require(c, "environment"); err != nil {
				return err
			}
			return o.run(c, nil, func(ctx context.Context, e *engine.Engine) (engine.Outcome, error) { return e.LiftHold(ctx, r) })
		},
	}
	targetFlags(c, &r.Target, false)
	return c
}
