package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
)

func newConfirmRecovery(o *globalOptions) *cobra.Command {
	var r engine.ConfirmRecoveryRequest
	var done bool
	c := &cobra.Command{
		Use:   "confirm-recovery --environment E --unit U --confirm-dealt-with",
		Short: "Say that what a tool left behind was dealt with, and release its Unit",
		Long: `When terraform cannot store its state, it leaves it in a file, errored.tfstate. That file is then all that knows of what was
made. It is kept, the report names it and the command that stores it, and the Unit is held: another run would make everything a
second time. After the state was stored, or you know that it is not needed, this command releases the Unit.

With effect leases in the Project the hold is the Unit's lease, which every machine sees. Without, only the machine that ran the
Unit holds it, and this command must run there.`,
		Example: `  gitopsctr confirm-recovery --environment dev --unit app --confirm-dealt-with`,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := require(c, "environment", "unit"); err != nil {
				return err
			}
			if !done {
				return &engine.UsageError{Message: fmt.Sprintf("%s needs --confirm-dealt-with: store the state that the tool left first, with the command in the report of the run that failed", c.CommandPath())}
			}
			return o.runForRevision(c, func(ctx context.Context, e *engine.Engine) (string, error) { return e.ConfirmRecovery(ctx, r) })
		},
	}
	targetFlags(c, &r.Target, false)
	f := c.Flags()
	f.StringVar(&r.Unit, "unit", "", "qualified name of the Unit (required)")
	f.BoolVar(&done, "confirm-dealt-with", false, "what the tool left was stored, or is not needed (required)")
	return c
}
