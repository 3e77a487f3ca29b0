package runner

import (
	"cmp"
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// routes implements driver.Previous.Routes.
func (w *Session) routes(ctx context.Context, t Task) (moved.Routes, error) {
	log, err := w.recordedMoves(ctx, t)
	if err != nil || len(log) == 0 {
		return moved.Routes{}, err
	}
	target, err := w.rollbackTarget(ctx, t)
	if err != nil {
		return moved.Routes{}, fmt.Errorf("find out whether a rollback has published the Unit: %w", err)
	}
	if target == "" {
		return log.Redo(), nil
	}
	restored, err := w.documentAt(ctx, t, target)
	if err != nil {
		return moved.Routes{}, fmt.Errorf("read the target of the rollback: %w", err)
	}
	return log.Undo(func(s moved.Step) bool {
		if s.UnitBlob == restored { // it may have run at a later commit, if another Unit was published first
			return true
		}
		earlier, _ := w.executor.store.History.IsAncestor(ctx, s.DesiredRevision, target) // a lost commit counts as later, which keeps more
		return earlier
	}), nil
}

// documentAt returns the blob ID of the Unit's document at a desired commit, also under a former name, or "".
func (w *Session) documentAt(ctx context.Context, t Task, revision string) (string, error) {
	commit, err := w.executor.store.SourceSnapshot(ctx, revision)
	if err != nil {
		return "", err
	}
	if _, u := t.unitIn(commit); u != nil {
		return commit.BlobID(u.File), nil
	}
	return "", nil
}

// unitIn returns the name and the document that the Unit has at a desired commit. The document is nil if it has none.
func (t Task) unitIn(commit *gitstate.Snapshot) (string, *resource.Unit) {
	for _, name := range append([]string{t.Unit.Name}, t.Unit.Metadata.FormerNames()...) {
		if u := observed.UnitIn(commit, name); u != nil {
			return name, u
		}
	}
	return "", nil
}

// recordedMoves returns the Unit's log. An apply asks the remote, because it may have waited for another run that has added moves.
func (w *Session) recordedMoves(ctx context.Context, t Task) (moved.Log, error) {
	current := t.view.Observed
	if t.action == report.Apply {
		ref := w.scope.Refs.Observed
		heads, err := w.executor.Environments.Heads(ctx, ref)
		if err != nil {
			return nil, err
		}
		current = cmp.Or(heads[ref], current)
	}
	return w.newJournal(t, "").Moves(current)
}

// rollbackTarget returns the desired commit from which a rollback has restored the task's document, or "". The hold of that rollback names
// it. If the hold was lifted before the deployment, the commit of the rollback still does.
func (w *Session) rollbackTarget(ctx context.Context, t Task) (string, error) {
	if preview := t.preview(); preview.RolledBack {
		return cmp.Or(preview.RollbackTarget, t.view.Origins().Hold(t.Unit.Name).Target()), nil
	}
	return w.restoredFrom(ctx, t.revision(), t.Unit)
}

// restoredFrom returns the target of the rollback that has published a Unit's document on a desired branch, or "".
func (w *Session) restoredFrom(ctx context.Context, revision string, u *observed.Unit) (string, error) {
	messages, err := publish.MessagesOf(ctx, w.executor.store.History, revision, u.Path, u.Blob)
	for _, message := range messages {
		if target := publish.RollbackTarget(message); target != "" {
			return target, nil
		}
	}
	return "", err
}
