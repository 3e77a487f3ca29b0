package releaselookup

import (
	"cmp"
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/state/trailers"
)

// maxListed limits the Units that a message names.
const maxListed = 10

// notFound returns the error for a release that the environment has not run.
func (f *finder) notFound(ctx context.Context) error {
	now, name := f.present(), f.matcher.name
	c, err := f.matcher.compareAll(ctx, now, f.scope)
	if err != nil {
		return err
	}
	if d := f.matcher.definitionsAt(ctx, now.Environment, name.Commit); d.explains(c) && !now.Promoted {
		return fmt.Errorf("%s is not in the history of %s, and has no readable documents of %s: %w", name.Text, f.View.Refs.Desired, now.Environment, d.err)
	}
	var problem string
	switch {
	case len(c.differing) == 0 && len(c.waiting) > 0:
		problem = "not deployed: " + wording.Some(c.waiting, maxListed)
	case len(f.undeployed) > 0:
		problem = "not deployed: " + wording.Some(f.undeployed, maxListed)
	case len(c.differing) > 0:
		problem = "other files or documents: " + wording.Some(c.differing, maxListed)
	default:
		return fmt.Errorf("%s is not in the history of %s, and its documents of %s match none of the selected Units; choose a commit of that branch",
			name.Text, f.View.Refs.Desired, now.Environment)
	}
	remedy := "select only the services that ran it, or choose a state that history --complete lists"
	if f.Target != nil {
		obstacle, err := f.obstacle(ctx, now, c)
		if err != nil {
			return err
		}
		remedy = fmt.Sprintf("wait for the job that deploys it to %s, and promote again", now.Environment)
		if obstacle != "" {
			remedy = "waiting will not help: " + obstacle
		}
	}
	return fmt.Errorf("%s has not run %s (%s); %s", now.Environment, name.Text, problem, remedy)
}

// obstacle returns the reason why the environment's next job will not deploy the release, with the remedy, or "". c is the comparison
// of the present state.
func (f *finder) obstacle(ctx context.Context, now *history.State, c comparison) (string, error) {
	if len(c.differing) == 0 {
		return runFailureOf(now, now.Graph.WithProducers(c.units)), nil
	}
	view, err := f.Reader.Environments.Read(ctx, f.View.Scope) // with its holds
	if err != nil {
		return "", err
	}
	if held := view.Origins().Freezing(c.differing); len(held) > 0 {
		return held[0].Text(), nil
	}
	if now.Promoted {
		return fmt.Sprintf("promote it to %s first", now.Environment), nil
	}
	passed, err := f.hasLaterCommit(ctx, now, c.differing)
	if err != nil || passed || len(f.undeployed) > 0 {
		return now.Environment + " has moved on; release a later commit", err
	}
	store := f.Reader.Store
	branch := cmp.Or(f.Reader.Environments.SourceBranch, store.Remote.DefaultBranch())
	head, exists, err := store.Remote.Head(ctx, branch)
	if err != nil || !exists {
		return "", err
	}
	merged, err := store.History.IsAncestor(ctx, f.matcher.name.Commit, head)
	if err != nil || merged {
		return "", err
	}
	return fmt.Sprintf("it is not on %s; merge it and release the merge, or promote it as a hotfix", branch), nil
}

// runFailureOf describes the worst failure of some Units with its remedy, or returns "".
func runFailureOf(at *history.State, units []string) string {
	having := map[history.RunFailure][]string{}
	for _, name := range units {
		runFailure := history.RunFailureOf(at.State, name)
		having[runFailure] = append(having[runFailure], name)
	}
	switch {
	case len(having[history.Failed]) > 0:
		return wording.Some(having[history.Failed], maxListed) + " failed there; run the job again, or release a fix"
	case len(having[history.Blocked]) > 0:
		return "the deployment of " + wording.Some(having[history.Blocked], maxListed) + " is blocked there; approve it first"
	case len(having[history.Interrupted]) > 0:
		return wording.Some(having[history.Interrupted], maxListed) + " did not finish there; run the job again"
	}
	return ""
}

// hasLaterCommit reports whether a state, or one of some Units, was built from a descendant of the release.
func (f *finder) hasLaterCommit(ctx context.Context, at *history.State, units []string) (bool, error) {
	commits := []string{trailers.Source(at.Commit.Message())}
	for _, name := range units {
		if u := at.Unit(name); u != nil && at.Roots.SourceRepository(u) == "." {
			commits = append(commits, u.SourceRevision())
		}
	}
	for _, commit := range lists.Union(commits) {
		if commit == "" || commit == f.matcher.name.Commit {
			continue
		}
		if later, err := f.Reader.Store.History.IsAncestor(ctx, f.matcher.name.Commit, commit); later || err != nil {
			return later, err
		}
	}
	return false, nil
}
