package runner

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// asLastDeployed returns the teardown with the spec of the Unit's last successful run, if that differs from the pinned one. An abandoned
// preview needs it: its last commit is broken, and no branch has a fix. If it would be unsafe, the reason is added to result.
func (w *Session) asLastDeployed(ctx context.Context, t Task, result *report.UnitResult) (Task, bool) {
	if t.receipt == nil || t.Unit.Source() == nil {
		return t, false
	}
	deployed := w.previousUnit(ctx, t)
	if deployed == nil || document.Equal(deployed.Spec, t.Unit.Spec) {
		return t, false
	}
	revision := report.Abbreviate(deployed.Source().Revision)
	if why := w.objectionToDeployed(ctx, t, deployed); why != "" {
		result.Err += "\nThe last deployed source, of " + revision + ", was not tried: " + why
		return t, false
	}
	w.executor.Emit(report.Notef("MENDED", "%s: its teardown failed with the source of %s and is retried as it was last deployed, from %s",
		t.Unit.Name, report.Abbreviate(t.Unit.Source().Revision), revision))
	marked, unit := *t.Unit, *t.Unit.Unit
	unit.Spec = deployed.Spec
	marked.Unit = &unit
	t.Unit = &marked
	t.Reason = reason.Marked.List().And(reason.FallbackSource.List())
	return t, true
}

// objectionToDeployed returns a reason if the deployed version could destroy resources that the pinned one would leave, or "". A later
// commit may have created and protected a resource before its apply failed.
func (w *Session) objectionToDeployed(ctx context.Context, t Task, deployed *resource.Unit) string {
	index, err := w.checkouts.Index(ctx, t.Unit.Source().Revision)
	if err != nil {
		return err.Error()
	}
	pinned := w.executor.Drivers.Analyze(t.Unit.Kind, driver.Subject{Spec: t.Unit.Spec, Tree: index.FileSystem()})
	if pinned.Protection == nil {
		return "the pinned source cannot be searched for protected resources"
	}
	if file := pinned.Protection(); file != "" {
		return "it could destroy resources that " + file + " protects"
	}
	if state := w.movedFrom(ctx, t); state != "" {
		return "unlike the pinned source, it uses " + state
	}
	return w.stateMoved(ctx, t.Unit.Unit, deployed, "")
}
