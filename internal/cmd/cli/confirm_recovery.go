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
		Short: "Release a Unit after recovering its Terraform state",
		Long: `When Terraform cannot write to its backend, it saves the state as
errored.tfstate. gitopsctr keeps that file and blocks the Unit, because another
run would create the resources twice. Push the state with the command from the
failed run's report, then run confirm-recovery.

With effect leases, the Unit is blocked on every machine. Without them, it is
blocked only on the machine that ran it, so run this command there.`,
		Example: `  gitopsctr confirm-recovery -e dev --unit app --confirm-dealt-with`,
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
	f.BoolVar(&done, "confirm-dealt-with", false, "confirm that the state was pushed or is not needed (required)")
	return c
}
