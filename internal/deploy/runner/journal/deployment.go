package journal

import (
	"cmp"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// maxRepaired limits the versions that a record keeps from earlier repairs. A consumer that has missed more needs a review.
const maxRepaired = 60

// deploymentEdits returns the edits that update the Unit's deployment record in the commit of the Receipt next. The record holds the
// facts about a run for which a Receipt has no field.
//
// Among them are two counters, from which other Units learn that they must run again. OutputGeneration counts the runs that changed
// outputs which the Receipt does not record, and ChangeGeneration the runs that changed anything. last is the Receipt that next replaces.
// If it is nil, no consumer has seen the Unit, so the counters do not advance. A rerun that is not zero replaces the recorded one.
func (j *Journal) deploymentEdits(current *gitstate.Snapshot, result driver.Result, last, next *resource.Receipt,
	rerun resource.RunStamp) ([]gitstate.Edit, error) {
	name := j.Unit.Name
	uid := j.Unit.Metadata.UID
	if last != nil && last.Subject.QualifiedName != name {
		// The Unit was renamed, so continue the record of its former name.
		name = last.Subject.QualifiedName
		uid = observed.AnyUID
	} else if j.Operation == "" && !j.Repair {
		return nil, nil // no driver ran: the last result is recorded for a new document
	}
	record, err := observed.ReadDeployment(current, name, uid)
	if err != nil {
		return nil, err
	}
	attempt, err := observed.LastAttempt(current, j.Unit.Name, j.Predecessors)
	if err != nil {
		return nil, err
	}
	before := record
	if last != nil {
		earlierUnrecordedOutputs := attempt != nil && attempt.UnrecordedOutputs
		if j.unrecordedOutputs || earlierUnrecordedOutputs {
			record.OutputGeneration++
		}
		if result.Changes.Any() || j.followsInvalidation(current) || !document.Equal(effectOf(last), effectOf(next)) {
			record.ChangeGeneration++
		}
	}
	record.UID = j.Unit.Metadata.UID
	record.InputGenerations = j.Generations
	record.State = result.State
	record.Rerun = cmp.Or(rerun, record.Rerun)
	record.Deferred = j.recordable(result.Deferred)
	if j.Operation != "" { // if no driver ran, the result is still that of the recorded checkout and versions
		record.CheckoutVersion = j.Checkout
		record.SecretCounts = result.SecretCounts
		record.Versions = j.Versions
	}
	if j.Reads != nil {
		record.Reads = j.Reads
	}
	generationAdvanced := record.OutputGeneration != before.OutputGeneration || record.ChangeGeneration != before.ChangeGeneration
	switch {
	case !j.Repair || last == nil:
		record.Repaired = nil
	case last.UnitBlob != next.UnitBlob || generationAdvanced:
		// List the Receipt and the generations that this repair replaces. A consumer that last ran with one of them can then tell that
		// only repairs have changed its inputs, and needs no review.
		versions := observed.Versions(j.Unit, &observed.Receipt{Receipt: last, Blob: current.BlobID(last.File), Deployment: before})
		record.Repaired = append(slices.DeleteFunc(record.Repaired, func(v string) bool { return slices.Contains(versions, v) }), versions...)
		record.Repaired = record.Repaired[max(0, len(record.Repaired)-len(versions)-maxRepaired):]
	}
	return deploymentFileEdits(current, j.Unit.Name, record)
}

// deploymentFileEdits returns the edit that stores a Unit's deployment record, or none if it is unchanged. An empty record has
// no file.
func deploymentFileEdits(current *gitstate.Snapshot, unit string, record records.Deployment) ([]gitstate.Edit, error) {
	data, err := record.Encode()
	if err != nil {
		return nil, err
	}
	path := records.DeploymentPath(unit)
	switch stored := current.BlobID(path); {
	case stored == document.BlobID(data), stored == "" && record.Empty():
		return nil, nil
	case record.Empty():
		return []gitstate.Edit{{Path: path, Delete: true}}, nil
	}
	return []gitstate.Edit{{Path: path, Content: data}}, nil
}

// effectOf returns a Receipt's result without the source commit, which also moves when a run changes nothing.
func effectOf(r *resource.Receipt) *document.Node {
	result := r.SemanticResult()
	if applied := result.Get("applied"); applied.Has("sourceRevision") {
		return result.With("applied", applied.Without("sourceRevision"))
	}
	return result
}

// Deployed reports whether a head of the observed branch shows a complete run of the Unit with the given inputs.
func Deployed(head *gitstate.Snapshot, u *observed.Unit, generations records.Generations) (bool, error) {
	receipt, err := environment.ReceiptIn(head, u.Name)
	if err != nil || receipt == nil || receipt.UnitBlob != u.Blob {
		return false, err
	}
	if attempt, err := observed.ReadAttempt(head, u.Name); err != nil || attempt.Invalidates() {
		return false, err
	}
	record, err := observed.ReadDeployment(head, u.Name, u.Metadata.UID)
	if err != nil {
		return false, err
	}
	return Complete(record, generations), nil
}

// Complete reports whether a run deferred nothing and saw the given generations of its producers.
func Complete(record records.Deployment, generations records.Generations) bool {
	return record.Deferred == "" && maps.Equal(record.InputGenerations, generations)
}
