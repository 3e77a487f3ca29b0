package journal

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// maxRepaired limits the versions that a record keeps from earlier repairs. A consumer that has missed more needs a review.
const maxRepaired = 60

// deploymentEdits updates the deployment record in the commit of a Receipt (docs/spec/deployments.md). last is the Receipt that
// next replaces. Without one, no consumer has seen the Unit.
func (j *Journal) deploymentEdits(current *gitstate.Snapshot, result driver.Result, last, next *resource.Receipt) ([]gitstate.Edit, error) {
	name, uid := j.Unit.Name, j.Unit.Metadata.UID
	if last != nil && last.Subject.QualifiedName != name {
		name, uid = last.Subject.QualifiedName, observed.AnyUID
	} else if j.Operation == "" && !j.Repair {
		return nil, nil // the result is carried over
	}
	d, err := observed.ReadDeployment(current, name, uid)
	if err != nil {
		return nil, err
	}
	attempt, err := observed.LastAttempt(current, j.Unit.Name, j.Predecessors)
	if err != nil {
		return nil, err
	}
	before := d
	if last != nil && (j.unrecordedOutputs || attempt != nil && attempt.UnrecordedOutputs) {
		d.OutputGeneration++
	}
	if last != nil && (result.Changes.Any() || j.repairs(current) || !document.Equal(effectOf(last), effectOf(next))) {
		d.ChangeGeneration++
	}
	d.UID, d.InputGenerations, d.State, d.Deferred = j.Unit.Metadata.UID, j.Generations, result.State, j.recordable(result.Deferred)
	if j.Operation != "" { // a carried result comes from an earlier checkout
		d.CheckoutVersion = j.Checkout
	}
	switch {
	case !j.Repair || last == nil:
		d.Repaired = nil
	case last.UnitBlob != next.UnitBlob || d.OutputGeneration != before.OutputGeneration || d.ChangeGeneration != before.ChangeGeneration:
		versions := observed.Versions(j.Unit, &observed.Receipt{Receipt: last, Blob: current.BlobID(last.File), Deployment: before})
		d.Repaired = append(slices.DeleteFunc(d.Repaired, func(v string) bool { return slices.Contains(versions, v) }), versions...)
		d.Repaired = d.Repaired[max(0, len(d.Repaired)-len(versions)-maxRepaired):]
	}

	path := resource.DeploymentPath(j.Unit.Name)
	data, err := d.Encode()
	switch stored := current.BlobID(path); {
	case err != nil, stored == document.BlobID(data), stored == "" && d.Empty():
		return nil, err
	case d.Empty():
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
func Deployed(head *gitstate.Snapshot, u *observed.Unit, generations resource.Generations) (bool, error) {
	receipt, err := environment.ReceiptIn(head, u.Name)
	if err != nil || receipt == nil || receipt.UnitBlob != u.Blob {
		return false, err
	}
	if attempt, err := observed.ReadAttempt(head, u.Name); err != nil || attempt.Invalidates() {
		return false, err
	}
	d, err := observed.ReadDeployment(head, u.Name, u.Metadata.UID)
	return err == nil && Complete(d, generations), err
}

// Complete reports whether a run deferred nothing and saw the given generations of its producers.
func Complete(d resource.Deployment, generations resource.Generations) bool {
	return d.Deferred == "" && maps.Equal(d.InputGenerations, generations)
}
