package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/engine"
)

func newPromote(o *globalOptions) *cobra.Command {
	var r engine.PromoteRequest
	var yes bool
	c := &cobra.Command{
		Use:   "promote --from-environment E --to-environment E (-f PATH... | --authored)",
		Short: "Promote a release from one environment to another",
		Long: `Promote builds the target environment's desired state from its documents. Their
fromPromotion references read the source environment's Units, which must all be
clean. Documents and configuration come from the specification revision, not the
working tree. A Promotion document records the commits used.

If the target has a pullRequest change gate, promote pushes a candidate branch
and, given a forge token, opens a pull request. Nothing is deployed before the
merge.

The published or proposed commit is printed on standard output.`,
		Example: `  gitopsctr promote --from-environment dev --to-environment staging --authored
  gitopsctr promote --from-environment staging --to-environment prod -f deployment/environments/prod/units --specification-revision v1.4.0 --dry-run`,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := require(c, "from-environment", "to-environment"); err != nil {
				return err
			}
			if len(r.Files) == 0 && !r.Authored {
				return &engine.UsageError{Message: c.CommandPath() + " needs --file or --authored"}
			}
			return o.run(c, o.consent(yes, nil), func(ctx context.Context, e *engine.Engine) (engine.Outcome, error) {
				outcome, err := e.Promote(ctx, r)
				if err == nil {
					err = o.printRevision(outcome.Publication.Revision)
				}
				if err == nil && outcome.Promotion != nil {
					err = stepfile.Step{Getenv: o.io.Getenv}.Summary(outcome.Promotion.Summary)
				}
				return outcome, err
			})
		},
	}
	f := c.Flags()
	f.StringVar(&r.From, "from-environment", "", "environment to promote from (required)")
	f.StringVar(&r.To, "to-environment", "", "environment to promote to (required)")
	f.StringArrayVarP(&r.Files, "file", "f", nil, "document or directory of documents of the target; repeatable")
	f.BoolVar(&r.Authored, "authored", false, "")
	f.StringVar(&r.Partition, "partition", "", "")
	f.StringVar(&r.SourceDesiredRevision, "source-desired-revision", "", "")
	f.StringVar(&r.SpecificationRevision, "specification-revision", "", "")
	f.StringVar(&r.CandidateRef, "candidate-ref", "", "")
	f.BoolVar(&r.RequireProvenSource, "require-proven-source", false, "")
	f.StringVar(&r.GateCovers, "gate-covers", "step", "")
	yesFlag(c, &yes)
	f.BoolVar(&r.AllowOlderSource, "allow-older-source", false, "")
	f.BoolVar(&r.LiftHold, "lift-hold", false, "")
	f.BoolVar(&r.AllowEmpty, "allow-empty", false, "")
	f.BoolVar(&r.AllowUnpushed, "allow-unpushed", false, "")
	f.BoolVar(&r.Dry, "dry-run", false, "")
	return c
}
