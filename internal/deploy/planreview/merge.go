package planreview

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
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

// originsOf returns the source commit of a Unit's files, and those of the runs which wrote its undeployed document and the documents of its
// producers. They differ for a Unit that has got a new value from a producer, or a deletion mark. A rollback's document comes from no such run.
func (f *planFinder) originsOf(ctx context.Context, s Subject) (commits []string, _ error) {
	if files := s.Unit.Source(); files != nil {
		commits = append(commits, files.Revision)
	}
	if s.Restores {
		return commits, nil
	}
	documents := withProducers(nil, desiredDocument{s.Unit, s.DesiredRevision}, s.State)
	if s.deployed() == s.Unit.Blob {
		documents = documents[1:]
	}
	for _, d := range documents {
		messages, err := publish.MessagesOf(ctx, f.store.History, d.revision, d.unit.Path, d.unit.Blob)
		if err != nil {
			return commits, err
		}
		if len(messages) == 0 {
			continue
		}
		if applied := publish.Parse(messages[0]).Source; applied != "" {
			commits = lists.AppendNew(commits, applied)
		}
	}
	return commits, nil
}

// A desiredDocument is a Unit at a commit of its environment's desired branch.
type desiredDocument struct {
	unit     *observed.Unit
	revision string
}

// withProducers appends a Unit of a state to a list, and then the Units that it follows, directly or through others, in any environment
// that was read. dependsOn passes no values, and does not count.
func withProducers(documents []desiredDocument, d desiredDocument, state *observed.State) []desiredDocument {
	if slices.Contains(documents, d) {
		return documents
	}
	documents = append(documents, d)
	for _, producer := range d.unit.Follows() {
		if owner, name := state.Locate(producer); owner != nil && owner.Unit(name) != nil {
			documents = withProducers(documents, desiredDocument{owner.Unit(name), owner.Desired.Revision}, owner)
		}
	}
	return documents
}
