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

func newVerify(o *globalOptions) *cobra.Command {
	var r reconcile.VerifyRequest
	var exitCode bool
	c := &cobra.Command{
		Use:   "verify [-e ENVIRONMENT] [--service S...] [--unit U...]",
		Short: "Detect drift in the live infrastructure",
		Long: `Verify compares each desired Unit with the live infrastructure. It changes and
records nothing. The report goes to standard output, and progress to standard
error.

The exit code is 1 if a Unit has drifted or cannot be verified. With
--exit-code, drift exits with 3.`,
		Example: `  gitopsctr verify -e dev
  gitopsctr verify -e dev --unit network --unit app`,
		RunE: func(c *cobra.Command, _ []string) error {
			err := o.run(c, nil, func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
				if err := e.Services.ForVerify(ctx, &r, o.services); err != nil {
					return operation.Outcome{}, err
				}
				return e.Verify(ctx, r)
			})
			var drift *reconcile.DriftError
			if exitCode && errors.As(err, &drift) {
				o.printFailure(err)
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
