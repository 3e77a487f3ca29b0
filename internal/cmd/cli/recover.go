package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/unblock"
)

// reportedName is the annotation key for the operation in the JSON reports of a recover subcommand.
const reportedName = "reported-name"

// addRecovery adds the recover command and its subcommands. Those that the Python implementation has are also available under its
// top-level names.
func addRecovery(root *cobra.Command, o *globalOptions) {
	parent := newRecoverEnded(o)
	parent.Use = "recover"
	parent.Short = "Release or restore Units after a failure"
	parent.Long = `Without a subcommand, recover is the same as "recover ended-runs".`
	parent.Example = ""
	parent.AddCommand(newConfirmRecovery(o))
	root.AddCommand(parent)
	for name, build := range map[string]func(*globalOptions) *cobra.Command{
		"recover": newRecoverEnded, "recover-effect-lease": newRecoverEffectLease,
		"recover-opaque-unit": newRecoverOpaqueUnit, "resolve-opaque-unit": newResolveOpaqueUnit,
	} {
		c := build(o)
		c.Args = noArgs
		c.Long += fmt.Sprintf("\n\nAlso available as \"gitopsctr %s\".", name)
		annotate(c, reportedName, name)
		parent.AddCommand(c)
		if name != parent.Name() {
			alias := build(o)
			alias.Use = strings.Replace(alias.Use, alias.Name(), name, 1)
			alias.Hidden = true
			root.AddCommand(alias)
		}
	}
}

func newRecoverEnded(o *globalOptions) *cobra.Command {
	var r unblock.RecoverLeasesRequest
	c := &cobra.Command{
		Use:   "ended-runs [-e ENVIRONMENT] [--service S...] [--unit U...]",
		Short: "Release Units locked by runs that have ended",
		Long: `A killed run leaves its Units locked by effect leases. Recover releases a lease
if the forge reports that its workflow run has ended, or if its process on this
machine is gone. Converge also releases the leases of ended workflow runs, but
only after a grace period.

Leases of runs that may be active are kept, and the exit code is 0. If a run's
status is unknown, release its Units with --confirm-stopped and --unit or
--service. A run that the forge reports as active always keeps its leases.

For a Unit that needs state recovery, push the state and pass
--confirm-dealt-with.`,
		Example: `  gitopsctr recover ended-runs -e dev
  gitopsctr recover ended-runs -e dev --unit net --confirm-stopped`,
		RunE: func(c *cobra.Command, _ []string) error {
			return o.run(c, nil, func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
				if err := e.Services.ForRecovery(ctx, &r, o.services); err != nil {
					return operation.Outcome{}, err
				}
				return e.RecoverLeases(ctx, r)
			})
		},
	}
	o.bind(c, params.Recover, params.RecoverFields(&r))
	c.Flag("unit").Usage = "only this Unit (repeatable)"
	return c
}

func newRecoverEffectLease(o *globalOptions) *cobra.Command {
	var r unblock.RecoverRequest
	var stopped bool
	c := &cobra.Command{
		Use:   "effect-lease [-e ENVIRONMENT] --unit U --uid UID --token TOKEN --confirm-stopped",
		Short: "Remove the lease of a run that was killed",
		Long: `An effect lease stops two runs from changing a Unit at once. Leases do not
expire, so a killed run leaves its Unit locked. Make sure that the run and all
its processes have stopped, then remove the lease with this command.

Status prints the complete command if the run is known to have ended. "status
--verbose" prints it for every lease.`,
		Example: `  gitopsctr recover effect-lease -e dev --unit app --uid d1-48a879f6a746d722c286255c714e4a62 \
    --token lease-095844698a905fdd774738d8ca5efb88ee2841c2cd1fb97d17d554d1e230fadd --confirm-stopped`,
		RunE: func(c *cobra.Command, _ []string) error {
			requireEnvironment(c)
			if err := require(c, "unit", "uid", "token"); err != nil {
				return err
			}
			if !stopped {
				return &operation.UsageError{Message: fmt.Sprintf("%s needs --confirm-stopped: make sure that the run that holds the lease and all its processes have stopped", c.CommandPath())}
			}
			return o.runForRevision(c, func(ctx context.Context, e *engine.Engine) (string, error) { return e.RecoverEffectLease(ctx, r) })
		},
	}
	targetFlags(c, &r.Target)
	f := c.Flags()
	f.StringVar(&r.Unit, "unit", "", "qualified name of the Unit (required)")
	f.StringVar(&r.UID, "uid", "", "UID in the lease (required)")
	f.StringVar(&r.Token, "token", "", "token of the lease (required)")
	f.BoolVar(&stopped, "confirm-stopped", false, "confirm that the run and all its processes have stopped (required)")
	return c
}

