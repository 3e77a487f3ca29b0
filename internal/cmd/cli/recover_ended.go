package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
)

func newRecover(o *globalOptions) *cobra.Command {
	var r engine.RecoverLeasesRequest
	c := &cobra.Command{
		Use:   "recover --environment E [--unit U]...",
		Short: "Release Units that a run which is over still holds",
		Long: `A run that is killed while a driver works leaves the Unit leased. Recover releases every Unit whose holder is known to be over: the
forge says so of a workflow run, this machine of its own processes. The next converge does the same for workflow runs, once
nothing that they started can be at work any more; recover does not wait for that.

Units whose holder may be at work stay held, and the exit code is 0. Where nobody can tell, --confirm-stopped releases the Units
that are named; a run that the forge knows to be at work keeps them all the same. --confirm-dealt-with is for Units that are held
because a tool left a state that it could not store.`,
		Example: `  gitopsctr recover --environment dev
  gitopsctr recover --environment dev --unit net --confirm-stopped`,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := require(c, "environment"); err != nil {
				return err
			}
			r.Units = unitNames(r.Units)
			return o.run(c, nil, func(ctx context.Context, e *engine.Engine) (engine.Outcome, error) { return e.RecoverLeases(ctx, r) })
		},
	}
	targetFlags(c, &r.Target, false)
	f := c.Flags()
	f.StringSliceVar(&r.Units, "unit", nil, "only this Unit (repeatable)")
	f.BoolVar(&r.Stopped, "confirm-stopped", false, "")
	f.BoolVar(&r.DealtWith, "confirm-dealt-with", false, "")
	return c
}
