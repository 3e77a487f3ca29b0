package runner

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
)

// A marked Unit is pinned to its source revision. If that source is invalid or protects its resources, the teardown could never
// succeed. It is therefore retried once with the run's revision, provided that the state location is the same. If no source gets as far
// as a plan, the last resort is the Unit as it was last deployed; see asLastDeployed.

// reportTeardown is reportCall for a teardown or its plan. After a failure, it tries the other versions of the Unit. It also returns the
// error of the last call.
func (w *Session) reportTeardown(ctx context.Context, t Task, success report.Outcome,
	call driverCall) (result report.UnitResult, failure error) {
	mayHavePlanned := false
	try := func(t Task) {
		failure = nil
		result = w.reportCall(ctx, t, success, func(ctx context.Context, d driver.Driver, u driver.Unit) (outcome callReport, _ error) {
			outcome, failure = call(ctx, d, u)
			mayHavePlanned = mayHavePlanned || !errors.Is(failure, driver.ErrUninitialized)
			return outcome, failure
		})
		if result.Is(report.Failed) && failure == nil {
			failure = errors.New(result.Err)
		}
	}
	try(t)
	if !allowsAnotherVersion(ctx, result, failure) {
		return result, failure
	}
	uninitialized := errors.Is(failure, driver.ErrUninitialized)
	if fallback, ok := w.withFallback(ctx, t, &result); ok {
		try(fallback)
	}
	if !uninitialized || mayHavePlanned || !allowsAnotherVersion(ctx, result, failure) {
		return result, failure
	}
	if deployed, ok := w.asLastDeployed(ctx, t, &result); ok {
		try(deployed)
	}
	return result, failure
}

// allowsAnotherVersion reports whether a teardown has failed, and may be repeated with another version of its Unit.
func allowsAnotherVersion(ctx context.Context, result report.UnitResult, failure error) bool {
	switch {
	case !result.Is(report.Failed), result.Is(report.Blocked), ctx.Err() != nil:
		return false
	case errors.Is(failure, driver.ErrUnsupported), errors.Is(failure, driver.ErrPostponed):
		return false
	}
	return !effectUnknown(failure) && !needsStateRecovery(failure)
}

// withFallback returns the task with its fallback source, if that is worth trying after a failure. If it would be unsafe,
// the reason is added to result.
func (w *Session) withFallback(ctx context.Context, t Task, result *report.UnitResult) (Task, bool) {
	if t.Fallback == nil {
		return t, false
	}
	retryTask := t
	retryTask.Unit = t.Fallback
	retryTask.Reason = reason.Marked.List().And(reason.FallbackSource.List())
	if !document.Equal(t.Unit.Spec.Get("commands"), t.Fallback.Spec.Get("commands")) {
		w.executor.Emit(report.Notef("MENDED", "%s: its teardown failed and is retried with the destroy command of its document", t.Unit.Name))
		return retryTask, true
	}
	newer, err := w.checkouts.ID(ctx, t.Fallback.Unit)
	if err != nil {
		return t, false // there is no fallback source
	}
	if pinned, err := w.checkouts.ID(ctx, t.Unit.Unit); err == nil && pinned == newer {
		return t, false
	}
	const restoreBackend = "; put the backend block back as it was, and change it once the Unit is gone"
	if why := w.stateMoved(ctx, t.Unit.Unit, t.Fallback.Unit, restoreBackend); why != "" {
		result.Err += "\nThe source of " + report.Abbreviate(t.Fallback.Source().Revision) + " was not tried: " + why
		return t, false
	}
	w.executor.Emit(report.Notef("MENDED", "%s: its teardown failed with the source of %s and is retried with the source of %s",
		t.Unit.Name, report.Abbreviate(t.Unit.Source().Revision), report.Abbreviate(t.Fallback.Source().Revision)))
	return retryTask, true
}

// stateMoved returns a reason if another version of a Unit may use another state, where it would find nothing or something else to
// destroy. The advice is added if the locations are known to differ.
func (w *Session) stateMoved(ctx context.Context, pinned, other *resource.Unit, advice string) string {
	var places [2]string
	for i, u := range []*resource.Unit{pinned, other} {
		analysis := w.executor.Drivers.Analyze(u.Kind, driver.Subject{Spec: u.Spec})
		if analysis.StateLocation == nil {
			continue
		}
		src := u.Source()
		var err error
		places[i], err = w.checkouts.StateLocation(ctx, analysis, src)
		if err != nil {
			return fmt.Sprintf("where the source of %s keeps its state cannot be read (%s)", report.Abbreviate(src.Revision), err)
		}
	}
	if places[0] != places[1] {
		return "it keeps its state elsewhere than the pinned source" + advice
	}
	return ""
}

// ignoresFixes reports whether no converge gives the teardown a fallback, because merged changes do not reach the environment directly.
func (t Task) ignoresFixes() bool {
	policy, err := t.view.Rules.Policy()
	byPromotion := err == nil && policy.ByPromotion() // the run reports an invalid policy
	return byPromotion || t.view.Gated()
}

// remedy returns an operation on the task's Unit.
func (t Task) remedy(op remedy.Operation) remedy.Remedy {
	return remedy.Remedy{Operation: op}.About(t.view.Environment, t.Unit.Name, t.Unit.Metadata.UID)
}

// teardownAdvice lists the remedies for a failing teardown, starting with those that keep the resources.
func (t Task) teardownAdvice() string {
	lines := []string{"It stays marked for deletion, and every run retries."}
	for _, cancel := range finalizer.CancelRemedy(t.view.State, t.Unit.Name) {
		lines = append(lines, "To keep the Unit, restore its document and run: "+cancel.Command())
	}
	if !t.Unit.DeliveredExternally() { // its controller would prune the objects
		lines = append(lines, "To stop managing its resources: "+t.remedy(remedy.StopManaging).Command())
	}
	lines = append(lines, "After removing them manually: "+t.remedy(remedy.ConfirmTeardown).Command())
	converge := t.remedy(remedy.Converge).Command()
	if t.ignoresFixes() {
		return strings.Join(lines, "\n")
	}
	if src := t.Unit.Source(); src != nil {
		lines = append(lines, "To destroy it, fix "+src.Path+" and run: "+converge)
	}
	if t.Unit.Spec.Has("commands") {
		lines = append(lines, "To use another destroy command, write it in the document and run: "+converge)
	}
	return strings.Join(lines, "\n")
}

// asLastDeployed returns the teardown with the spec of the Unit's last successful run, if that differs from the pinned one. An abandoned
// preview needs it: its last commit is broken, and no branch has a fix. If it would be unsafe, the reason is added to result.
func (w *Session) asLastDeployed(ctx context.Context, t Task, result *report.UnitResult) (Task, bool) {
	if t.receipt == nil || t.Unit.Source() == nil {
		return t, false
	}
	deployed := w.pastOf(t).DeployedUnit(ctx)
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
	if state := w.pastOf(t).FormerClaim(ctx); state != "" {
		return "unlike the pinned source, it uses " + state
	}
	return w.stateMoved(ctx, t.Unit.Unit, deployed, "")
}
