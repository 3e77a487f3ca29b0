package notify

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sort"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// These limits keep one job within GitHub's 80 writes per minute, and within its share of the 1,000 requests per hour.
const (
	maxWrites         = 60
	maxRefusedWrites  = 3
	maxRebaseSearches = 20
	maxListedComments = 1000
)

// A Tracker says where the recent changes of the source branch are live.
type Tracker interface {
	// Changes returns their states. Explain adds the times and the next steps to one of them, which may take dry runs.
	Changes() report.Changes
	Explain(context.Context, report.Change) report.Change
}

// A Refresh brings the comments "Environments" of the recently merged pull requests up to date. Its limits cover all calls of Update.
type Refresh struct {
	notifier Notifier
	forge    *forge.Repository
	threads  map[int]*comments.Thread
	// writes counts the attempts to write a comment, and searches the pull requests whose commits were looked up.
	writes, searches int
}

// NewRefresh returns a Refresh, or nil if the token belongs to another forge.
func (n Notifier) NewRefresh() *Refresh {
	repo, err := n.Open()
	if err != nil {
		return nil
	}
	return &Refresh{notifier: n, forge: repo, threads: map[int]*comments.Thread{}}
}

// A mergedPull is a merged pull request that has one of our comments.
type mergedPull struct {
	thread  *comments.Thread
	listing comments.Listing
	// commits are newest first. Until the pull request has the comment, they may also include the direct pushes before its merge.
	commits []report.Change
}

// Update edits the comments that differ from the states, newest first, and reports whether it has written any. It leaves those beyond its
// limits to the next job. The error is ErrMayNotComment if the token may only read.
func (r *Refresh) Update(ctx context.Context, tracker Tracker) (wrote bool, _ error) {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	changes := tracker.Changes()
	pulls, err := r.findPulls(ctx, changes)
	if denied(err) { // without the lookup, it is unknown whether any pull request needs the comment
		return false, nil
	}
	troubles, before := troublesOf(changes), r.writes
	var refusals []error
	for _, pull := range pulls {
		if r.writes >= maxWrites || len(refusals) == maxRefusedWrites {
			r.notifier.Log("the next job updates the comments of further pull requests")
			break
		}
		refusal := r.update(ctx, tracker, changes, troubles, pull)
		if refusal != nil {
			refusals = append(refusals, fmt.Errorf("pull request #%d: %w", pull.thread.Number, refusal))
		}
		if errors.Is(refusal, forge.ErrLimited) {
			break
		}
	}
	if err = cmp.Or(err, cmp.Or(refusals...)); errors.Is(err, forge.ErrForbidden) {
		err = mayNotComment(err)
	}
	return r.writes > before+len(refusals), err
}

// findPulls returns the pull requests of the changes that have a comment of this Project, newest first.
func (r *Refresh) findPulls(ctx context.Context, changes report.Changes) (pulls []mergedPull, _ error) {
	if len(changes.Commits) == 0 {
		return nil, nil
	}
	limit := maxListedComments
	if r.notifier.isGitea() { // it has no quota, and lists the oldest first
		limit = 0
	}
	recent, err := r.forge.CommentsSince(ctx, changes.Since, limit)
	if err != nil {
		return nil, err
	}
	ours, numbers := map[int]mergedPull{}, map[string]int{}
	for _, number := range lists.Union(slices.Collect(maps.Keys(recent)), slices.Collect(maps.Keys(r.threads))) {
		thread := cmp.Or(r.threads[number], &comments.Thread{Forge: r.forge, Number: number})
		listing, err := thread.List(ctx, recent[number], r.notifier.Directory)
		if err != nil {
			return nil, err
		}
		if listing.Shown.Merge != "" || slices.ContainsFunc(listing.Plans, r.isOfProject) {
			r.threads[number], ours[number], numbers[listing.Shown.Merge] = thread, mergedPull{thread: thread, listing: listing}, number
		}
	}
	_, someAreUnplaced := numbers[""]
	var last *mergedPull // the pull request that the next commit may belong to
	for _, c := range changes.Commits {
		number := numbers[c.Commit]
		continues := last != nil && len(last.commits) < last.listing.Shown.Commits
		if number == 0 && !continues && someAreUnplaced {
			merge, err := r.forge.Merges.Find(ctx, c.Commit, changes.Branch)
			if err != nil {
				return nil, err
			}
			number = merge.Number
		}
		pull, isOurs := ours[number]
		switch {
		case last != nil && (continues || number == last.thread.Number || (number == 0 && last.listing.Shown.Merge == "")):
			last.commits = append(last.commits, c)
		case isOurs:
			pull.commits = []report.Change{c}
			pulls = append(pulls, pull)
			last = &pulls[len(pulls)-1]
			delete(ours, number)
		default:
			last = nil
		}
	}
	// The states of a part of a pull request would not be those of its change.
	return slices.DeleteFunc(pulls, func(p mergedPull) bool { return len(p.commits) < p.listing.Shown.Commits }), nil
}

