package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
)

func newConverge(o *globalOptions) *cobra.Command {
	var r engine.ConvergeRequest
	var reviews reviewOptions
	var yes, dependencies bool
	c := &cobra.Command{
		Use:   "converge [-e ENVIRONMENT] [-f PATH... | --authored=false] [--unit U... | --partition P]",
		Short: "Run what is not clean, producers first, until nothing is left to do",
		Long: `Converge brings an environment to what its documents say. It builds the desired state from them, as HEAD has them, and publishes it;
then it runs every Unit whose desired document differs from its last Receipt, independent ones in parallel, producers before
consumers. Each Receipt is published as soon as its Unit is done, and lets the Units go on that wait for it. A Unit that
waits in the end is not a failure: the exit code is 0 and the report says what it waits for.

-f names other documents than the environment's own. With --authored=false none are applied, and the environment is brought to what
its desired ref says already.

Before a ref moves, converge lists what it will publish, destroy and apply, and which Units may follow, and asks once for all
of it. Without --yes and without a terminal to ask on, the answer is no. What could not be foreseen, for example the work of
another run, is listed and asked for when it comes up.`,
		Example: `  gitopsctr converge
  gitopsctr converge -e dev --unit app --yes
  gitopsctr converge -e prod --authored=false --yes`,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := require(c, "environment"); err != nil {
				return err
			}
			if err := documentsGiven(c, r.ApplyRequest, false); err != nil {
				return err
			}
			own := !c.Flags().Changed("authored") && len(r.Files) == 0 && r.Partition == ""
			if r.SourceRevision != "" && !own && !r.Authored && len(r.Files) == 0 {
				return usageError(c, "--source-revision says where documents are read from: give --authored or --file as well")
			}
			r.WithoutDependencies = !dependencies
			r.Units = unitNames(r.Units)
			return o.run(c, o.consent(yes, errNobody), func(ctx context.Context, e *engine.Engine) (engine.Outcome, error) {
				if err := reviews.enforce(e, r.Environment); err != nil {
					return engine.Outcome{}, err
				}
				if own {
					r.Authored = e.Checkout.HasDocuments(r.Environment)
				}
				if r.Authored || len(r.Files) > 0 {
					r.SourceRevision = e.Checkout.DefaultRevision(ctx, r.ApplyRequest)
				}
				return e.Converge(ctx, r)
			})
		},
	}
	targetFlags(c, &r.Target, true)
	inputFlags(c, &r.ApplyRequest)
	f := c.Flags()
	f.StringArrayVar(&r.Units, "unit", nil, "only this Unit and its producers (repeatable)")
	f.BoolVar(&dependencies, "with-dependencies", true,
		"run the producers of the --unit or --partition Units too, as far as they are not clean")
	f.IntVar(&r.MaxSteps, "max-steps", 0, "stop with an error after this many driver runs (default: no limit)")
	f.BoolVar(&r.RepairDrift, "repair-drift", false, "")
	f.BoolVar(&r.FailOnRepeat, "fail-on-repeat", false, "stop with an error when a Unit that already ran is to run again")
	f.StringVar((*string)(&r.EqualInputs), "equal-inputs", "run", "")
	f.StringVar(&r.GateCovers, "gate-covers", "step", "")
	yesFlag(c, &yes)
	c.MarkFlagsMutuallyExclusive("unit", "partition")
	reviews.applyFlags(c)
	o.driverFlags(c)
	return c
}

// inputFlags adds the flags that select the documents of an apply.
func inputFlags(c *cobra.Command, r *engine.ApplyRequest) {
	f := c.Flags()
	f.StringArrayVarP(&r.Files, "file", "f", nil, "document, or directory of documents, to apply; - is standard input (repeatable)")
	f.BoolVar(&r.Authored, "authored", false,
		"apply the environment's own units and stacks directories, with the templates of those Stacks")
	f.StringVar(&r.SourceRevision, "source-revision", "",
		"read documents and sources from this commit (default: HEAD; for files that it does not have so, the worktree)")
	f.StringVar(&r.Partition, "partition", "", "own the documents as this partition")
	f.BoolVar(&r.AllowOlderSource, "allow-older-source", false, "apply the source revision although a newer one is applied")
	f.BoolVar(&r.LiftHold, "lift-hold", false, "apply although a rollback holds what changes, and lift that hold")
	f.BoolVar(&r.AllowEmpty, "allow-empty", false, "delete all Units of the partition when there are no documents")
	f.BoolVar(&r.AllowUnpushed, "allow-unpushed", false,
		"publish although the remote does not have the commit, or no commit has the documents")
}
