package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
)

func newRecoverEffectLease(o *globalOptions) *cobra.Command {
	var r engine.RecoverRequest
	var stopped bool
	c := &cobra.Command{
		Use:   "recover-effect-lease --environment E --unit U --uid UID --token TOKEN --confirm-stopped",
		Short: "Remove the lease of a run that was killed",
		Long: `An effect lease stops two runs from changing a Unit at once. Leases do not
expire, so a killed run leaves its Unit locked. Make sure that the run and all
its processes have stopped, then remove the lease with this command.

Status prints the complete command if the run is known to have ended. "status
--verbose" prints it for every lease.`,
		Example: `  gitopsctr recover-effect-lease -e dev --unit app --uid d1-48a879f6a746d722c286255c714e4a62 \
    --token lease-095844698a905fdd774738d8ca5efb88ee2841c2cd1fb97d17d554d1e230fadd --confirm-stopped`,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := require(c, "environment", "unit", "uid", "token"); err != nil {
				return err
			}
			if !stopped {
				return &engine.UsageError{Message: fmt.Sprintf("%s needs --confirm-stopped: make sure that the run which holds the lease, and every process that it started, is gone", c.CommandPath())}
			}
			return o.runForRevision(c, func(ctx context.Context, e *engine.Engine) (string, error) { return e.RecoverEffectLease(ctx, r) })
		},
	}
	targetFlags(c, &r.Target, false)
	f := c.Flags()
	f.StringVar(&r.Unit, "unit", "", "qualified name of the Unit (required)")
	f.StringVar(&r.UID, "uid", "", "UID in the lease (required)")
	f.StringVar(&r.Token, "token", "", "token of the lease (required)")
	f.BoolVar(&stopped, "confirm-stopped", false, "confirm that the run and all its processes have stopped (required)")
	return c
}