func (r *Refresh) isOfProject(plan comments.Status) bool {
	_, ofProject := r.notifier.environmentOf(plan.Key)
	return ofProject
}

// update writes the comment of one pull request, if it differs or is missing.
func (r *Refresh) update(ctx context.Context, tracker Tracker, changes report.Changes, troubles map[string][]string, pull mergedPull) (err error) {
	if isNew := pull.listing.Shown.Merge == ""; isNew {
		if !r.needsComment(pull) || (len(pull.commits) > 1 && r.searches == maxRebaseSearches) {
			return nil
		}
		if pull.commits, err = r.ownCommits(ctx, pull, changes.Branch); err != nil || !r.needsComment(pull) {
			return err
		}
	}
	marker := comments.Environments{Directory: r.notifier.Directory, Merge: pull.commits[0].Commit, Commits: len(pull.commits),
		Digest: digestOf(combined(pull.commits), changes.Environments, troubles)}
	if pull.thread.Shows(pull.listing, marker) {
		return nil
	}
	var explained []report.Change
	for _, c := range pull.commits {
		explained = append(explained, tracker.Explain(ctx, c))
	}
	change := combined(explained).Masked(r.notifier.hide())
	r.writes++
	return pull.thread.PutEnvironments(ctx, pull.listing, marker, func(limit int) string {
		return markdown.Environments(change, changes.Environments, r.notifier.page(limit))
	})
}

// needsComment reports whether a pull request is to get the comment. The outcome of a push says enough about a change that affects only
// that environment, until it is rolled back.
func (r *Refresh) needsComment(pull mergedPull) bool {
	places := combined(pull.commits).Places
	return slices.ContainsFunc(places, func(p report.Place) bool {
		hasOutcome := func(plan comments.Status) bool {
			environment, ofProject := r.notifier.environmentOf(plan.Key)
			return ofProject && environment == p.Environment && plan.HasOutcome
		}
		isSaid := p.Environment == places[0].Environment && p.State != report.ChangeRolledBack && slices.ContainsFunc(pull.listing.Plans, hasOutcome)
		return pull.listing.HasIndex || !isSaid
	})
}

// ownCommits returns the commits of a pull request without the direct pushes before them. One that was merged by a rebase has several.
func (r *Refresh) ownCommits(ctx context.Context, pull mergedPull, branch string) (_ []report.Change, err error) {
	earlier := pull.commits[1:]
	if len(earlier) > 0 {
		r.searches++
	}
	own := sort.Search(len(earlier), func(i int) bool {
		merge, lookupErr := r.forge.Merges.FindAny(ctx, earlier[i].Commit, branch)
		err = cmp.Or(err, lookupErr)
		return merge.Number != pull.thread.Number
	})
	return pull.commits[:1+own], err
}

func combined(commits []report.Change) report.Change {
	all := commits[0]
	for _, c := range commits[1:] {
		all = all.With(c)
	}
	return all
}

// troublesOf lists the failures, rollbacks and holds of each service. They decide the next step of its other changes too.
func troublesOf(changes report.Changes) map[string][]string {
	troubles := map[string][]string{}
	for _, c := range changes.Commits {
		for _, p := range c.Places {
			if p.State.Outranks(report.ChangeWaiting) {
				troubles[p.Service] = lists.Union(troubles[p.Service], []string{p.Environment + " " + string(p.State)})
			}
		}
	}
	return troubles
}

// digestOf identifies the states of a change, so that a job can compare a comment without the dry runs that rendering it takes.
func digestOf(c report.Change, environments []string, troubles map[string][]string) string {
	facts := slices.Clone(environments)
	for _, p := range c.Places {
		fact := fmt.Sprintln(p.Service, p.Environment, p.State, p.Released, p.Time.Unix())
		if p.State == report.ChangeWaiting {
			fact += fmt.Sprintln(troubles[p.Service])
		}
		facts = append(facts, fact)
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, lists.Union(facts))))[:16]
}
