package notify

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// Promotions and rollbacks move changes long after their merge, so the commits of the run do not lead to their pull requests. This file
// follows the run's changelog instead. It only edits comments that exist.

// concurrentEdits limits the comments that are edited at once. Each edit waits for older runs, so one after the other they would exceed
// the Timeout for a large promotion.
const concurrentEdits = 4

// maxEdits limits the comments that one changelog edits, because each takes several requests.
const maxEdits = 30

var errLimited = errors.New("this deployment moves more changes than its share of API requests allows, " +
	"so the comments of older pull requests may be out of date; the job summary names the releases")

// A movedPull is a pull request with the entries of all its commits.
type movedPull struct {
	forge.Merge
	report.ChangelogEntry
}

// announceChangelog posts on the pull requests whose changes the deployment has brought or taken out.
func (d *delivery) announceChangelog(ctx context.Context) error {
	pulls, err := d.pullsWithNews(ctx)
	urls := make([]string, len(pulls))
	var group errgroup.Group
	group.SetLimit(concurrentEdits)
	for i, pull := range pulls {
		group.Go(func() (err error) {
			urls[i], err = d.postMove(ctx, pull)
			return err
		})
	}
	err = cmp.Or(group.Wait(), err)
	d.url = cmp.Or(urls...)
	return err
}

// pullsWithNews returns the pull requests of the changelog whose comments are to change. It marks them as seen, and also those that must
// keep their outcome because the environment lacks their change.
func (d *delivery) pullsWithNews(ctx context.Context) (news []movedPull, _ error) {
	pulls, err := d.pullsOfChangelog(ctx)
	if errors.Is(err, forge.ErrLimited) { // after another error, it is unknown whether any further pull request needs the outcome
		return nil, err
	}
	d.limited = d.deployed.Changelog.Truncated
	for _, pull := range pulls {
		all, err := d.forge.Merges.Comments(ctx, pull.Merge)
		if errors.Is(err, forge.ErrSearchLimit) {
			d.limited = d.limited || pull.Moves()
			continue
		} else if err != nil {
			return news, err
		}
		status, err := d.thread(pull.Number).Status(ctx, all, d.notifier.key())
		if err != nil {
			return news, err
		}
		_, wanted := d.textFor(pull, status)
		if wanted {
			news = append(news, pull)
		}
		d.seen[pull.Number] = wanted || (status.HasOutcome && len(pull.Missing)+len(pull.Removed) > 0)
	}
	d.limited = d.limited || len(news) > maxEdits
	return news[:min(len(news), maxEdits)], nil
}

// pullsOfChangelog finds the pull requests of the changelog's commits. One that was merged by a rebase has several.
func (d *delivery) pullsOfChangelog(ctx context.Context) (pulls []movedPull, _ error) {
	for _, entry := range d.deployed.Changelog.Entries {
		merge, err := d.pullOf(ctx, entry)
		if err != nil {
			return pulls, err
		}
		switch i := slices.IndexFunc(pulls, func(p movedPull) bool { return p.Number == merge.Number }); {
		case merge.Number == 0:
		case i < 0:
			pulls = append(pulls, movedPull{merge, entry})
		default:
			p := &pulls[i]
			p.Brought, p.Removed, p.Missing = lists.Union(p.Brought, entry.Brought), lists.Union(p.Removed, entry.Removed), lists.Union(p.Missing, entry.Missing)
		}
	}
	return pulls, nil
}

// pullOf returns the pull request of a changelog's commit, or the zero value. That of a hotfix may still be open.
func (d *delivery) pullOf(ctx context.Context, entry report.ChangelogEntry) (forge.Merge, error) {
	branch := d.deployed.Changelog.Branch
	if !entry.Moves() && len(entry.Missing) == 0 {
		return d.forge.Merges.Find(ctx, entry.Commit, branch)
	}
	merge, err := d.forge.Merges.FindAny(ctx, entry.Commit, branch)
	mayBeHotfix := d.deployed.Run.Promotion != nil && entry.Moves()
	if err != nil || merge.Number != 0 || !mayBeHotfix {
		return merge, err
	}
	return d.forge.Merges.FindOpen(ctx, entry.Commit, branch)
}

