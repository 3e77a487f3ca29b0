package previous

import (
	"cmp"
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Routes implements driver.History.
func (r Reader) Routes(ctx context.Context) (moved.Routes, error) {
	log, err := r.recordedMoves(ctx)
	if err != nil || len(log) == 0 {
		return moved.Routes{}, err
	}
	target, err := r.RollbackTarget(ctx)
	if err != nil {
		return moved.Routes{}, fmt.Errorf("find out whether a rollback has published the Unit: %w", err)
	}
	if target == "" {
		return log.Redo(), nil
	}
	restored, err := r.documentAt(ctx, target)
	if err != nil {
		return moved.Routes{}, fmt.Errorf("read the target of the rollback: %w", err)
	}
	return log.Undo(func(s moved.Step) bool {
		if s.UnitBlob == restored { // it may have run at a later commit, if another Unit was published first
			return true
		}
		earlier, _ := r.Environments.Store.History.IsAncestor(ctx, s.DesiredRevision, target) // a lost commit counts as later, which keeps more
		return earlier
	}), nil
}

// documentAt returns the blob ID of the Unit's document at a desired commit, also under a former name, or "".
func (r Reader) documentAt(ctx context.Context, revision string) (string, error) {
	commit, err := r.Environments.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return "", err
	}
	if _, u := r.unitIn(commit); u != nil {
		return commit.BlobID(u.File), nil
	}
	return "", nil
}

// recordedMoves returns the Unit's log. An apply asks the remote, because it may have waited for another run that has added moves.
func (r Reader) recordedMoves(ctx context.Context) (moved.Log, error) {
	current := r.View.Observed
	if r.Action == report.Apply {
		ref := r.View.Refs.Observed
		heads, err := r.Environments.Heads(ctx, ref)
		if err != nil {
			return nil, err
		}
		current = cmp.Or(heads[ref], current)
	}
	return r.Moves(current)
}
