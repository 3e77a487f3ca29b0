package rollback

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releaselookup"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// SourceCommit returns a source commit that names the target of a request, which is a desired commit. Unlike that, it names the same
// release in other environments. It returns "" if it finds none.
func (op *Operation) SourceCommit(ctx context.Context, r Request) (string, error) {
	view, err := op.Environments.View(ctx, r.Target)
	if err != nil {
		return "", err
	}
	revision, err := op.Environments.Store.ResolveIn(ctx, view.Desired.Revision(), r.ToDesiredRevision)
	if err != nil {
		return "", err
	}
	target, err := op.viewAt(ctx, view, revision)
	if err != nil {
		return "", err
	}
	search := releaselookup.Search{Reader: op.Apply.Builder.Trial(), View: view, Names: slices.Concat(r.Stacks, r.Units)}
	for _, commit := range sourceCommits(target, search.Names) {
		revision, err := search.Find(ctx, releaselookup.Name{Text: commit, Commit: commit})
		if err != nil {
			continue // the environment has not run that commit
		}
		found, err := op.viewAt(ctx, view, revision)
		if err != nil {
			return "", err
		}
		if changed, err := op.newWalk(found, r.Selection).ChangedSince(ctx, target.Desired); err != nil || len(changed) == 0 {
			return commit, err
		}
	}
	return "", ctx.Err()
}

func (op *Operation) viewAt(ctx context.Context, view *environment.View, revision string) (*environment.View, error) {
	commit, err := op.Environments.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return nil, err
	}
	return view.WithDesired(commit)
}

// sourceCommits returns the commits from which some Units have their documents, and then those of their files.
func sourceCommits(view *environment.View, scope history.Scope) (commits []string) {
	var documents, files []string
	for _, name := range scope.Named(view.State) {
		from, _ := view.Origins().Of(name) // an invalid record has no commits
		documents, files = append(documents, from.Document), append(files, from.Files)
	}
	for _, commit := range slices.Concat(documents, files) {
		if commit != "" && !slices.Contains(commits, commit) {
			commits = append(commits, commit)
		}
	}
	return commits
}
