package cli

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/base/outfile"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

func newPlan(o *globalOptions) *cobra.Command {
	var r plan.Request
	var markdown string
	var exitCode, worktree bool
	c := &cobra.Command{
		Use:   "plan [-e ENVIRONMENT] [-f PATH...] [--source-revision REV] [--service S...] [--unit U...]",
		Short: "Preview the changes that converge would make",
		Long: `Plan builds the desired state in memory and plans every changed Unit, producers
first. It writes no branch, takes no state lock and changes no infrastructure.
By default it reads the environment's documents at HEAD.

A consumer is planned with its producer's planned outputs. An output that is
known only after the apply stays unknown, which makes the plan approximate.
Where a tool needs a value, it gets the last recorded one, or else the
reference's dryFallback. The report names each such value.

--candidate previews the effect of merging a pull request into the desired
branch.

The plan goes to standard output, and progress to standard error.`,
		Example: `  gitopsctr plan
  gitopsctr plan -e dev --worktree
  gitopsctr plan -e dev --unit app --exit-code
  gitopsctr plan -e dev --source-revision v1.4.0 --markdown plan.md
  gitopsctr plan -e prod --candidate gitopsctr/candidates/prod/c14473b99fe3`,
		RunE: func(c *cobra.Command, _ []string) error {
			if len(r.Replace) > 0 && len(r.Units) != 1 {
				return syntaxError(c, "--replace needs exactly one --unit")
			}
			r.Default = r.SelectsNothing() && !worktree
			r.Authored = r.Candidate == "" && (r.Authored || len(r.Files) == 0)
			if target := o.io.Getenv("CI_MERGE_REQUEST_TARGET_BRANCH_NAME"); target != "" && r.Candidate == "" { // set by GitLab
				r.Base, r.MayBeBehind = target, true
			}
			different := false
			err := o.run(c, nil, func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
				if r.Candidate == "" && !worktree {
					r.SourceRevision = e.Checkout.DefaultRevision(ctx, r.ApplyRequest)
				}
				if err := e.Services.ForPlan(ctx, &r, o.services); err != nil {
					return operation.Outcome{}, err
				}
				start := e.Plan
				if worktree {
					start = e.PlanWorktree
				}
				outcome, err := start(ctx, r)
				if o.review.Out != "" {
					err = errors.Join(err, planreview.WriteFile(e.Directory, o.review.Out, e.Workspace, r.Environment, outcome.Record))
				}
				different = outcome.Run.Result != report.RunClean && outcome.Run.Result != report.RunUnchanged
				if markdown != "" {
					redacted, failure := e.Redact(outcome, err) // also adds the warnings of the log
					err = errors.Join(err, o.writeMarkdown(markdown, finishedRun(c, redacted.Run, failure)))
				}
				return outcome, err
			})
			if err != nil {
				return err
			}
			if exitCode && different {
				return &exitError{ExitDifferent}
			}
			return nil
		},
	}
	o.bind(c, params.Plan, params.PlanFields(&r))
	c.Flag("service").Usage = "only the Units of this service and their producers (repeatable)"
	c.Flag("stack").Usage = "only the Units of this Stack and their producers (repeatable)"
	f := c.Flags()
	f.StringVar(&markdown, "markdown", "", "write the plan to this file as Markdown")
	f.BoolVar(&exitCode, "exit-code", false, fmt.Sprintf("exit with %d when something would change, or a Unit waits", ExitDifferent))
	f.StringVar(&r.Candidate, "candidate", "",
		"plan this candidate branch or commit instead of the documents")
	f.BoolVar(&worktree, "worktree", false, "plan the working tree, including uncommitted and untracked files")
	c.MarkFlagsMutuallyExclusive("worktree", "source-revision")
	c.MarkFlagsMutuallyExclusive("worktree", "candidate")
	for _, name := range []string{"file", "authored", "source-revision", "partition"} {
		c.MarkFlagsMutuallyExclusive("candidate", name)
	}
	return c
}

// writeMarkdown writes the plan to a file, formatted as a pull request comment.
func (o *globalOptions) writeMarkdown(name string, run report.Run) error {
	name, err := o.absolute(name)
	if err != nil {
		return err
	}
	text := markdown.Comment(run, markdown.Options{})
	if err := outfile.Write(name, []byte(text), 0o600, o.io.Getenv("GITHUB_WORKSPACE")); err != nil {
		return fmt.Errorf("write the plan as Markdown: %w", err)
	}
	return nil
}
