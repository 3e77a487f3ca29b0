package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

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
	// Merged is the pull request whose merge started the workflow, if any.
	Merged forge.Merge
	Recent RecentCommits
	// Reverted returns those of the Recent commits whose changes a later one has undone. It may fetch, so it is called only for an
	// outcome about an earlier commit.
	Reverted func() ([]string, error)
	// Edited returns the Units that the push has edited, or nil if they are unknown. It may fetch, so it is called only if a pull request
	// has no plan and the run has left work. It may be nil.
	Edited func() []string
}

func (d Deployment) isReverted(commit string) (bool, error) {
	if slices.Index(d.Recent.Source, commit) < 1 && slices.Index(d.Recent.Desired, commit) < 1 {
		return false, nil
	}
	reverted, err := d.Reverted()
	return slices.Contains(reverted, commit), err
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
	deployed.Run = n.Masked(deployed.Run)
	d := &delivery{notifier: n, forge: repo, deployed: deployed, seen: map[int]bool{},
		judge: judge{run: deployed.Run, by: n.runAt(deployed.Commit), selective: n.Selective}}
	if err = d.announce(ctx); err == nil {
		err = d.foldOtherPlans(ctx)
	}
	if denied(err) {
		return d.url, mayNotComment(err)
	}
	return d.url, err
}

// A delivery posts the outcomes of one deployment on pull requests.
type delivery struct {
	notifier Notifier
	forge    *forge.Repository
	deployed Deployment
	judge    judge
	seen     map[int]bool       // the pull requests that were already handled
	threads  []*comments.Thread // those that it has posted on
	url      string             // of the first comment that was posted
}

// announce posts on the pull request whose merge started the run, then on earlier ones.
func (d *delivery) announce(ctx context.Context) error {
	deployed := d.deployed
	pull, err := d.startingPull(ctx)
	if err != nil {
		return nil //nolint:nilerr // without the lookup, it is unknown whether any pull request needs the outcome
	}
	if pull.Number != 0 {
		d.seen[pull.Number] = true
		if err := d.post(ctx, pull, deployed.Commit, true); err != nil {
			return err
		}
	}
	if err := d.catchUp(ctx, deployed.Branch, deployed.Recent.Source); err != nil {
		return err
	}
	return d.catchUp(ctx, deployed.Run.DesiredRef, deployed.Recent.Desired)
}

// startingPull returns the pull request whose merge started the run, or the zero value.
func (d *delivery) startingPull(ctx context.Context) (forge.Merge, error) {
	if !d.deployed.Pushed {
		return d.deployed.Merged, nil
	}
	return d.forge.Merges.Find(ctx, d.deployed.Commit, d.deployed.Branch)
}

// catchUp posts on the pull requests of earlier commits, whose changes this deployment has delivered too. For example, #1 and #2 are
// merged in quick succession, and the run for #1 is cancelled. The run for #2 then reports on both.
//
// It goes through the commits newest first. It stops at the outcome of another run that left nothing to deploy, because that run has
// reported on the older commits.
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
		status, err := d.thread(pull.Number).Status(ctx, all, d.notifier.key())
		if err != nil {
			return err
		}
		reportedByOtherRun := status.HasOutcome && status.By.ID != d.judge.by.ID
		if reportedByOtherRun && markdown.Settled(status.Line) && !status.Scope.Partial {
			return nil
		}
		if _, wanted := d.judge.outcomeFor(atMerge(status, pull), false); wanted {
			if err := d.post(ctx, pull, commit, false); err != nil {
				return err
			}
		}
	}
	return nil
}

func (d *delivery) thread(number int) *comments.Thread {
	return &comments.Thread{Forge: d.forge, Number: number, Pause: d.notifier.Pause}
}

// post adds the outcome to the pull request that a commit merged, unless the run has nothing to say about its change or a newer run has
// reported there. It reads the comment again, because another job may have reported since the deployment began.
func (d *delivery) post(ctx context.Context, pull forge.Merge, commit string, started bool) error {
	thread := d.thread(pull.Number)
	status, err := thread.ReadStatus(ctx, d.notifier.key())
	if err != nil {
		return err
	}
	status = atMerge(status, pull)
	if started && !status.HasOutcome && status.Scope.Units == nil {
		status.Scope.Units = d.judge.unitsWithoutPlan(d.deployed.Edited)
	}
	o, wanted := d.judge.outcomeFor(status, started)
	if !wanted {
		return nil
	}
	if reverted, err := d.deployed.isReverted(commit); reverted || err != nil {
		return err
	}
	url, err := thread.PutOutcome(ctx, comments.Text{Key: d.notifier.key(), By: d.judge.by, Line: o.line, Scope: o.scope,
		Body: func(limit int) string { return markdown.Outcome(o.run, pull.Time, d.notifier.page(limit)) }}, markdown.WithoutNextSteps)
	d.url = cmp.Or(d.url, url)
	d.threads = append(d.threads, thread)
	if errors.As(err, new(*comments.OutdatedError)) {
		return nil
	}
	return err
}

// atMerge returns the status of a comment without its Units, if those were planned for another commit than the merged one.
func atMerge(status comments.Status, pull forge.Merge) comments.Status {
	if !status.HasOutcome && status.By.SHA != pull.Head {
		status.Scope.Units = nil
	}
	return status
}

// foldOtherPlans marks the plans of the other environments as merged, on the pull requests that got the outcome. Their own jobs may
// wait for days, or never start if this deployment has failed. A plan that leaves nothing to deploy awaits no job, and stays as it is.
func (d *delivery) foldOtherPlans(ctx context.Context) error {
	lookUpAccount := sync.OnceValues(func() (string, error) { return d.forge.Account(ctx) })
	for _, thread := range d.threads {
		for _, plan := range thread.OpenPlans() {
			environment, ofProject := d.notifier.environmentOf(plan.Key)
			if !ofProject || plan.Key == d.notifier.key() || markdown.Settled(plan.Line) {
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
