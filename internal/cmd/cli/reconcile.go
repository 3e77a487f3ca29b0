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
	var yes bool
	c := &cobra.Command{
		Use:   "reconcile --environment E --unit U",
		Short: "Run one Unit's driver if its Receipt is not current, and publish the Receipt",
		Long: `Reconcile runs one Unit's driver, or its teardown if it is marked for deletion,
and publishes the result. On a terminal it asks for confirmation unless --yes or
--plan is given. Without a terminal it proceeds.`,
		Example: `  gitopsctr reconcile --environment dev --unit app --yes
  gitopsctr reconcile --environment dev --unit app --plan --report plans/app
  gitopsctr reconcile --environment dev --unit images --plan --build
  gitopsctr reconcile --environment dev --unit images --rebuild --yes`,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := require(c, "environment", "unit"); err != nil {
				return err
			}
			if o.planBuild && !r.Plan {
				return usageError(c, "--build belongs to --plan: without it the driver runs, builds and publishes")
			}
			if !o.refresh && !r.Plan {
				return usageError(c, "--refresh=false needs --plan: an apply always refreshes")
			}
			if r.Rebuild && r.Plan {
				return usageError(c, "--rebuild builds and publishes, which --plan does not; leave one of them out")
			}
			if r.AcceptNewResult && (!r.Reapply || r.Plan) {
				return usageError(c, "--accept-new-result belongs to --reapply without --plan: nothing else records another result of the same document")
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
	f.StringVar(&r.DesiredRevision, "desired-revision", "", "commit of the desired ref to work on (default: its head)")
	f.BoolVar(&r.Plan, "plan", false, "only plan: no side effects, nothing is published")
	f.StringArrayVar(&r.Replace, "replace", nil, "replace the Terraform resource at this address (repeatable)")
	f.BoolVar(&o.refresh, "refresh", true, "refresh the Terraform state while planning")
	f.BoolVar(&o.planBuild, "build", false, "with --plan: build the images that are not published yet, and publish nothing")
	f.BoolVar(&r.Reapply, "reapply", false, "run the driver even if the Receipt is current")
	f.BoolVar(&r.AcceptNewResult, "accept-new-result", false,
		"with --reapply: record the result even if it differs from the recorded one, such as an image built anew with another digest")
	f.BoolVar(&r.Rebuild, "rebuild", false, "build an image or a bundle anew although it is published, without caches and with the newest bases, and record the new digest")
	yesFlag(c, &yes)
	f.StringVar(&r.ReportDir, "report", "", "directory for plan.txt and plan.tfplan (they may hold values in clear)")
	reviews.applyFlags(c)
	o.driverFlags(c)
	return c
}

func newVerify(o *globalOptions) *cobra.Command {
	var r engine.VerifyRequest
	var exitCode bool
	c := &cobra.Command{
		Use:   "verify --environment E [--unit U...]",
		Short: "Compare the world with the desired Units; it fails when one drifted",
		Long: `Verify asks the driver of each Unit whether the world is as its desired document says. Nothing is changed and nothing recorded.
The report goes to standard output, progress to standard error. The exit code is 1 when a Unit drifted or could not be compared; with
--exit-code drift has a code of its own.`,
		Example: `  gitopsctr verify --environment dev
  gitopsctr verify --environment dev --unit network --unit app`,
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