func newConfirmRecovery(o *globalOptions) *cobra.Command {
	var r unblock.ConfirmRecoveryRequest
	var done bool
	c := &cobra.Command{
		Use:   "state [-e ENVIRONMENT] --unit U --confirm-dealt-with",
		Short: "Release a Unit after recovering its Terraform state",
		Long: `When Terraform cannot write to its backend, it saves the state as
errored.tfstate. gitopsctr keeps that file and blocks the Unit, because another
run would create the resources twice. Push the state with the command from the
failed run's report, then run this command.

With effect leases, the Unit is blocked on every machine. Without them, it is
blocked only on the machine that ran it, so run this command there.`,
		Example:     `  gitopsctr recover state -e dev --unit app --confirm-dealt-with`,
		Args:        noArgs,
		Annotations: map[string]string{reportedName: "confirm-recovery"},
		RunE: func(c *cobra.Command, _ []string) error {
			requireEnvironment(c)
			if err := require(c, "unit"); err != nil {
				return err
			}
			if !done {
				return &operation.UsageError{Message: fmt.Sprintf("%s needs --confirm-dealt-with: first push the rescued state with the command in the failed run's report", c.CommandPath())}
			}
			return o.runForRevision(c, func(ctx context.Context, e *engine.Engine) (string, error) { return e.ConfirmRecovery(ctx, r) })
		},
	}
	targetFlags(c, &r.Target)
	f := c.Flags()
	f.StringVar(&r.Unit, "unit", "", "qualified name of the Unit (required)")
	f.BoolVar(&done, "confirm-dealt-with", false, "confirm that the state was pushed or is not needed (required)")
	return c
}

func newRecoverOpaqueUnit(o *globalOptions) *cobra.Command {
	var r deletion.RecoverOpaqueRequest
	c := &cobra.Command{
		Use:   "opaque-unit [-e ENVIRONMENT] --unit U --uid UID --source-revision REV",
		Short: "Restore a Unit that an earlier version could not read",
		Long: `A desired Unit that could not be decoded is stored as an opaque cleanup root.
This command restores the Unit if this version can decode it. The restored Unit
is marked for deletion if it was marked before, is missing from the source, or
has a different kind there.`,
		Example: `  gitopsctr recover opaque-unit -e dev --unit old --uid d1-48a879f6a746d722c286255c714e4a62 --source-revision HEAD`,
		RunE: func(c *cobra.Command, _ []string) error {
			requireEnvironment(c)
			if err := require(c, "unit", "uid", "source-revision"); err != nil {
				return err
			}
			return o.publish(c, nil, func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
				return e.RecoverOpaqueUnit(ctx, r)
			})
		},
	}
	addFlags(c, params.TargetFields(&r.Target))
	f := c.Flags()
	f.StringVar(&r.Unit, "unit", "", "name of the Unit (required)")
	f.StringVar(&r.UID, "uid", "", "UID of the Unit (required)")
	f.StringVar(&r.SourceRevision, "source-revision", "", "commit of the source to compare with (required)")
	return c
}

func newResolveOpaqueUnit(o *globalOptions) *cobra.Command {
	var r deletion.ResolveOpaqueRequest
	var cleaned bool
	c := &cobra.Command{
		Use:   "finalize-unit [-e ENVIRONMENT] --unit U --uid UID --deletion-generation N --reason TEXT --confirm-external-cleanup",
		Short: "Finalize an unreadable Unit after manual cleanup",
		Long: `An opaque cleanup root that cannot be decoded cannot be torn down automatically.
Mark it for deletion, remove its resources manually, then run this command. It
leaves a tombstone and records the reason in the commit.`,
		Example: `  gitopsctr recover finalize-unit -e dev --unit old --uid d1-48a879f6a746d722c286255c714e4a62 --deletion-generation 1 \
    --reason "bucket removed by hand" --confirm-external-cleanup`,
		RunE: func(c *cobra.Command, _ []string) error {
			requireEnvironment(c)
			if err := require(c, "unit", "uid", "deletion-generation", "reason"); err != nil {
				return err
			}
			if !cleaned {
				return &operation.UsageError{Message: fmt.Sprintf("%s needs --confirm-external-cleanup: remove the Unit's resources first", c.CommandPath())}
			}
			return o.publish(c, nil, func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
				return e.ResolveOpaqueUnit(ctx, r)
			})
		},
	}
	addFlags(c, params.TargetFields(&r.Target))
	f := c.Flags()
	f.StringVar(&r.Unit, "unit", "", "name of the Unit (required)")
	f.StringVar(&r.UID, "uid", "", "UID of the Unit (required)")
	f.Int64Var(&r.Generation, "deletion-generation", 0, "generation of its deletion mark (required)")
	f.StringVar(&r.Reason, "reason", "", "reason to record in the commit message (required)")
	f.BoolVar(&cleaned, "confirm-external-cleanup", false, "confirm that the Unit's resources were removed (required)")
	return c
}
