package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func newHistory(o *globalOptions) *cobra.Command {
	var h historyOptions
	c := &cobra.Command{
		Use:   "history [UNIT] [-e ENVIRONMENT]",
		Short: "List the releases of an environment or a service",
		Long: `History lists the releases of an environment, newest first, and says whether
each is live, deployed, incomplete, rolled back or reverted. --service selects
one service, and --unit or the argument one Unit. --complete lists only the
revisions that you can roll back to.

Inspect a revision with "get --desired-revision" or compare it with "diff
--from-revision".

In a pipe, in CI and with --verbose or --output, it lists commits of the desired
branch instead. Only --service and --stack without --complete list releases
there too.`,
		Example: `  gitopsctr history -e prod
  gitopsctr history -e prod --service shop
  gitopsctr history app -e prod
  gitopsctr history --complete -e prod
  gitopsctr history --complete -e prod --unit app
  gitopsctr history -o json`,
		Args:              oneName,
		ValidArgsFunction: o.completeName("units"),
		RunE: func(c *cobra.Command, args []string) error {
			requireEnvironment(c)
			if h.limit < 1 {
				return usageError(c, fmt.Sprintf("--limit must be 1 or more, not %d", h.limit))
			}
			h.Units = append(h.Units, args...)
			if !h.complete && len(h.Units) > 1 {
				return usageError(c, "only rollback targets are listed for several Units; add --complete, or name one Unit")
			}
			return o.withEngine(c, func(ctx context.Context, e *engine.Engine) error { return o.printHistory(ctx, e, h) })
		},
	}
	targetFlags(c, &h.Target)
	c.Flags().IntVar(&h.limit, "limit", 20, "maximum number of rows")
	c.Flags().BoolVar(&h.complete, "complete", false,
		"list only rollback targets: earlier, fully deployed revisions")
	c.Flags().StringSliceVar(&h.Units, "unit", nil, "only this Unit or Stack (repeatable with --complete)")
	c.Flags().StringSliceVar(&o.services, "service", nil, "only this service (repeatable)")
	c.Flags().StringSliceVar(&h.Stacks, "stack", nil, "only this Stack (repeatable)")
	o.offlineFlag(c)
	return c
}

// historyOptions are the flags and the argument of history.
type historyOptions struct {
	rollback.Request
	limit    int
	complete bool
}

// printHistory prints releases for people, and commits for the scripts that read its columns.
func (o *globalOptions) printHistory(ctx context.Context, e *engine.Engine, h historyOptions) (err error) {
	screen := o.statusScreen()
	forPeople := screen.Brief && !o.structured()
	ofServices := len(h.Stacks)+len(o.services) > 0 && !h.complete
	ofOne := len(h.Units)+len(h.Stacks)+len(o.services) == 1
	selectServices := e.Services.ForHistory
	if h.complete {
		selectServices = e.Services.ForRollback
	}
	if err := selectServices(ctx, &h.Request, o.services); err != nil {
		return err
	}
	listsReleases := forPeople || ofServices
	e.Inspect.OmitNames = !listsReleases
	var events []releasenotes.Event
	switch {
	case h.complete:
		events, err = e.RollbackTargets(ctx, h.Request, h.limit)
	case listsReleases:
		events, err = e.Releases(ctx, h.Request, h.limit)
	default:
		events, err = e.Inspect.History(ctx, h.Target, cmp.Or(h.Units...), h.limit)
	}
	if err != nil {
		return err
	}
	if o.structured() {
		return o.printValue(append([]releasenotes.Event{}, events...), e.Masker.String)
	}
	screen.Now = time.Now()
	var table string
	switch {
	case forPeople && !h.complete:
		rows := releasenotes.ServiceRows(events, h.limit)
		differs := func(row report.ReleaseRow) bool { return !slices.Equal(row.Services, rows[0].Services) }
		table = screen.Releases(rows, !ofOne || slices.ContainsFunc(rows, differs))
	case listsReleases:
		table = screen.Releases(releasenotes.ReleaseRows(events), !ofOne)
	default:
		table = releasenotes.HistoryTable(events, screen.Now)
	}
	_, err = io.WriteString(o.io.Out, e.Masker.String(table))
	return err
}
