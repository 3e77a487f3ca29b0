package notify

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// A Deployment is a finished converge and the changes that it may have delivered.
type Deployment struct {
	Run report.Run
	// Commit and Branch are those of the workflow. Pushed reports that their push started it.
	Commit, Branch string
	Pushed         bool
	// Merged is the pull request whose merge started the workflow, or 0.
	Merged int
	Recent RecentCommits
}

// RecentCommits are first-parent histories, newest first. Desired is set only behind a change gate.
type RecentCommits struct{ Source, Desired []string }

// PostOutcome adds the outcome of a deployment to the pull requests that it delivered, and returns the first comment's URL.
// A token without access to them is not an error: deployments do not need it.
func (n Notifier) PostOutcome(ctx context.Context, deployed Deployment) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	f, err := n.Open()
	if err != nil {
		return "", nil // the token belongs to another forge
	}
	d := &delivery{notifier: n, forge: f, seen: map[int]bool{}, text: comments.Text{
		Key: n.key(), By: n.runAt(deployed.Commit), Line: markdown.OutcomeHeadline(deployed.Run),
		Body: func(limit int) string { return markdown.OutcomePage(deployed.Run, n.page(limit)) },
	}}
	d.resolves = markdown.Settled(d.text.Line) || slices.ContainsFunc(deployed.Run.Units, func(u report.UnitResult) bool { return u.Approval != "" })
	if err := d.announce(ctx, deployed); !denied(err) {
		return d.url, err
	}
	return d.url, nil
}

// A delivery posts one outcome on pull requests.
type delivery struct {
	notifier Notifier
	forge    *forge.Repository
	text     comments.Text
	seen     map[int]bool
	url      string
	resolves bool // the outcome replaces earlier failures
}

// announce posts on the pull request whose merge started the run, then on earlier ones.
func (d *delivery) announce(ctx context.Context, deployed Deployment) error {
	number := deployed.Merged
	if deployed.Pushed {
		pull, err := d.forge.Merges.Find(ctx, deployed.Commit, deployed.Branch)
		if number = pull.Number; err != nil {
			return nil //nolint:nilerr // no pull request is known to miss the outcome
		}
	}
	if d.seen[number] = true; number != 0 {
		if err := d.post(ctx, d.thread(number)); err != nil {
			return err
		}
	}
	if err := d.catchUp(ctx, deployed.Branch, deployed.Recent.Source); err != nil {
		return err
	}
	return d.catchUp(ctx, deployed.Run.DesiredRef, deployed.Recent.Desired)
}

// catchUp posts on pull requests whose plan has changes but no outcome, because their run was skipped or cancelled. A success
// or an approval also replaces earlier failures. Any other outcome of an earlier run ends the search.
func (d *delivery) catchUp(ctx context.Context, branch string, commits []string) error {
	for _, commit := range commits {
		pull, err := d.forge.Merges.Find(ctx, commit, branch)
		if err != nil {
			return nil //nolint:nilerr // no pull request is known to miss the outcome
		}
		if pull.Number == 0 || d.seen[pull.Number] {
			continue
		}
		d.seen[pull.Number] = true
		all, err := d.forge.Merges.Comments(ctx, pull)
		if errors.Is(err, forge.ErrSearchLimit) {
			continue
		} else if err != nil {
			return err
		}
		thread := d.thread(pull.Number)
		status, err := thread.Status(ctx, all, d.text.Key)
		switch settled := markdown.Settled(status.Line); {
		case err != nil:
			return err
		case status.HasOutcome && status.By.ID != d.text.By.ID && (settled || !d.resolves):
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
	return &comments.Thread{Forge: d.forge, Number: number, Pause: d.notifier.Pause}
}

func (d *delivery) post(ctx context.Context, thread *comments.Thread) error {
	url, err := thread.PutOutcome(ctx, d.text)
	if d.url = cmp.Or(d.url, url); errors.As(err, new(*comments.OutdatedError)) {
		return nil
	}
	return err
}
