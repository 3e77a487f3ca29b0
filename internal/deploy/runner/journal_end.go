package runner

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// fail records why the task did not succeed and adds the record to its result. cause is nil if the driver was never called.
func (j *journal) fail(ctx context.Context, cause error, result *report.UnitResult) {
	if stopped := (*stoppedError)(nil); errors.As(cause, &stopped) && !j.begun {
		result.Outcome, result.Err, result.Reason = report.Waiting, "", stopped.reason
		if stopped.deployed {
			result.Outcome, result.State = report.Unchanged, report.Clean
		}
		return
	}
	if ctx.Err() != nil && !j.begun {
		return // a cancelled job has seconds left, and this Unit neither failed nor changed
	}
	if failed := (*driver.Error)(nil); errors.As(cause, &failed) && failed.Op != "" {
		j.step = j.recordable(failed.Op)
	}
	if result.Blocked {
		j.step = report.ReviewStep
	}
	outcome := outcomeOf(ctx, cause)
	ctx, cancel := pause.AfterEffect(ctx)
	defer cancel()
	var record *resource.Attempt
	refs := j.scope.Refs
	_, err := j.executor.store.Publisher.UpdateReading(ctx, refs.Observed, []string{refs.Desired},
		func(current *gitstate.Snapshot, heads map[string]*gitstate.Snapshot) ([]gitstate.Change, error) {
			if desired := heads[refs.Desired]; desired == nil || !slices.ContainsFunc(
				resource.Representations(resource.UnitsPath+"/"+j.unit.Name), func(path string) bool { return desired.BlobID(path) != "" }) {
				return nil, nil // the Unit was finalized meanwhile, so no run would remove the record
			}
			previous, err := observed.ReadAttempt(current, j.unit.Name)
			if err != nil {
				return nil, err
			}
			record = j.record(previous, outcome)
			return j.change(current, record, "Record unsuccessful")
		})
	result.LastFailure = report.FailureOf(record)
	if err != nil {
		// Only the details are lost: BeginChange has already invalidated the Receipt if that was necessary.
		j.executor.Emit(report.Problem{Severity: report.Warning, Unit: j.unit.Name,
			Message: "the details of its failure were not recorded: " + err.Error()})
	}
}

func outcomeOf(ctx context.Context, cause error) resource.AttemptOutcome {
	switch {
	case errors.Is(cause, errOverlapped):
		return resource.AttemptOverlapped
	case errors.Is(cause, driver.ErrIncomplete):
		return resource.AttemptPartial
	case errors.Is(cause, context.DeadlineExceeded), errors.Is(ctx.Err(), context.DeadlineExceeded):
		return resource.AttemptTimedOut
	case ctx.Err() != nil:
		return resource.AttemptCancelled
	}
	return resource.AttemptFailed
}

// errOverlapped refuses the Receipt of a run that cannot know whether its changes were the last ones.
var errOverlapped = errors.New("another run worked on the Unit at the same time; " +
	"run converge again, and set spec.effectLease in the Project to prevent this")

// succeed returns the edits that remove the attempt record in the commit of a Receipt. receipt is the Unit's Receipt in
// current, and moved reports that the task's document is no longer the desired one.
func (j *journal) succeed(current *gitstate.Snapshot, receipt *resource.Receipt, moved bool) ([]gitstate.Edit, error) {
	attempt, err := observed.ReadAttempt(current, j.unit.Name)
	switch {
	case err != nil:
		return nil, err
	case moved && !j.begun: // the newer document may have been deployed since the driver looked
		return nil, j.superseded()
	case !j.begun && j.overtaken(current, attempt, receipt):
		return nil, &stoppedError{reason: "another run changed it after its driver had found nothing to do; run converge again"}
	case attempt == nil && j.begun && (receipt == nil || receipt.UnitBlob != j.unit.Blob):
		return nil, errOverlapped // another run removed our record
	case attempt == nil:
		return nil, nil
	case j.operation == "" && attempt.Dirty: // a result that is carried over repairs nothing
		return nil, errOverlapped
	case j.begun && (attempt.UnitBlob != j.unit.Blob || attempt.DesiredRevision != j.series):
		return nil, errOverlapped
	}
	edits := []gitstate.Edit{{Path: resource.AttemptPath(j.unit.Name), Delete: true}}
	if current.BlobID(branchMarker) != "" {
		edits = append(edits, gitstate.Edit{Path: branchMarker, Delete: true})
	}
	return edits, nil
}

// overtaken reports whether another run has started an attempt, or deployed a different document, since the task was made.
func (j *journal) overtaken(current *gitstate.Snapshot, attempt *resource.Attempt, receipt *resource.Receipt) bool {
	isNew := func(path string) bool { return j.unlocked != nil && j.unlocked.BlobID(path) != current.BlobID(path) }
	return attempt.Invalidates() && isNew(resource.AttemptPath(j.unit.Name)) ||
		receipt != nil && receipt.UnitBlob != j.unit.Blob && isNew(receipt.File)
}

// checkNewest refuses to replace a Receipt that another run wrote since the task was made: its result may be the newer one.
func (j *journal) checkNewest(current *gitstate.Snapshot, receipt *resource.Receipt) error {
	switch {
	case j.unlocked == nil || j.unlocked.BlobID(receipt.File) == current.BlobID(receipt.File):
		return nil
	case j.begun:
		return errOverlapped
	}
	return &stoppedError{reason: deployedElsewhere, deployed: true}
}

// repairs reports whether the task follows a run that invalidated the Unit's Receipt.
func (j *journal) repairs(current *gitstate.Snapshot) bool {
	if j.begun {
		return j.found.Invalidates()
	}
	attempt, err := observed.ReadAttempt(current, j.unit.Name)
	return err == nil && attempt.Invalidates()
}
