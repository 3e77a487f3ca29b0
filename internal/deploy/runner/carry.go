package runner

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
)

// A CarriedReceipt is the Receipt that records a Unit's last result for its new document. It is not published yet. No driver runs for it, so it
// needs no lease: PublishCarried refuses it if another run has touched the Unit.
type CarriedReceipt struct {
	// Result is the Unit's result once the Receipt is published.
	Result
	Change push.Change
}

// Carry returns the carried Receipt of a task. leases has the head of the lease branch. ok is false if the task has to go through Run,
// which also reports any error.
func (w *Session) Carry(ctx context.Context, t Task, leases map[string]*gitstate.Snapshot) (_ CarriedReceipt, ok bool) {
	if t.Equal != CarryEqual || !t.MayRestamp() || t.view.Rules.CheckWritable() != nil {
		return CarriedReceipt{}, false
	}
	renamed := t.receipt.Subject.QualifiedName != t.Unit.Name // its former name may be leased or blocked
	if renamed || t.receipt.UnitBlob == t.Unit.Blob || isLeased(w.scope, leases, t.Unit.Name) {
		return CarriedReceipt{}, false
	}
	e := w.executor
	if unsaved, err := e.Unsaved.Reason(w.scope, t.Unit.Name); err != nil || unsaved != nil {
		return CarriedReceipt{}, false
	}
	evidence := t.lastDeployment()
	path, change, err := w.newJournal(t, "").Carry(t.view.Observed, t.view.Desired, evidence.Result, e.controllerOf(ctx, "", evidence))
	if err != nil {
		return CarriedReceipt{}, false
	}
	result := t.restamped()
	result.State, result.Receipt = report.Clean, path
	return CarriedReceipt{Result: Result{UnitResult: result}, Change: change}, true
}

// ErrOvertaken refuses carried Receipts, because another run has changed a fact that they rest on.
var ErrOvertaken = errors.New("another run has changed a carried Unit")

// PublishCarried publishes carried Receipts in one commit, and returns their results. base is the published view that the first of them was
// made on. desired is base.Desired, or the last of the unpublished commits that the Receipts name, and is part of the same atomic push.
//
// The push is a compare-and-swap. It requires that the desired and the hold branch are as in base, that no Unit has a lease, and that no
// other run has written a Unit's Receipt, attempt record or deployment record. Otherwise the error is ErrOvertaken.
func (w *Session) PublishCarried(ctx context.Context, base *environment.View, desired *gitstate.Snapshot, carried []CarriedReceipt) ([]Result, error) {
	store, refs := w.executor.store, base.Refs
	pins := append(base.LeasePins(), base.HoldRef())
	if !base.Gated() { // a gated branch is protected against every push
		pins = append(pins, refs.Desired)
	}
	changes := make([]push.Change, len(carried))
	for i, c := range carried {
		changes[i] = c.Change
	}
	change := push.Combine(changes)
	var before, after *gitstate.Snapshot
	err := w.executor.Environments.Queue.UpdateJointly(ctx, []string{refs.Desired, refs.Observed}, pins,
		func(heads map[string]*gitstate.Snapshot) ([]*gitstate.Snapshot, error) {
			before = heads[refs.Observed]
			touched := func(c CarriedReceipt) bool {
				return isLeased(w.scope, heads, c.Unit) || c.rewritten(base.Observed, before)
			}
			if before == nil || !base.At(heads[refs.Desired], heads[base.HoldRef()]) || slices.ContainsFunc(carried, touched) {
				return nil, ErrOvertaken
			}
			tree, err := store.Committer.BuildTree(before, change.Edits)
			if err != nil {
				return nil, err
			}
			after, err = store.Committer.Commit(ctx, tree, []string{before.Revision()}, change.Message)
			return []*gitstate.Snapshot{desired, after}, err
		})
	if err != nil {
		return nil, err
	}
	w.executor.Emit(report.RefUpdated{Plane: "observed", Ref: refs.Observed, Old: before.Revision(), New: after.Revision(), Message: change.Message})
	results := make([]Result, len(carried))
	for i, c := range carried {
		results[i] = c.Result
		results[i].ReceiptRevision = after.Revision()
	}
	return results, nil
}

// rewritten reports whether a record of the Unit, or a file that its Receipt edits, differs between two observed commits.
func (c CarriedReceipt) rewritten(then, now *gitstate.Snapshot) bool {
	paths := append(resource.Representations(resource.UnitsPath+"/"+c.Unit), records.AttemptPath(c.Unit), records.DeploymentPath(c.Unit))
	for _, edit := range c.Change.Edits {
		paths = append(paths, edit.Path)
	}
	return slices.ContainsFunc(paths, func(path string) bool { return then.BlobID(path) != now.BlobID(path) })
}

// isLeased reports whether the lease branch among heads has a lease of a Unit, even an unreadable one.
func isLeased(s *environment.Scope, heads map[string]*gitstate.Snapshot, unit string) bool {
	if s.Leases == nil || heads[s.Leases.Ref()] == nil {
		return false
	}
	held, err := lease.Find(heads[s.Leases.Ref()], unit)
	return held != nil || err != nil
}
