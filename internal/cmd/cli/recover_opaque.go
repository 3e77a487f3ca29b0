package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
)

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
