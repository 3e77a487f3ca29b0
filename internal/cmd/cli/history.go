package cli

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func newHistory(o *globalOptions) *cobra.Command {
	var t environment.Target
	var limit int
	var complete bool
	var selection rollback.Selection
	c := &cobra.Command{
		Use:   "history [UNIT] [-e ENVIRONMENT]",
		Short: "List the changes to an environment's desired state",
		Long: `History lists the commits of the desired branch, newest first. Name a Unit to
list only the commits that changed it. BY is the author of the source commit, if
the clone has that commit.

Inspect a revision with "get --desired-revision" or compare it with "diff
--from-revision". --complete lists the revisions that you can roll back to; with
--unit or --stack, those of one service.`,
		Example: `  gitopsctr history
  gitopsctr history app -e prod
  gitopsctr history --complete -e prod
  gitopsctr history --complete -e prod --unit app
  gitopsctr history -o json`,
		Args:              oneName,
		ValidArgsFunction: o.completeName("units"),
		RunE: func(c *cobra.Command, args []string) error {
			if err := require(c, "environment"); err != nil {
				return err
			}
			if limit < 1 {
				return usageError(c, fmt.Sprintf("--limit must be 1 or more, not %d", limit))
			}
			unit := strings.Join(args, "")
			if !complete && len(selection.Units)+len(selection.Stacks) > 0 {
				return usageError(c, "--unit and --stack select rollback targets; add --complete, or name one Unit as the argument")
			}
			selection.Units = append(selection.Units, args...)
			return o.withEngine(c, func(ctx context.Context, e *engine.Engine) error {
				list := func() ([]inspect.Event, error) { return e.Inspect.History(ctx, t, unit, limit) }
				if complete {
					list = func() ([]inspect.Event, error) {
						return e.RollbackTargets(ctx, rollback.Request{Target: t, Selection: selection}, limit)
					}
				}
				events, err := list()
				if err != nil {
					return err
				}
				if o.structured() {
					return o.printValue(append([]inspect.Event{}, events...), e.Masker.String)
				}
				_, err = io.WriteString(o.io.Out, e.Masker.String(inspect.HistoryTable(events, time.Now())))
				return err
			})
		},
	}
	targetFlags(c, &t)
	c.Flags().IntVar(&limit, "limit", 20, "maximum number of changes to list")
	c.Flags().BoolVar(&complete, "complete", false,
		"list only rollback targets: earlier, fully deployed revisions")
	c.Flags().StringSliceVar(&selection.Units, "unit", nil, "with --complete, Unit or Stack to list the targets of (repeatable)")
	c.Flags().StringSliceVar(&selection.Stacks, "stack", nil, "with --complete, Stack to list the targets of (repeatable)")
	o.offlineFlag(c)
	return c
}
