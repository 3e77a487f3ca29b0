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
		Short: "Release Units locked by runs that have ended",
		Long: `A killed run leaves its Units locked by effect leases. Recover releases a lease
if the forge reports that its workflow run has ended, or if its process on this
machine is gone. Converge also releases the leases of ended workflow runs, but
only after a grace period.

Leases of runs that may be active are kept, and the exit code is 0. If a run's
status is unknown, release its Units with --unit and --confirm-stopped. A run
that the forge reports as active always keeps its leases.

For a Unit that needs state recovery, push the state and pass
--confirm-dealt-with.`,
		Example: `  gitopsctr recover -e dev
  gitopsctr recover -e dev --unit net --confirm-stopped`,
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
