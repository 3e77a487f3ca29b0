package runner

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// restoredArtifacts returns the Artifacts of the release that a task's rollback restores, or nil if they are unknown. A registry cannot
// say which they were, because a rebuild moves the Unit's tag.
func (w *Session) restoredArtifacts(ctx context.Context, t Task) map[string]*document.Node {
	target, _ := w.rollbackTarget(ctx, t) // choosePins reports the errors of both calls
	if target == "" {
		return nil
	}
	run, _ := w.restoredRun(ctx, t, target)
	if run == nil {
		return nil
	}
	built := w.executor.Environments.UnitAt(ctx, run.receipt.DesiredRevision, run.receipt.Subject.QualifiedName)
	if built == nil || !sameBuildFields(built.Spec, t.Unit.Spec) { // a restored producer may have given it other arguments
		return nil
	}
	return observed.ArtifactsIn(run.commit, run.receipt)
}
