package runner

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// repairs reports whether the task only repairs the Unit, and deploys no edit by a user. The run then needs no review, unless it destroys
// or replaces a resource.
//
// That is so if the task reapplies the deployed document, or if it follows the repair of a producer. For example, a drift repair creates
// a deleted server again, and the Unit that reads the server's address gets the new one.
func (t Task) repairs() bool {
	in := t.inputs
	if t.Rebuild || len(t.Replace) > 0 {
		return false
	}
	reappliesDeployed := t.Reapply && (in.clean || in.unedited)
	return in.followsRepair || reappliesDeployed
}

// redeploys reports whether a task repeats the Unit's last complete run: it has the same inputs, and a document that differs at most in
// foreign settings. Unlike in repairs, a new value from the repair of a producer is a difference.
func (w *Session) redeploys(ctx context.Context, t Task) bool {
	if t.receipt == nil || t.resumes() {
		return false
	}
	if t.receipt.UnitBlob == t.Unit.Blob {
		return true
	}
	deployed := documentOf(ctx, w.executor.store, t.Unit.Name, t.receipt)
	sameInputs := deployed != nil && document.Equal(deployed.Spec.Get("resolvedInputs"), t.Unit.Spec.Get("resolvedInputs"))
	return sameInputs && w.executor.onlyForeignSettings(ctx, w.scope.Environment, deployed, t.Unit.Spec)
}

// compareWithDeployed compares the task's Unit and its inputs with those of its last complete run. unedited reports that every difference
// comes from the repair of a producer. followsRepair reports that, in addition, there is at least one such difference.
func (t Task) compareWithDeployed(ctx context.Context, store *gitstate.Store) (unedited, followsRepair bool) {
	if t.receipt == nil || t.receipt.Deployment.Deferred != "" {
		return false, false
	}
	state := t.view.State
	deployedGenerations := t.receipt.Deployment.InputGenerations
	// repaired counts the inputs that only repairs have changed, and others the inputs that have changed in any other way.
	repaired, others := state.ChangedInputs(t.Unit.Unit, deployedGenerations, t.inputs.generations)
	if others > 0 {
		return false, false
	}
	if t.receipt.UnitBlob == t.Unit.Blob {
		return true, repaired > 0
	}
	// The document has changed. If no producer was repaired, the change is an edit, and the deployed document need not be fetched.
	if !state.ReadsRepaired(t.Unit) {
		return false, false
	}
	deployed := documentOf(ctx, store, t.Unit.Name, t.receipt)
	snapshot, err := store.SourceSnapshot(ctx, t.receipt.DesiredRevision)
	if deployed == nil || err != nil || deployed.Metadata.UID != t.Unit.Metadata.UID {
		return false, false
	}
	// Give the deployed spec the current values of its fromReceipt references. Any remaining difference is an edit.
	expected := deployed.Spec
	record := references.Read(t.view.Desired, t.Unit.Name, t.Unit.Spec)
	for _, ref := range references.Read(snapshot, t.Unit.Name, deployed.Spec) {
		if value, err := t.Unit.Spec.At(ref.At); err == nil && ref.Kind == expression.FromReceipt && record.Has(ref) {
			expected = expected.WithAt(ref.At, value)
		}
	}
	repaired, others = state.ChangedInputs(deployed, deployedGenerations, t.inputs.generations)
	follows := repaired > 0 && others == 0 && document.Equal(resource.SpecDefinition(expected), resource.SpecDefinition(t.Unit.Spec))
	return follows, follows
}
