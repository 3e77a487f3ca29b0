package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func newDescribe(o *globalOptions) *cobra.Command {
	c := &cobra.Command{
		Use:   "describe",
		Short: "Show the details of one resource",
		Args:  noArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return usageError(c, "specify a resource: gitopsctr describe unit NAME")
		},
	}
	c.AddCommand(newDescribeUnit(o))
	return c
}

func newDescribeUnit(o *globalOptions) *cobra.Command {
	var t environment.Target
	c := &cobra.Command{
		Use:   "unit NAME [-e ENVIRONMENT]",
		Short: "Show a Unit's state, dependencies, history and Receipt",
		Example: `  gitopsctr describe unit app
  gitopsctr describe unit shop/web -e prod`,
		Args:              oneName,
		ValidArgsFunction: o.completeName("units"),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return usageError(c, c.CommandPath()+" needs the name of a Unit")
			}
			if err := require(c, "environment"); err != nil {
				return err
			}
			return o.withEngine(c, func(ctx context.Context, e *engine.Engine) error {
				d, err := e.Inspect.Describe(ctx, t, args[0])
				if err != nil {
					return err
				}
				switch o.output {
				case "json":
					_, err = sanitize.JSON(o.io.Out).Write([]byte(e.Masker.String(string(document.InspectionJSON(d.Node())))))
				case "yaml":
					_, err = io.WriteString(o.io.Out, e.Masker.String(string(document.InspectionYAML(d.Node()))))
				default:
					_, err = io.WriteString(o.io.Out, e.Masker.String(d.Text(time.Now())))
				}
				return err
			})
		},
	}
	targetFlags(c, &t)
	o.offlineFlag(c)
	return c
}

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

// printValue prints a redacted value as JSON or YAML.
func (o *globalOptions) printValue(value any, redact func(string) string) error {
	data, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return fmt.Errorf("write the output: %w", err)
	}
	data = []byte(redact(string(data)))
	if o.output == "yaml" {
		if data, err = yaml.JSONToYAML(data); err != nil {
			return fmt.Errorf("write the output: %w", err)
		}
		_, err = o.io.Out.Write(data)
		return err
	}
	_, err = sanitize.JSON(o.io.Out).Write(append(data, '\n'))
	return err
}

func newDiff(o *globalOptions) *cobra.Command {
	var r inspect.CompareRequest
	var exitCode bool
	c := &cobra.Command{
		Use:   "diff [UNIT...] [-e ENVIRONMENT]",
		Short: "Compare desired Units across revisions or environments",
		Long: `Diff compares each Unit on the desired branch with its last deployed version, an
earlier revision, or another environment. It prints nothing if they are equal.
To preview changes to your source files, use plan.

A comparison of two environments omits UIDs, owners and resolved inputs, which
always differ.`,
		Example: `  gitopsctr diff
  gitopsctr diff app --from-revision 1f2e3d4c5b6a
  gitopsctr diff -e prod --with-environment staging`,
		Args: cobra.ArbitraryArgs,
		ValidArgsFunction: func(c *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
			return o.completeNames(c, "units"), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(c *cobra.Command, args []string) error {
			if err := require(c, "environment"); err != nil {
				return err
			}
			if len(args) > 0 {
				r.Units = args
			}
			if r.To != "" && r.From == "" {
				return usageError(c, "--to-revision needs --from-revision")
			}
			different := false
			err := o.withEngine(c, func(ctx context.Context, e *engine.Engine) error {
				differences, err := e.Inspect.Compare(ctx, r)
				if err != nil {
					return err
				}
				different = len(differences) > 0
				if o.structured() {
					return o.printValue(append([]inspect.Difference{}, differences...), e.Masker.String)
				}
				var text strings.Builder
				for _, d := range differences {
					text.WriteString(d.Diff)
				}
				return o.printDiff(e.Masker.String(text.String()))
			})
			if ignoreClosedPipe(err) == nil && exitCode && different {
				return &exitError{ExitDifferent}
			}
			return err
		},
	}
	targetFlags(c, &r.Target)
	f := c.Flags()
	f.StringVar(&r.From, "from-revision", "", "desired commit to compare from")
	f.StringVar(&r.To, "to-revision", "", "desired commit to compare to (default: the branch head)")
	f.StringVar(&r.With, "with-environment", "", "environment to compare from")
	f.BoolVar(&exitCode, "exit-code", false, fmt.Sprintf("exit with %d when there is a difference", ExitDifferent))
	c.MarkFlagsMutuallyExclusive("with-environment", "from-revision")
	o.offlineFlag(c)
	return c
}

// printDiff prints a unified diff, in colour if that is enabled.
func (o *globalOptions) printDiff(text string) error {
	isTerminal, isRegular := streamKind(o.io.Out)
	if console.Colour(o.io.Getenv, isTerminal, isRegular) {
		text = console.PaintDiff(text)
	}
	_, err := io.WriteString(o.io.Out, text)
	return err
}
