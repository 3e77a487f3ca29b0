package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/changegate"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
)

func newCheckCandidate(o *globalOptions) *cobra.Command {
	var check changegate.CandidateCheck
	var event string
	c := &cobra.Command{
		Use:   "check-candidate [--head REV --base REV]",
		Short: "Check that a pull request merges one unmodified candidate",
		Long: `Use check-candidate as a required check on the desired branches. It replays the
apply, promote, rollback or delete that proposed the candidate and compares the
content. It does not trust branch names or commit messages. In a merge queue,
the commit may be a merge, a squash or a rebase.

The check fails if the candidate is outdated, was modified, or cannot be
reproduced from the documents and Receipts on the remote. Propose the change
again in that case.

Revisions come from the flags or from the job's pull_request or merge_group
event. Check out the candidate itself, not the forge's merge commit.
Configuration is read from the remote's default branch.`,
		Example: `  gitopsctr check-candidate
  gitopsctr check-candidate --head "$HEAD_SHA" --base "$BASE_SHA"`,
		RunE: func(c *cobra.Command, _ []string) error {
			switch {
			case (check.Head == "") != (check.Base == ""):
				return syntaxError(c, "--head and --base must be used together")
			case check.Head != "" && event != "":
				return syntaxError(c, "--event cannot be combined with --head and --base")
			}
			if check.Head == "" {
				if event == "" {
					event = o.io.Getenv("GITHUB_EVENT_PATH")
				}
				if event == "" {
					return &operation.UsageError{Message: c.CommandPath() + " needs --head and --base, or the event of a job in $GITHUB_EVENT_PATH"}
				}
				var err error
				if check, err = readCandidateEvent(event); err != nil {
					return err
				}
			}
			return o.run(c, nil, func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
				return operation.Outcome{}, e.CheckCandidate(ctx, check)
			})
		},
	}
	f := c.Flags()
	f.StringVar(&check.Head, "head", "", "commit of the candidate (default: from the event)")
	f.StringVar(&check.Base, "base", "", "head of the desired branch (default: from the event)")
	f.StringVar(&event, "event", "", "file of the job's event (default: $GITHUB_EVENT_PATH)")
	return c
}

// readCandidateEvent takes the revisions and branches out of a pull_request or merge_group event.
func readCandidateEvent(file string) (changegate.CandidateCheck, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return changegate.CandidateCheck{}, fmt.Errorf("read the job's event: %w", err)
	}
	type side struct{ Sha, Ref string }
	var payload struct {
		PullRequest *struct {
			Head, Base side
			Stack      struct{ Base side }
		} `json:"pull_request"`
		MergeGroup *struct {
			HeadSHA string `json:"head_sha"`
			BaseSHA string `json:"base_sha"`
			BaseRef string `json:"base_ref"`
		} `json:"merge_group"`
	}
	if err := json.Unmarshal(data, &payload); err != nil {
		return changegate.CandidateCheck{}, fmt.Errorf("read the job's event %s: %w", file, err)
	}
	switch {
	case payload.PullRequest != nil:
		p := payload.PullRequest
		base := cmp.Or(p.Stack.Base, p.Base) // a pull request in one of GitHub's stacks is merged into the base of that stack
		return changegate.CandidateCheck{Head: p.Head.Sha, Base: base.Sha, HeadRef: p.Head.Ref, BaseRef: base.Ref}, nil
	case payload.MergeGroup != nil:
		return changegate.CandidateCheck{Head: payload.MergeGroup.HeadSHA, Base: payload.MergeGroup.BaseSHA,
			BaseRef: strings.TrimPrefix(payload.MergeGroup.BaseRef, "refs/heads/")}, nil
	}
	return changegate.CandidateCheck{}, &operation.UsageError{Message: fmt.Sprintf("the event in %s is neither pull_request nor merge_group; give --head and --base", file)}
}
