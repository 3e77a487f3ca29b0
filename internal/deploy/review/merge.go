package review

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
)

// deploysMerge reports whether a run deploys a merged pull request, or has plan files in its place. Behind a change gate, every run with a
// forge does. If the forge or the history cannot be read, it reports true.
func (f *planFinder) deploysMerge(ctx context.Context, s Subject) bool {
	if len(f.files) > 0 || f.pullRequests == nil {
		return len(f.files) > 0
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	commits, err := f.deployedCommits(ctx, s)
	for _, commit := range commits {
		pull := f.mergedBy(ctx, commit, f.sourceBranch)
		if errors.Is(pull.err, ErrNoForge) {
			return false
		}
		if pull.err != nil || pull.Number != 0 || f.rules.Gated() {
			return true
		}
	}
	return err != nil
}

// deployedCommits returns the source commit of a run, and those of the Unit's origins that have yet to be deployed. The latter keep a
// merge blocked if a direct push follows it. After an error it returns the commits that it has found.
func (f *planFinder) deployedCommits(ctx context.Context, s Subject) ([]string, error) {
	head, err := f.reviewedHead(ctx, s)
	if err != nil {
		return nil, err
	}
	commits := []string{head}
	origins, err := f.originsOf(ctx, s)
	origins = slices.DeleteFunc(origins, func(commit string) bool { return commit == head })
	if err != nil || len(origins) == 0 {
		return commits, err
	}
	deployed, err := f.deployedSource(ctx, s)
	if err != nil {
		return commits, err
	}
	for _, commit := range origins {
		delivered, err := f.delivered(ctx, s, commit, deployed)
		if err != nil {
			return commits, err
		}
		if !delivered {
			commits = append(commits, commit)
		}
	}
	return commits, nil
}

// originsOf returns the source commit of a Unit's files, and that of the run which wrote its undeployed document. They differ for a Unit that
// has got a new value from its producer, or a deletion mark. A rollback's document comes from no such run.
func (f *planFinder) originsOf(ctx context.Context, s Subject) (commits []string, _ error) {
	if files := s.Unit.Source(); files != nil {
		commits = append(commits, files.Revision)
	}
	if s.Restores || s.deployed() == s.Unit.Blob {
		return commits, nil
	}
	messages, err := publish.MessagesOf(ctx, f.store.History, s.DesiredRevision, s.Unit.Path, s.Unit.Blob)
	if err != nil || len(messages) == 0 {
		return commits, err
	}
	if applied := publish.Parse(messages[0]).Source; applied != "" {
		commits = append(commits, applied)
	}
	return slices.Compact(commits), nil
}
