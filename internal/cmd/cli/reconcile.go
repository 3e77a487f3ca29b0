package cli

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
)

func newReconcile(o *globalOptions) *cobra.Command {
	var r reconcile.Request
	var yes bool
	c := &cobra.Command{
		Use:   "reconcile [-e ENVIRONMENT] --unit U",
		Short: "Deploy one Unit from the desired branch",
		Long: `Reconcile runs one Unit's driver, or its teardown if it is marked for deletion,
and publishes the result. On a terminal it asks for confirmation unless --yes or
--plan is given. Without a terminal it proceeds.`,
		Example: `  gitopsctr reconcile -e dev --unit app --yes
  gitopsctr reconcile -e dev --unit app --plan --report plans/app
  gitopsctr reconcile -e dev --unit images --plan --build
  gitopsctr reconcile -e dev --unit images --rebuild --yes`,
		RunE: func(c *cobra.Command, _ []string) error {
			return o.run(c, o.prompt(yes, nil), func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
				return e.Reconcile(ctx, r)
			})
		},
	}
	o.bind(c, params.Reconcile, params.ReconcileFields(&r))
	c.Flag("unit").Usage = "qualified name of the Unit (required)"
	yesFlag(c, &yes)
	dryRun := c.Flags().Bool("dry-run", false, "same as --plan")
	validate := c.PreRunE
	c.PreRunE = func(c *cobra.Command, args []string) error {
		if *dryRun {
			r.Plan, c.Flag("plan").Changed = true, true
		}
		return validate(c, args)
	}
	return c
}

func newVerify(o *globalOptions) *cobra.Command {
	var r reconcile.VerifyRequest
	var exitCode bool
	c := &cobra.Command{
		Use:   "verify [-e ENVIRONMENT] [--unit U...] [--stack S...]",
		Short: "Detect drift in the live infrastructure",
		Long: `Verify compares each desired Unit with the live infrastructure. It changes and
records nothing. The report goes to standard output, and progress to standard
error.

The exit code is 1 if a Unit has drifted or cannot be verified. With
--exit-code, drift exits with 3.`,
		Example: `  gitopsctr verify -e dev
  gitopsctr verify -e dev --unit network --unit app`,
		RunE: func(c *cobra.Command, _ []string) error {
			err := o.run(c, nil, func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) { return e.Verify(ctx, r) })
			var drift *reconcile.DriftError
			if exitCode && errors.As(err, &drift) {
				failed(o.io, err)
				return &exitError{ExitDifferent}
			}
			return err
		},
	}
	o.bind(c, params.Verify, params.VerifyFields(&r))
	c.Flag("unit").Usage = "only this Unit (repeatable; default: all)"
	c.Flags().BoolVar(&exitCode, "exit-code", false,
		fmt.Sprintf("exit with %d when a Unit drifted, and with 1 for failures only", ExitDifferent))
	return c
}
