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
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func newDescribe(o *globalOptions) *cobra.Command {
	c := &cobra.Command{
		Use:   "describe",
		Short: "Tell all that is known of one resource",
		Args:  noArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return mistake(c, "say what to describe: gitopsctr describe unit NAME")
		},
	}
	c.AddCommand(newDescribeUnit(o))
	return c
}

func newDescribeUnit(o *globalOptions) *cobra.Command {
	var t engine.Target
	c := &cobra.Command{
		Use:   "unit NAME [-e ENVIRONMENT]",
		Short: "Tell a Unit's state, what it reads and who reads it, its last changes, its document and its Receipt",
		Example: `  gitopsctr describe unit app
  gitopsctr describe unit shop/web -e prod`,
		Args:              oneName,
		ValidArgsFunction: o.completeName("units"),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return mistake(c, c.CommandPath()+" needs the name of a Unit")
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
					_, err = report.InertJSON(o.io.Out).Write([]byte(e.Masker.String(string(document.InspectionJSON(d.Node())))))
				case "yaml":
					_, err = io.WriteString(o.io.Out, e.Masker.String(string(document.InspectionYAML(d.Node()))))
				default:
					_, err = io.WriteString(o.io.Out, e.Masker.String(d.Text(time.Now())))
				}
				return err
			})
		},
	}
	targetFlags(c, &t, false)
	o.offlineFlag(c)
	return c
}

func newHistory(o *globalOptions) *cobra.Command {
	var t engine.Target
	var limit int
	var complete bool
	c := &cobra.Command{
		Use:   "history [UNIT] [-e ENVIRONMENT]",
		Short: "Tell who changed an environment's desired state, when, and which Units",
		Long: `History lists the commits of an environment's desired branch, newest first. With a Unit only those that changed its document are told. BY
is the author of the source commit that a state was made from, where the clone has it.

Each of these states can be looked at with get --desired-revision and compared with diff --from-revision. Rollback returns to
one in which all Units worked: --complete tells these alone, one for each promotion or change.`,
		Example: `  gitopsctr history
  gitopsctr history app -e prod
  gitopsctr history --complete -e prod
  gitopsctr history --output json`,
		Args:              oneName,
		ValidArgsFunction: o.completeName("units"),
		RunE: func(c *cobra.Command, args []string) error {
			if err := require(c, "environment"); err != nil {
				return err
			}
			if limit < 1 {
				return mistake(c, fmt.Sprintf("--limit must be 1 or more, not %d", limit))
			}
			unit := strings.Join(args, "")
			if complete && unit != "" {
				return mistake(c, "--complete is about the whole environment; leave the Unit out")
			}
			return o.withEngine(c, func(ctx context.Context, e *engine.Engine) error {
				tell := func() ([]inspect.Event, error) { return e.Inspect.History(ctx, t, unit, limit) }
				if complete {
					tell = func() ([]inspect.Event, error) { return e.RollbackTargets(ctx, t, limit) }
				}
				events, err := tell()
				if err != nil {
					return err
				}
				if o.forPrograms() {
					return o.printValue(append([]inspect.Event{}, events...), e.Masker.String)
				}
				_, err = io.WriteString(o.io.Out, e.Masker.String(inspect.HistoryTable(events, time.Now())))
				return err
			})
		},
	}
	targetFlags(c, &t, false)
	c.Flags().IntVar(&limit, "limit", 20, "how many changes to tell at most")
	c.Flags().BoolVar(&complete, "complete", false,
		"only earlier states in which all Units worked, one for each change: those that a rollback can return to")
	o.offlineFlag(c)
	return c
}

// printValue prints a value as JSON or YAML, as --output says, without what hide hides.
func (o *globalOptions) printValue(value any, hide func(string) string) error {
	data, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return fmt.Errorf("write the answer: %w", err)
	}
	data = []byte(hide(string(data)))
	if o.output == "yaml" {
		if data, err = yaml.JSONToYAML(data); err != nil {
			return fmt.Errorf("write the answer: %w", err)
		}
		_, err = o.io.Out.Write(data)
		return err
	}
	_, err = report.InertJSON(o.io.Out).Write(append(data, '\n'))
	return err
}

func newDiff(o *globalOptions) *cobra.Command {
	var r inspect.CompareRequest
	var exitCode bool
	c := &cobra.Command{
		Use:   "diff [UNIT...] [-e ENVIRONMENT]",
		Short: "Compare desired Units with what was applied last, with an earlier state, or with another environment",
		Long: `Diff compares desired documents as they are on the desired branch. Without flags the old side is each Unit as it was when its driver ran
last: what a converge without documents would bring about. What the documents in the working tree would change is told by plan.

Of two environments, what they never have in common is left out: UIDs, owners and resolved inputs. Nothing is printed when there
is no difference.`,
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
				return mistake(c, "--to-revision needs --from-revision")
			}
			different := false
			err := o.withEngine(c, func(ctx context.Context, e *engine.Engine) error {
				differences, err := e.Inspect.Compare(ctx, r)
				if err != nil {
					return err
				}
				different = len(differences) > 0
				if o.forPrograms() {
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
	targetFlags(c, &r.Target, false)
	f := c.Flags()
	f.StringVar(&r.From, "from-revision", "", "commit of the desired branch that is the old side")
	f.StringVar(&r.To, "to-revision", "", "commit of the desired branch that is the new side (default: its head)")
	f.StringVar(&r.With, "with-environment", "", "environment that is the old side")
	f.BoolVar(&exitCode, "exit-code", false, fmt.Sprintf("exit with %d when there is a difference", ExitDifferent))
	c.MarkFlagsMutuallyExclusive("with-environment", "from-revision")
	o.offlineFlag(c)
	return c
}

// printDiff prints a unified diff, in colours where there are some.
func (o *globalOptions) printDiff(text string) error {
	isTerminal, isRegular := streamKind(o.io.Out)
	if report.Colour(o.io.Getenv, isTerminal, isRegular) {
		text = report.PaintDiff(text)
	}
	_, err := io.WriteString(o.io.Out, text)
	return err
}
