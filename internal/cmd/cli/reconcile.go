package cli

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
)

func newReconcile(o *globalOptions) *cobra.Command {
	var r engine.ReconcileRequest
	var reviews reviewOptions
	var yes, dryRun bool
	c := &cobra.Command{
		Use:   "reconcile --environment E --unit U",
		Short: "Deploy one Unit from the desired branch",
		Long: `Reconcile runs one Unit's driver, or its teardown if it is marked for deletion,
and publishes the result. On a terminal it asks for confirmation unless --yes or
--plan is given. Without a terminal it proceeds.`,
		Example: `  gitopsctr reconcile -e dev --unit app --yes
  gitopsctr reconcile -e dev --unit app --plan --report plans/app
  gitopsctr reconcile -e dev --unit images --plan --build
  gitopsctr reconcile -e dev --unit images --rebuild --yes`,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := require(c, "environment", "unit"); err != nil {
				return err
			}
			r.Plan = r.Plan || dryRun
			if o.planBuild && !r.Plan {
				return usageError(c, "--build requires --plan")
			}
			if !o.refresh && !r.Plan {
				return usageError(c, "--refresh=false needs --plan: an apply always refreshes")
			}
			if r.Rebuild && r.Plan {
				return usageError(c, "--rebuild builds and publishes, which --plan does not; leave one of them out")
			}
			if r.AcceptNewResult && (!r.Reapply || r.Plan) {
				return usageError(c, "--accept-new-result requires --reapply and cannot be combined with --plan")
			}
			return o.run(c, o.consent(yes, nil), func(ctx context.Context, e *engine.Engine) (engine.Outcome, error) {
				if err := reviews.enforce(e, r.Environment); err != nil {
					return engine.Outcome{}, err
				}
				return e.Reconcile(ctx, r)
			})
		},
	}
	targetFlags(c, &r.Target, false)
	f := c.Flags()
	f.StringVar(&r.Unit, "unit", "", "qualified name of the Unit (required)")
	f.StringVar(&r.DesiredRevision, "desired-revision", "", "")
	f.BoolVar(&r.Plan, "plan", false, "")
	f.BoolVar(&dryRun, "dry-run", false, "same as --plan")
	f.StringArrayVar(&r.Replace, "replace", nil, "replace the Terraform resource at this address (repeatable)")
	f.BoolVar(&o.refresh, "refresh", true, "")
	f.BoolVar(&o.planBuild, "build", false, "")
	f.BoolVar(&r.Reapply, "reapply", false, "")
	f.BoolVar(&r.AcceptNewResult, "accept-new-result", false, "")
	f.BoolVar(&r.Rebuild, "rebuild", false, "")
	yesFlag(c, &yes)
	f.StringVar(&r.ReportDir, "report", "", "directory for plan.txt and plan.tfplan, which may contain secrets")
	reviews.applyFlags(c)
	o.driverFlags(c)
	return c
}

func newVerify(o *globalOptions) *cobra.Command {
	var r engine.VerifyRequest
	var exitCode bool
	c := &cobra.Command{
		Use:   "verify --environment E [--unit U...]",
		Short: "Detect drift in the live infrastructure",
		Long: `Verify compares each desired Unit with the live infrastructure. It changes and
records nothing. The report goes to standard output, and progress to standard
error.

The exit code is 1 if a Unit has drifted or cannot be verified. With
--exit-code, drift exits with 3.`,
		Example: `  gitopsctr verify -e dev
  gitopsctr verify -e dev --unit network --unit app`,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := require(c, "environment"); err != nil {
				return err
			}
			r.Units = unitNames(r.Units)
			err := o.run(c, nil, func(ctx context.Context, e *engine.Engine) (engine.Outcome, error) { return e.Verify(ctx, r) })
			var drift *engine.DriftError
			if exitCode && errors.As(err, &drift) {
				failed(o.io, err)
				return &exitError{ExitDifferent}
			}
			return err
		},
	}
	targetFlags(c, &r.Target, false)
	c.Flags().StringArrayVar(&r.Units, "unit", nil, "only this Unit (repeatable; default: all)")
	c.Flags().BoolVar(&exitCode, "exit-code", false,
		fmt.Sprintf("exit with %d when a Unit drifted, and with 1 for failures only", ExitDifferent))
	o.driverFlags(c)
	return c
}
