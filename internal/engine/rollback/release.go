package rollback

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releaselookup"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// resolveTarget returns the state that a selection names with a tag, a source commit or "previous". It returns any other
// revision unchanged. A rollback calls it once, so that a retried publication restores the same state.
func (op *Operation) resolveTarget(ctx context.Context, view *environment.View, r Request) (history.Previous, error) {
	s := r.Selection
	store, head := op.Environments.Store, view.Desired.Revision()
	search := releaselookup.Search{Reader: op.Apply.Builder, View: view, Names: slices.Concat(s.Stacks, s.Units)}
	if s.ToDesiredRevision == releaselookup.Previous {
		if commit, err := store.ResolveIn(ctx, head, releaselookup.Previous); err == nil { // a ref with that name
			return history.Previous{Revision: commit}, nil
		}
		previous, err := search.PreviousState(ctx, r.Repeated)
		if err != nil {
			return previous, preferUnknownName(view, s, err)
		}
		return previous, nil
	}
	name, isRelease := releaselookup.Parse(ctx, store, head, s.ToDesiredRevision)
	if !isRelease {
		return history.Previous{Revision: s.ToDesiredRevision}, nil
	}
	revision, err := search.Find(ctx, name)
	if revision != head {
		return history.Previous{Revision: revision}, preferUnknownName(view, s, err)
	}
	if previous, _ := op.newWalk(view, s).Previous(ctx, false); previous.Repeats != nil { // the rollback to that release is not deployed
		return history.Previous{Revision: previous.Revision}, nil
	}
	return history.Previous{}, &alreadyRunsError{environment: view.Environment, release: name.Text}
}

// An alreadyRunsError refuses a rollback to the present release.
type alreadyRunsError struct{ environment, release string }

func (e *alreadyRunsError) Error() string {
	return fmt.Sprintf("%s already runs %s: there is nothing to roll back; choose an earlier release", e.environment, e.release)
}

// preferUnknownName replaces the error of a failed search if the selection has a misspelled name. That is not checked before the search,
// because a rollback may name a deleted Unit.
func preferUnknownName(view *environment.View, s Selection, err error) error {
	if err == nil {
		return nil
	}
	_, unknown := workset.Named(view, s.Units, s.Stacks)
	return cmp.Or(unknown, err)
}

// Releases returns up to limit releases of the selection of a request, newest first. The selection may name deleted Units and Stacks.
func (op *Operation) Releases(ctx context.Context, r Request, limit int) ([]releasenotes.Event, error) {
	view, err := op.Environments.View(ctx, r.Target)
	if err != nil {
		return nil, err
	}
	if err := view.RequireDesired(); err != nil {
		return nil, err
	}
	events, err := op.Timeline.Releases(ctx, view, op.newWalk(view, r.Selection), limit)
	if err == nil && len(events) == 0 {
		_, err = workset.Named(view, r.Units, r.Stacks)
	}
	return events, err
}

// newWalk starts a walk through the releases of a selection.
func (op *Operation) newWalk(view *environment.View, s Selection) *history.Walk {
	scope := history.Scope(slices.Concat(s.Units, s.Stacks)).WithFormerNames(view.State)
	return history.New(op.Environments.Store, view.State, view.Cache).Walk(view.Desired, scope, op.Apply.Builder.NewComparer())
}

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