// postMove edits the comment of a pull request, and returns its URL. It reads the comment again, because another job may have reported
// since the deployment began.
func (d *delivery) postMove(ctx context.Context, pull movedPull) (string, error) {
	thread := d.thread(pull.Number)
	status, err := thread.ReadStatus(ctx, d.notifier.key())
	if err != nil {
		return "", err
	}
	text, wanted := d.textFor(pull, status)
	if !wanted {
		return "", nil
	}
	text.Key, text.By = d.notifier.key(), d.judge.by
	url, err := thread.PutOutcome(ctx, text, markdown.WithoutNextSteps)
	if errors.As(err, new(*comments.OutdatedError)) {
		return "", nil
	}
	return url, err
}

// textFor returns the outcome for the comment of a pull request, and false if the comment is to stay as it is.
func (d *delivery) textFor(pull movedPull, comment comments.Status) (comments.Text, bool) {
	if comment.Key == "" {
		return comments.Text{}, false
	}
	run := d.deployed.Run
	if len(pull.Removed) > 0 {
		lacking := lists.Union(pull.Removed, pull.Missing)
		text := comments.Text{Line: markdown.RolledBackHeadline(run.Environment, lacking),
			Scope: comments.Scope{Units: []string{}, Partial: true, RolledBack: true}, // without Units, only a changelog replaces it
			Body:  func(limit int) string { return markdown.RolledBack(run, lacking, d.notifier.page(limit)) }}
		return text, text.Line != comment.Line
	}
	o, wanted := d.judge.outcomeOfMove(pull.ChangelogEntry, comment, d.deployed.Promoted)
	return comments.Text{Line: o.line, Scope: o.scope,
		Body: func(limit int) string { return markdown.Outcome(o.run, pull.Time, d.notifier.page(limit)) }}, wanted
}

// outcomeOfMove is outcomeFor for a change that a promotion brings, or that returns after a rollback. promoted is set if the job has
// published the promotion itself.
func (j judge) outcomeOfMove(entry report.ChangelogEntry, comment comments.Status, promoted bool) (announcement, bool) {
	if j.run.Promotion == nil && !comment.Scope.RolledBack { // the commits of the run lead to it
		return announcement{}, false
	}
	var unfinished []string
	if comment.HasOutcome {
		unfinished = without(comment.Scope.Units, entry.Missing)
	}
	wasTakenOut := len(unfinished) < len(comment.Scope.Units) // for example by a rollback from the command line
	isRetry := !wasTakenOut && changeOf(j.run, unfinished).wasTried()
	if len(entry.Brought) == 0 && !isRetry {
		return announcement{}, false
	}
	own := changeOf(withLeftOut(j.run, entry.Missing), slices.Concat(entry.Brought, unfinished, entry.Missing))
	run := own.run()
	if promoted {
		run.Operation = report.OpPromote
	}
	if promoted && run.Result == report.RunClean { // it has succeeded even if no driver had to run
		run.Result = report.RunPublished
	}
	o := announcement{run: run, line: markdown.Headline(run)}
	isSettled := markdown.Settled(o.line)
	o.scope = comments.Scope{Units: without(own.pending(), entry.Missing), Partial: true, RolledBack: comment.Scope.RolledBack && !isSettled}
	if !comment.HasOutcome || isSettled {
		return o, true
	}
	hasNews := o.line != comment.Line || hasApproval(run) || comment.By.ID == j.by.ID
	return o, hasNews && !markdown.Settled(comment.Line)
}

// withLeftOut returns a run in which some Units are left out, because they still lack a change.
func withLeftOut(run report.Run, missing []string) report.Run {
	for _, unit := range missing {
		if isLeftOut(run, unit) {
			continue
		}
		because := report.Explain("it has a release without this change")
		if run.Promotion != nil {
			because = because.Advising("a later promotion can bring it")
		}
		service := report.LeftOut{Service: unit, Units: []string{unit}, Reason: because.Fact.String(), Because: because}
		run.LeftOut = append(slices.Clip(run.LeftOut), service)
		run.Problems = append(slices.Clip(run.Problems), service.Problem())
	}
	return run
}

// without returns some Units apart from others. The result is never nil.
func without(units, others []string) []string {
	return slices.DeleteFunc(append([]string{}, units...), func(unit string) bool { return slices.Contains(others, unit) })
}
