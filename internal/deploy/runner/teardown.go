package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/journal"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// tearDown deletes a marked Unit that has no dependents. It runs the driver, publishes the teardown evidence and replaces the Unit with a
// tombstone. An interrupted deletion resumes after its last step.
func (w *Session) tearDown(ctx context.Context, t Task) report.UnitResult {
	e := w.executor
	s := w.scope
	result := notStarted(t, report.Waiting, nil)
	if err := errors.Join(s.RequireLiveDesired(), t.Unit.CheckMark()); err != nil {
		return result.WithErrorText(err.Error())
	}
	if !e.Drivers.Destroys(t.Unit.Kind, t.Unit.Spec) && t.evidence == nil {
		result.Reason = e.noTeardown(t)
		return result
	}
	held, refused, ok := e.lock(ctx, t)
	if !ok {
		return refused
	}
	var details *document.Node
	t.journal = w.newJournal(t, records.AttemptTeardown)
	if t.evidence == nil {
		ctx := driver.WithInheritedLock(ctx, held.file)
		var driverErr error
		result, details, driverErr = w.destroy(ctx, t)
		if result.Is(report.Unconfirmed) {
			result = t.recordStop(ctx, driverErr, result)
			e.unlockAfter(ctx, held, t, driverErr, &result)
			return result
		}
		if result.Is(report.Failed) {
			result = w.recordFailedTeardown(ctx, t, driverErr, result)
			e.unlockAfter(ctx, held, t, driverErr, &result)
			return result
		}
	}
	t.driverEnded()
	result = e.recordDeletion(ctx, t, details, result)
	e.unlockAfter(ctx, held, t, nil, &result)
	return result
}

// recordDeletion finishes the deletion of a Unit that is torn down, and returns its final result.
func (e *Executor) recordDeletion(ctx context.Context, t Task, details *document.Node, result report.UnitResult) report.UnitResult {
	ctx, cancel := pause.WithGracePeriod(ctx)
	defer cancel()
	result.Earlier.TornDown = true
	if err := e.finishTeardown(ctx, t, e.withApproval(details, result.GivenApproval)); err != nil {
		result.Earlier.Destroyed, result.Changes = result.Changes, driver.Changes{}
		return result.WithErrorText(e.Masker.String(fmt.Sprintf("it is torn down, but the deletion was not finished: %s", err)))
	}
	result.State = ""
	return result.WithOutcome(report.Destroyed, reason.Deleted.List())
}

// recordFailedTeardown records the failure of a teardown and returns its result with the remedies. If the driver does not support the
// teardown or has postponed it, nothing is recorded and the Unit waits.
func (w *Session) recordFailedTeardown(ctx context.Context, t Task, driverErr error, result report.UnitResult) report.UnitResult {
	switch message := result.Err; {
	case errors.Is(driverErr, driver.ErrUnsupported):
		result.Err = ""
		return result.WithOutcome(report.Waiting, w.executor.noTeardown(t))
	case errors.Is(driverErr, driver.ErrPostponed):
		result.Err = ""
		return result.WithOutcome(report.Waiting, reason.Text(message))
	}
	result = t.journal.Fail(ctx, driverErr, result)
	if result.Outcome == report.Failed && ctx.Err() == nil && !needsStateRecovery(driverErr) {
		result.Err += "\n" + t.teardownAdvice()
		if !t.Unit.DeliveredExternally() {
			result.Remedies = append(result.Remedies, t.remedy(remedy.StopManaging))
		}
		result.Remedies = append(result.Remedies, t.remedy(remedy.ConfirmTeardown))
		result.IgnoresFixes = t.ignoresFixes()
	}
	return result
}

// destroy runs the driver's teardown.
func (w *Session) destroy(ctx context.Context, t Task) (result report.UnitResult, details *document.Node, failure error) {
	call := func(ctx context.Context, d driver.Driver, u driver.Unit) (_ callReport, err error) {
		destroyer, ok := d.(driver.Destroyer)
		if !ok {
			return callReport{}, driver.ErrUnsupported
		}
		if err := t.journal.BeginUnannounced(ctx, d); err != nil {
			return callReport{}, err
		}
		if details, err = destroyer.Destroy(ctx, u); err != nil {
			return callReport{}, err
		}
		return callReport{changes: t.journal.Announced()}, nil
	}
	result, failure = w.reportTeardown(ctx, t, report.Destroyed, call)
	return result, details, failure
}

// FinalizeByHand finishes the deletion of a Unit that an operator tore down manually.
func (e *Executor) FinalizeByHand(ctx context.Context, t Task) error {
	held, refused, ok := e.lock(ctx, t)
	if _, remedies := refused.Reason.Apart(); len(remedies) > 0 {
		return &leases.LeasedError{Reasons: map[string]reason.List{t.Unit.Name: refused.Reason}}
	}
	if !ok {
		return fmt.Errorf("Unit %s: %s%s", t.Unit.Name, refused.Reason, refused.Err)
	}
	defer e.unlock(ctx, t.view.Scope, held)
	return e.finishTeardown(ctx, t, document.NewMap(document.NewField("tornDownByHand", document.NewBool(true))))
}

