package cli

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
)

func newRollback(o *globalOptions) *cobra.Command {
	var r rollback.Request
	var yes, converge bool
	c := &cobra.Command{
		Use:   "rollback [-e ENVIRONMENT] --to REV --reason TEXT",
		Short: "Restore an earlier desired state",
		Long: `Rollback publishes an earlier, fully deployed desired revision as a new commit.
--to takes a tag or source commit that the environment ran, a desired commit, or
previous: the last deployed state that differs and was not rolled back. Without
--to, it lists the possible revisions and changes nothing.

--service and --unit restore only the selected Units and their consumers.
That stops at Stacks and declared services.
Only the named Units and their producers must have been deployed at that
revision. Units that have left a Stack since then return.

Your source files do not change. A hold stops later runs from changing the
restored Units until you run lift-hold. Documents that you revert to match are
still applied.

--converge also deploys the rollback, as the Action's rollback operation does.
In a terminal, it shows the plans of the Units before it asks for confirmation.
Without the flag no driver runs: run converge next.
Behind a change gate, the rollback takes effect when its pull request is merged.

The published or proposed commit is printed on standard output. With --converge,
it is the commit that completes the rollback. --dry-run prints the rollback
record as JSON instead. --plan publishes nothing either, and prints the resource
changes.`,
		Example: `  gitopsctr rollback -e prod --to previous --reason "checkout fails" --converge
  gitopsctr rollback -e prod --to 4f2a91c --reason "bad image" --unit web --dry-run
  gitopsctr rollback -e prod --to 4f2a91c --reason "slow since then" --service shop`,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := o.checkApprovals(c, converge); err != nil {
				return err
			}
			attempt, _ := strconv.Atoi(o.io.Getenv("GITHUB_RUN_ATTEMPT")) // 0 outside a workflow
			retries, _ := strconv.Atoi(o.io.Getenv("CI_JOB_RETRY_COUNT")) // 0 outside GitLab, and on its older servers
			r.Repeated = attempt > 1 || retries > 0
			var unattended error
			if converge {
				unattended = errNoTerminal
			}
			return o.publish(c, o.prompt(yes, unattended), func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
				if err := e.Services.ForRollback(ctx, &r, o.services); err != nil {
					return operation.Outcome{}, err
				}
				start := e.Rollback
				if converge {
					start = e.RollbackAndConverge
				}
				outcome, err := start(ctx, r)
				if err != nil {
					return outcome, o.withNamedTargets(err)
				}
				if r.Dry && !r.Plan && !o.structured() {
					_, err = o.io.Out.Write(outcome.Provenance)
				}
				return outcome, err
			})
		},
	}
	o.bind(c, params.Rollback, params.RollbackFields(&r))
	c.Flag("unit").Usage = "Unit or Stack to roll back with its consumers (repeatable; default: all)"
	c.Flag("service").Usage = "service to roll back as a whole (repeatable)"
	c.Flag("stack").Usage = "Stack to roll back as a whole (repeatable)"
	convergeFlag(c, &converge, "deploy the rollback too")
	yesFlag(c, &yes)
	return c
}

// withNamedTargets gives the error of a rollback without a revision the table that history prints in a terminal.
func (o *globalOptions) withNamedTargets(err error) error {
	screen := o.statusScreen()
	missing, ok := errors.AsType[*operation.NoTargetError](err)
	if !ok || len(missing.Targets) == 0 || !screen.Brief || o.structured() {
		return err
	}
	screen.Now = time.Now()
	named := *missing
	named.Table = screen.Releases(releasenotes.ReleaseRows(missing.Targets), true)
	return &named
}
