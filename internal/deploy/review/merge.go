package review

import (
	"context"
	"errors"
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

// deployedCommits returns the source commit of a run, and that of the Unit's files if those have yet to be deployed. The second keeps a
// merge blocked if a direct push follows it. After an error it returns the commits that it has found.
func (f *planFinder) deployedCommits(ctx context.Context, s Subject) ([]string, error) {
	head, err := f.reviewedHead(ctx, s)
	if err != nil {
		return nil, err
	}
	files := s.Unit.Source()
	if files == nil || files.Revision == head {
		return []string{head}, nil
	}
	deployed, err := f.deployedSource(ctx, s)
	if err != nil {
		return []string{head}, err
	}
	if delivered, err := f.delivered(ctx, s, files.Revision, deployed); delivered || err != nil {
		return []string{head}, err
	}
	return []string{head, files.Revision}, nil
}
