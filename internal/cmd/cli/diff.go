package cli

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
)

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
			requireEnvironment(c)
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
	if o.colour(o.io.Out) {
		text = console.PaintDiff(text)
	}
	_, err := io.WriteString(o.io.Out, text)
	return err
}