// finishTeardown publishes the evidence, if it is not there yet, and the tombstone.
func (e *Executor) finishTeardown(ctx context.Context, t Task, details *document.Node) error {
	s := t.view.Scope
	evidence := t.evidence
	if evidence == nil {
		evidence = &records.TeardownEvidence{
			Name: t.Unit.Metadata.Name, QualifiedName: t.Unit.Name, UID: t.Unit.Metadata.UID,
			DeletionGeneration: t.Unit.Metadata.Deletion.Generation,
			DesiredRevision:    t.revision(), EffectLeaseRef: s.LeaseRef(), Details: details,
		}
	}
	if err := e.RecordTeardown(ctx, s, evidence, t.predecessors()); err != nil {
		return err
	}
	return e.finalize(ctx, s, t.Unit, evidence.EffectLeaseRef)
}

// RecordTeardown publishes teardown evidence and removes the Receipt, artifacts and attempt record in the same commit, also
// those under the Unit's earlier names.
func (e *Executor) RecordTeardown(ctx context.Context, s *environment.Scope, evidence *records.TeardownEvidence, predecessors []string) error {
	data, err := evidence.Encode()
	if err != nil {
		return err
	}
	message := fmt.Sprintf("Record teardown of %s generation %d", evidence.QualifiedName, evidence.DeletionGeneration)
	result, err := e.Environments.Queue.Update(ctx, s.Refs.Observed, func(current *gitstate.Snapshot) ([]push.Change, error) {
		edits := journal.RemovalEdits(current, append([]string{evidence.QualifiedName}, predecessors...)...)
		if current.BlobID(evidence.Path()) == "" {
			edits = append(edits, gitstate.Edit{Path: evidence.Path(), Content: data})
		}
		return []push.Change{{Message: message, SharedSubject: "Record teardown of %d Units", Edits: edits}}, nil
	})
	if err != nil {
		return fmt.Errorf("publish the teardown evidence: %w", err)
	}
	e.emitCommit("observed", s.Refs.Observed, result, message)
	return nil
}

// finalize replaces a destroyed Unit with its tombstone. It needs no gate, because the deletion mark was reviewed.
func (e *Executor) finalize(ctx context.Context, s *environment.Scope, u *observed.Unit, leaseRef string) error {
	tombstone := &records.Tombstone{
		GVK: u.GVK(), Name: u.Metadata.Name, QualifiedName: u.Name, UID: u.Metadata.UID, DeletionGeneration: u.Metadata.Deletion.Generation,
		EffectLeaseRef: leaseRef,
	}
	message := "Finalize deletion of Unit " + u.Name
	result, err := e.Environments.Queue.Update(ctx, s.Refs.Desired, func(current *gitstate.Snapshot) ([]push.Change, error) {
		switch blob := current.BlobID(u.Path); {
		case blob == "" && current.BlobID(tombstone.Path()) != "": // another run finalized it
			return nil, nil
		case blob != u.Blob:
			return nil, fmt.Errorf("%s changed on %s while the Unit was torn down; a deleting resource is frozen", u.Path, s.Refs.Desired)
		}
		var state *observed.State // needed only for a Unit with an owner
		together := "Finalize deletion of %d Units"
		tombstone.Partition = u.Metadata.Partition()
		if u.Metadata.Owner != nil {
			var err error
			if state, err = e.Environments.LoadDesired(s, current); err != nil {
				return nil, err
			}
			tombstone.Partition = state.Roots.PartitionOf(u)
			together = "" // a commit of its own, because removing a Stack's last Unit also removes the Stack
		}
		data, err := tombstone.Encode()
		if err != nil {
			return nil, err
		}
		edits := []gitstate.Edit{
			{Path: u.Path, Delete: true},
			{Path: resource.MaterializedPath + "/" + u.Name, Delete: true},
			{Path: references.Path(u.Name), Delete: true},
			{Path: tombstone.Path(), Content: data},
		}
		blocks, err := finalizer.WithoutBlock(current, u.Name)
		if err != nil {
			return nil, err
		}
		roots, err := finalizer.Cascade(current, state, u)
		return []push.Change{{Message: message, SharedSubject: together, Edits: slices.Concat(edits, blocks, roots)}}, err
	})
	if err != nil {
		return fmt.Errorf("finalize the deletion: %w", err)
	}
	e.emitCommit("desired", s.Refs.Desired, result, message)
	return nil
}

// emitCommit reports the commit of an update, if any.
func (e *Executor) emitCommit(plane, ref string, result push.Result, message string) {
	if n := len(result.Commits); n > 0 {
		e.Emit(report.RefUpdated{Plane: plane, Ref: ref, Old: result.Before.Revision(), New: result.Commits[n-1],
			Message: message})
	}
}

// noTeardown returns the remedy for a Unit that no driver can tear down.
func (e *Executor) noTeardown(t Task) reason.List {
	why := cmp.Or(e.Drivers.Retention(t.Unit.Kind, t.Unit.Spec), "drivers of kind "+t.Unit.Kind+" do not tear down")
	return reason.List{{Kind: reason.NoTeardown, Detail: why, Unit: t.Unit.Name, Remedy: new(t.remedy(remedy.ConfirmTeardown))}}
}
