package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// A Deployment is a finished converge and the changes that it may have delivered.
type Deployment struct {
	Run report.Run
	// Commit and Branch are those that the workflow runs on. Pushed reports that a push of that commit started the workflow.
	Commit, Branch string
	Pushed         bool
	// Merged is the pull request whose merge started the workflow, or 0.
	Merged int
	Recent RecentCommits
}

// RecentCommits holds the recent first-parent commits of the source branch and the desired branch, newest first. Desired is set
// only behind a change gate.
type RecentCommits struct{ Source, Desired []string }

// PostOutcome adds the outcome of a deployment to the pull requests that it delivered, and returns the first comment's URL.
// The error is ErrMayNotComment if it found one, but the token lacks the permission.
func (n Notifier) PostOutcome(ctx context.Context, deployed Deployment) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	repo, err := n.Open()
	if err != nil {
		return "", nil // the token belongs to another forge
	}
	d := &delivery{notifier: n, forge: repo, run: deployed.Run, seen: map[int]bool{}, text: comments.Text{
		Key: n.key(), By: n.runAt(deployed.Commit), Line: markdown.Headline(deployed.Run),
	}}
	hasApproval := slices.ContainsFunc(deployed.Run.Units, func(u report.UnitResult) bool { return u.Approval != "" })
	d.resolves = markdown.Settled(d.text.Line) || hasApproval
	if err = d.announce(ctx, deployed); err == nil {
		err = d.foldOtherPlans(ctx)
	}
	if denied(err) {
		return d.url, mayNotComment(err)
	}
	return d.url, err
}

// A delivery posts one outcome on pull requests.
type delivery struct {
	notifier Notifier
	forge    *forge.Repository
	run      report.Run
	text     comments.Text      // without a body, which differs between pull requests
	seen     map[int]bool       // the pull requests that were already handled
	threads  []*comments.Thread // those that it has posted on
	url      string             // of the first comment that was posted
	resolves bool               // the deployment succeeded or was approved, so its outcome replaces earlier failures
}

// announce posts on the pull request whose merge started the run, then on earlier ones.
func (d *delivery) announce(ctx context.Context, deployed Deployment) error {
	pull := forge.Merge{Number: deployed.Merged}
	if deployed.Pushed {
		found, err := d.forge.Merges.Find(ctx, deployed.Commit, deployed.Branch)
		if err != nil {
			return nil //nolint:nilerr // without the lookup, it is unknown whether any pull request needs the outcome
		}
		pull = found
	}
	d.seen[pull.Number] = true
	if pull.Number != 0 {
		if err := d.post(ctx, d.thread(pull.Number), pull.Time); err != nil {
			return err
		}
	}
	if err := d.catchUp(ctx, deployed.Branch, deployed.Recent.Source); err != nil {
		return err
	}
	return d.catchUp(ctx, deployed.Run.DesiredRef, deployed.Recent.Desired)
}

// catchUp posts the outcome on the pull requests of earlier commits, whose changes this deployment has delivered too. For example, #1 and
// #2 are merged in quick succession, and the run for #1 is cancelled. The run for #2 then reports on both.
//
// It goes through the commits newest first, and posts where a plan has changes but no outcome. If d.resolves is set, it also replaces the
// failures of other runs. It stops at the first outcome of another run that stays, because that run has reported on the older commits.
func (d *delivery) catchUp(ctx context.Context, branch string, commits []string) error {
	for _, commit := range commits {
		pull, err := d.forge.Merges.Find(ctx, commit, branch)
		if err != nil {
			return nil //nolint:nilerr // without the lookup, it is unknown whether any pull request needs the outcome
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
		if err != nil {
			return err
		}
		settled := markdown.Settled(status.Line)
		reportedByOtherRun := status.HasOutcome && status.By.ID != d.text.By.ID
		if reportedByOtherRun && (settled || !d.resolves) {
			return nil
		}
		awaitsOutcome := status.Line != "" && !settled
		if status.HasOutcome || awaitsOutcome {
			if err := d.post(ctx, thread, pull.Time); err != nil {
				return err
			}
		}
	}
	return nil
}

func (d *delivery) thread(number int) *comments.Thread {
	return &comments.Thread{Forge: d.forge, Number: number, Pause: d.notifier.Pause}
}

// post adds the outcome to one pull request, unless a newer run has already reported there.
func (d *delivery) post(ctx context.Context, thread *comments.Thread, merged time.Time) error {
	text := d.text
	text.Body = func(limit int) string { return markdown.Outcome(d.run, merged, d.notifier.page(limit)) }
	url, err := thread.PutOutcome(ctx, text, markdown.WithoutNextSteps)
	d.url = cmp.Or(d.url, url)
	d.threads = append(d.threads, thread)
	if errors.As(err, new(*comments.OutdatedError)) {
		return nil
	}
	return err
}

// foldOtherPlans marks the plans of the other environments as merged, on the pull requests that got the outcome. Their own jobs may
// wait for days, or never start if this deployment has failed. A plan that leaves nothing to deploy awaits no job, and stays as it is.
func (d *delivery) foldOtherPlans(ctx context.Context) error {
	lookUpAccount := sync.OnceValues(func() (string, error) { return d.forge.Account(ctx) })
	for _, thread := range d.threads {
		for _, plan := range thread.OpenPlans() {
			environment, ofProject := d.notifier.environmentOf(plan.Key)
			if !ofProject || plan.Key == d.text.Key || markdown.Settled(plan.Line) {
				continue
			}
			account, err := lookUpAccount()
			if err == nil {
				err = thread.FoldPlan(ctx, plan.Key, account, markdown.MergedNotice(environment, d.notifier.page(0)), markdown.WithoutNextSteps)
			}
			if err != nil {
				return fmt.Errorf("mark the plan for %s as merged: %w", environment, err)
			}
		}
	}
	return nil
}
