package publish

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// CheckMerged returns an error if the head of a gated desired branch is a merge whose content differs from that of the merged candidate.
// That happens if the branch had moved on, or if files were edited during the merge; nobody has reviewed the result. Squashes, rebases,
// fast-forwards and manual commits identify no candidate and always pass.
func (p *Publisher) CheckMerged(ctx context.Context, view *environment.View) error {
	head := view.Desired
	parents := head.Parents()
	if !view.Gated() || len(parents) != 2 {
		return nil
	}
	candidate, err := p.mergedCandidate(ctx, parents[1])
	if err != nil {
		return err
	}
	candidateParents := candidate.Parents()
	if len(candidateParents) != 1 || candidate.TreeID() == head.TreeID() {
		return nil
	}
	paths := managedDifferences(head, candidate)
	if len(paths) == 0 {
		return nil
	}
	before, err := p.forkOf(ctx, candidate, parents[0])
	if err != nil {
		return err
	}
	if len(managedDifferences(candidate, before)) == 0 { // the merged branch changed only the user's own files, so it was no candidate
		return nil
	}
	why := "it was changed during the merge"
	if candidateParents[0] != parents[0] {
		why = "the branch had moved on since the candidate was made"
	}
	return fmt.Errorf("%s at %s is a merge of the candidate %s, but its content is not the candidate's (%s): %s; this state is unreviewed, so no driver runs for it: "+
		"make a new candidate on it (promote, apply or rollback again) and merge that one",
		view.Refs.Desired, report.Abbreviate(head.Revision()), report.Abbreviate(candidate.Revision()), strings.Join(atMost(paths), ", "), why)
}

// mergedCandidate returns the last commit of a merged branch, skipping the merges that updated it from its base.
func (p *Publisher) mergedCandidate(ctx context.Context, revision string) (*gitstate.Snapshot, error) {
	const maxMerges = 20
	for n := 0; ; n++ {
		commit, err := p.Environments.Store.SourceSnapshot(ctx, revision)
		if err != nil {
			return nil, err
		}
		parents := commit.Parents()
		if len(parents) != 2 || n == maxMerges {
			return commit, nil
		}
		revision = parents[0]
	}
}

// forkOf returns the commit at which a candidate's branch forked from the history of accepted. It follows only commits with
// one parent.
func (p *Publisher) forkOf(ctx context.Context, candidate *gitstate.Snapshot, accepted string) (*gitstate.Snapshot, error) {
	const maxCommits = 50
	at := candidate
	for n := 0; n < maxCommits && len(at.Parents()) == 1; n++ {
		before := at.Parents()[0]
		commit, err := p.Environments.Store.SourceSnapshot(ctx, before)
		if err != nil {
			return nil, err
		}
		at = commit
		if in, err := p.Environments.Store.History.IsAncestor(ctx, before, accepted); err != nil || in {
			return at, err
		}
	}
	return at, nil
}

// managedDifferences returns the paths at which two trees differ, without the user's own files.
func managedDifferences(a, b *gitstate.Snapshot) []string {
	return slices.DeleteFunc(allDiffering(a, b), resource.IsForeign)
}

// Differing returns the first few paths at which two trees differ.
func Differing(a, b *gitstate.Snapshot) []string { return atMost(allDiffering(a, b)) }

// allDiffering returns the paths whose contents differ, sorted.
func allDiffering(a, b *gitstate.Snapshot) (paths []string) {
	for _, d := range a.Since(b) {
		if d.Before != d.After {
			paths = append(paths, d.Path)
		}
	}
	slices.Sort(paths)
	return paths
}

// atMost returns the first few paths and a count of the rest.
func atMost(paths []string) []string {
	const most = 5
	if len(paths) <= most {
		return paths
	}
	return append(paths[:most:most], fmt.Sprintf("and %d more", len(paths)-most))
}
