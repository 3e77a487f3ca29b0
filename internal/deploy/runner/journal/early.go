package journal

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An earlyRecord is an attempt record that was pushed with the Unit's lease, before the driver started. It saves the push in
// BeginChange. If the driver changes nothing, the record that it replaced counts again.
type earlyRecord struct {
	push *push.Extra
	// blob is the blob ID of the pushed record.
	blob string
	// replaced is the Unit's record before the push, and replacedData is its file. Both are nil if there was none.
	replaced     *records.Attempt
	replacedData []byte
}

// StartEarly returns the attempt record to push with the Unit's lease. An attempt record marks the Unit's Receipt as stale, so it is
// written this early only if the Unit has no Receipt for its desired document anyway. The caller must call Withdraw before it releases
// the lease.
func (j *Journal) StartEarly() *push.Extra {
	refs := j.Scope.Refs
	early := &earlyRecord{}
	build := func(current *gitstate.Snapshot, heads map[string]*gitstate.Snapshot) ([]push.Change, error) {
		if _, moved := j.revisionHolding(heads[refs.Desired]); moved || len(j.Predecessors) > 0 {
			return nil, nil
		}
		receipt, err := environment.ReceiptIn(current, j.Unit.Name)
		if err != nil {
			return nil, err
		}
		if receipt != nil && receipt.UnitBlob == j.Unit.Blob {
			return nil, nil
		}
		if early.replaced, err = observed.ReadAttempt(current, j.Unit.Name); err != nil {
			return nil, err
		}
		if early.replaced != nil {
			if early.replacedData, err = current.ReadFile(records.AttemptPath(j.Unit.Name)); err != nil {
				return nil, err
			}
		}
		attempt := j.record(early.replaced, records.AttemptStarted)
		data, err := attempt.Encode()
		if err != nil {
			return nil, err
		}
		early.blob = document.BlobID(data)
		return j.writeAttempt(attempt, "Start")
	}
	early.push = &push.Extra{Ref: refs.Observed, Others: []string{refs.Desired}, Build: build}
	j.early = early
	return early.push
}

// startedEarly reports whether the Unit's record in current is this task's early one.
func (j *Journal) startedEarly(current *gitstate.Snapshot) bool {
	return j.early != nil && j.early.push.Published() && current.BlobID(records.AttemptPath(j.Unit.Name)) == j.early.blob
}

// previousAttempt returns the Unit's record in current as if this task had not written an early one.
func (j *Journal) previousAttempt(current *gitstate.Snapshot) (*records.Attempt, error) {
	if j.startedEarly(current) {
		return j.early.replaced, nil
	}
	return observed.LastAttempt(current, j.Unit.Name, j.Predecessors)
}

// Withdraw undoes the early record of a task that ends without a change and without a result. release is the release of the
// lease, which is sent in the same push if possible.
func (j *Journal) Withdraw(ctx context.Context, release *push.Extra) error {
	if j.early == nil || !j.early.push.Published() || j.begun {
		return nil
	}
	_, err := j.Environments.Queue.UpdateWith(ctx, j.Scope.Refs.Observed, nil, release,
		func(current *gitstate.Snapshot, _ map[string]*gitstate.Snapshot) ([]push.Change, error) {
			if !j.startedEarly(current) {
				return nil, nil
			}
			edit := gitstate.Edit{Path: records.AttemptPath(j.Unit.Name), Delete: true}
			if j.early.replaced != nil {
				edit = gitstate.Edit{Path: edit.Path, Content: j.early.replacedData}
			}
			return []push.Change{j.attemptChange("Withdraw", edit)}, nil
		})
	return err
}
