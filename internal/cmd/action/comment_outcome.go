package action

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// maxDelivered limits the search for pull requests that one run delivered, in commits per branch.
const maxDelivered = 30

// RecentCommits are first-parent histories, newest first. Desired is set only behind a change gate.
type RecentCommits struct{ Source, Desired []string }

// listCommits sets r.Commits. A failure only makes a warning, because the deployment is done.
func (r *Result) listCommits(ctx context.Context, e *engine.Engine) {
	list := func(revision string) []string {
		if revision == "" || !hasOutcome(r.Run) || r.Run.Result == report.RunStale || ctx.Err() != nil {
			return nil
		}
		commits, err := e.Checkout.FirstParents(ctx, revision, maxDelivered)
		if err != nil {
			r.Run.Problems = append(r.Run.Problems, report.Problem{Severity: report.Warning,
				Message: "cannot find all pull requests of this deployment: " + err.Error()})
		}
		return commits
	}
	if r.Commits.Source = list(r.Run.SourceRevision); r.Gated {
		r.Commits.Desired = list(r.Run.DesiredBefore)
	}
}

func commentsOnOutcome(p Process, req Request, event Event) bool {
	return req.Operation == params.Converge && event.Repository != "" && req.CommentMode != commentOff && p.Forge != nil &&
		req.Token != "" && (!event.isPullRequest() || event.Proposal.Merged)
}

// hasOutcome reports whether a converge changed something or left work undone.
func hasOutcome(run report.Run) bool {
	return moved(run) || run.Result != report.RunClean && run.Result != report.RunUnchanged
}

// commentOutcome adds the outcome of a converge to the pull requests that it delivered, and returns the first comment's URL.
// A token without the permission is not an error: deployments do not need it.
func (s *step) commentOutcome(ctx context.Context, p Process, req Request, done Result, event Event) string {
	if !commentsOnOutcome(p, req, event) || ctx.Err() != nil || !hasOutcome(done.Run) {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, forgeTimeout)
	defer cancel()
	f, err := p.Forge(event.APIURL, event.Repository, req.Token.Reveal())
	if err != nil {
		return ""
	}
	d := &delivery{step: s, forge: f, seen: map[int]bool{}, text: comments.Text{
		Key: commentKey(p, req), By: comments.Run{SHA: event.SHA, ID: event.RunID, Attempt: event.Attempt},
		Line: markdown.OutcomeHeadline(done.Run),
		Body: func(limit int) string {
			return markdown.OutcomePage(done.Run, markdown.CommentOptions{ServerURL: event.ServerURL, Repository: event.Repository,
				FullText: event.runURL(), Limit: limit})
		},
	}}
	if err := d.announce(ctx, event, done); err != nil && !errors.Is(err, forge.ErrForbidden) && !errors.Is(err, forge.ErrNotFound) {
		s.warn("cannot add the outcome to its pull request: " + err.Error())
	}
	return d.url
}

// A delivery posts one outcome on pull requests.
type delivery struct {
	step  *step
	forge Forge
	text  comments.Text
	seen  map[int]bool
	url   string
}

// announce posts on the pull request whose merge started the run, then on earlier ones.
func (d *delivery) announce(ctx context.Context, event Event, done Result) (err error) {
	branch, isBranch := strings.CutPrefix(event.Ref, "refs/heads/")
	number := 0
	if event.Closed && event.Proposal.Merged {
		number = event.PullRequest
	} else if event.Name == "push" && isBranch {
		if number, err = d.forge.MergedPullRequest(ctx, event.SHA, branch); err != nil {
			return nil //nolint:nilerr // no pull request is known to miss the outcome
		}
	}
	if d.seen[number] = true; number != 0 {
		if err := d.post(ctx, d.thread(number)); err != nil {
			return err
		}
	}
	if err := d.catchUp(ctx, branch, done.Commits.Source); err != nil {
		return err
	}
	return d.catchUp(ctx, done.Run.DesiredRef, done.Commits.Desired)
}

// catchUp posts on pull requests whose plan has changes but no outcome, because their run was skipped or cancelled. A success
// also replaces earlier failures. Any other outcome of an earlier run ends the search.
func (d *delivery) catchUp(ctx context.Context, branch string, commits []string) error {
	for _, commit := range commits {
		number, err := d.forge.MergedPullRequest(ctx, commit, branch)
		if err != nil {
			return nil //nolint:nilerr // no pull request is known to miss the outcome
		}
		if number == 0 || d.seen[number] {
			continue
		}
		d.seen[number] = true
		thread := d.thread(number)
		status, err := thread.Status(ctx, d.text.Key)
		switch settled := markdown.Settled(status.Line); {
		case err != nil:
			return err
		case status.HasOutcome && status.By.ID != d.text.By.ID && (settled || !markdown.Settled(d.text.Line)):
			return nil
		case status.HasOutcome, status.Line != "" && !settled:
			if err := d.post(ctx, thread); err != nil {
				return err
			}
		}
	}
	return nil
}

func (d *delivery) thread(number int) *comments.Thread {
	return &comments.Thread{Forge: d.forge, Number: number, Pause: d.step.pause}
}

func (d *delivery) post(ctx context.Context, thread *comments.Thread) error {
	url, err := thread.PutOutcome(ctx, d.text)
	if d.url = cmp.Or(d.url, url); errors.As(err, new(*comments.OutdatedError)) {
		return nil
	}
	return err
}
