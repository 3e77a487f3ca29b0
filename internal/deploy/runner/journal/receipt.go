package journal

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A ConflictError refuses a second, different result for the same desired Unit.
type ConflictError struct{ Environment, Unit string }

func (e *ConflictError) Error() string {
	return fmt.Sprintf("Unit %s: the driver's result differs from the recorded one of the same desired document, so the Receipt was left as it is; "+
		"change the Unit or what it reads; %s", e.Unit, e.Offered()[0])
}

// Offered implements remedy.Offerer.
func (e *ConflictError) Offered() []remedy.Remedy {
	return []remedy.Remedy{{Operation: remedy.AcceptResult, Environment: e.Environment, Name: e.Unit}}
}

// Published locates a Receipt on the observed branch.
type Published struct {
	Path, Revision string
	// Moved reports that the desired document changed while the driver ran, so the Receipt is already outdated.
	Moved bool
}

// A Replacement allows a result to differ from the one recorded for the same desired document.
type Replacement struct {
	// Outputs allows a new result for a Unit without Artifacts.
	Outputs bool
	// Anything allows any new result, including new Artifacts.
	Anything bool
}

// Publish commits the Unit's Receipt and Artifacts and ends its attempt. release is the release of the lease, or nil. It is sent in the
// same push if possible.
func (j *Journal) Publish(ctx context.Context, evidence driver.Result, controller *document.Node, may Replacement,
	release *push.Extra) (Published, error) {
	refs := j.Scope.Refs
	var out receiptCommit
	result, err := j.Environments.Queue.UpdateWith(ctx, refs.Observed, []string{refs.Desired}, release,
		func(current *gitstate.Snapshot, heads map[string]*gitstate.Snapshot) (_ []push.Change, err error) {
			out, err = j.receiptCommit(current, heads[refs.Desired], evidence, controller, may, release != nil)
			if err != nil || len(out.change.Edits) == 0 {
				return nil, err
			}
			return []push.Change{out.change}, nil
		})
	if err != nil {
		return Published{}, err
	}
	j.early = nil
	out.Revision = result.After.Revision()
	if n := len(result.Commits); n > 0 {
		j.Emit(report.RefUpdated{Plane: "observed", Ref: refs.Observed, Old: result.Before.Revision(), New: result.Commits[n-1],
			Message: out.change.Message})
		if len(out.replacedFields) > 0 {
			j.Emit(report.Notef("RECORDED", "%s has a new result, which replaces the recorded one: %s; Units that read it get it with the next converge",
				j.Unit.Name, wording.List(out.replacedFields)))
		}
	}
	return out.Published, nil
}

// Carry returns the path of a Receipt for which no driver ran, and the change that Publish would commit on the given heads of the observed
// and the desired branch. It publishes nothing.
func (j *Journal) Carry(current, desired *gitstate.Snapshot, last driver.Result, controller *document.Node) (string, push.Change, error) {
	out, err := j.receiptCommit(current, desired, last, controller, Replacement{}, false)
	return out.Path, out.change, err
}

// A receiptCommit is the change that records a result. It has no edits if the branch records that result already.
type receiptCommit struct {
	Published
	change push.Change
	// replacedFields are those in which the result differs from the recorded one of the same document.
	replacedFields []string
}

// receiptCommit builds the commit of a result on the heads of the observed and the desired branch. releases is set if its push ends a lease.
func (j *Journal) receiptCommit(current, desired *gitstate.Snapshot, evidence driver.Result, controller *document.Node, may Replacement,
	releases bool) (out receiptCommit, err error) {
	format := j.Scope.Project.WriteFormat
	artifacts, files, err := j.describeArtifacts(evidence, format)
	if err != nil {
		return out, err
	}
	revision, superseded := j.revisionHolding(desired)
	out.Published = Published{Path: resource.UnitPath(j.Unit.Name, format), Moved: superseded}
	existing, err := environment.ReceiptIn(current, j.Unit.Name)
	if err != nil {
		return out, err
	}
	if controller, err = j.withLastRun(controller, current, desired, existing); err != nil {
		return out, err
	}
	receipt, err := resource.NewReceipt(j.Unit.Unit, j.Unit.Name, j.Unit.Blob, revision, controller, evidence.Result, artifacts)
	if err != nil {
		return out, fmt.Errorf("Unit %s: the driver's result is not valid: %w", j.Unit.Name, err)
	}
	out.change = push.Change{Message: fmt.Sprintf("Observe %s at %s", j.Unit.Name, revision), SharedSubject: "Observe %d Units"}
	ended, err := j.endAttempt(current, existing, superseded)
	if err != nil {
		return out, err
	}
	intact, err := j.isIntact(current, existing)
	if err != nil {
		return out, err
	}
	// An equal Receipt keeps its bytes, so that its consumers do not run again. A carried one may name an earlier source commit.
	keepsReceipt := intact && document.Equal(effectOf(existing), effectOf(receipt))
	records, err := j.recordEdits(current, desired, evidence, existing, receipt, resource.RunStamp{})
	if err != nil {
		return out, err
	}
	// Its time is then outdated. That of this run is recorded if it needs no push of its own.
	pushesAnyway := len(ended)+len(records) > 0 || (j.Reapply && releases)
	if driverRan := j.Operation != ""; keepsReceipt && driverRan && pushesAnyway {
		rerun := resource.RunStamp{Time: j.Now().UTC().Format(time.RFC3339), URL: j.RunURL}
		if records, err = j.recordEdits(current, desired, evidence, existing, receipt, rerun); err != nil {
			return out, err
		}
	}
	out.change.Edits = slices.Concat(ended, records)
	if keepsReceipt {
		out.Path = existing.File
		return out, nil
	}
	if intact {
		if err := j.checkReplacement(current, existing, may, len(artifacts) > 0); err != nil {
			return out, err
		}
		out.replacedFields = changedFields(existing.Result, evidence.Result)
	}
	data, err := receipt.Encode(format)
	if err != nil {
		return out, err
	}
	out.change.Edits = append(out.change.Edits, receiptEdits(current, j.Unit.Name, out.Path, data, files)...)
	return out, nil
}

// withLastRun adds the last driver run to the status.controller of a task that has skipped its driver. existing is as for recordEdits.
func (j *Journal) withLastRun(controller *document.Node, current, desired *gitstate.Snapshot, existing *resource.Receipt) (*document.Node, error) {
	if j.Operation != "" {
		return controller, nil
	}
	inherited, _, err := j.takeOver(current, desired)
	last := cmp.Or(existing, inherited)
	if err != nil || last == nil {
		return controller, err
	}
	return resource.WithLastRun(controller, last.Run()), nil
}

// recordEdits returns the edits that go with the Receipt next: they update the Unit's inventory and deployment record, and take over the
// records under its former names. existing is the Unit's Receipt in current, or nil. rerun is as for deploymentEdits.
func (j *Journal) recordEdits(current, desired *gitstate.Snapshot, evidence driver.Result,
	existing, next *resource.Receipt, rerun resource.RunStamp) ([]gitstate.Edit, error) {
	inventory, err := inventoryEdits(current, j.Unit, evidence.Inventory)
	if err != nil {
		return nil, err
	}
	inherited, predecessorRemovals, err := j.takeOver(current, desired)
	if err != nil {
		return nil, err
	}
	deployment, err := j.deploymentEdits(current, evidence, cmp.Or(existing, inherited), next, rerun)
	if err != nil {
		return nil, err
	}
	moves, err := j.movesEdits(current, moved.Step{})
	if err != nil {
		return nil, err
	}
	return slices.Concat(predecessorRemovals, inventory, deployment, moves), nil
}

// isIntact reports whether a Receipt, which may be nil, is for the task's document and matches its Artifact files. Any other Receipt
// is written again.
func (j *Journal) isIntact(current *gitstate.Snapshot, receipt *resource.Receipt) (bool, error) {
	if receipt == nil || receipt.UnitBlob != j.Unit.Blob {
		return false, nil
	}
	if len(receipt.Artifacts) == 0 {
		return true, nil
	}
	return artifactsMatch(current, j.Unit.Name, receipt)
}

// checkReplacement returns an error unless a different result may replace the Receipt that exists for the same document.
func (j *Journal) checkReplacement(current *gitstate.Snapshot, existing *resource.Receipt, may Replacement, hasArtifacts bool) error {
	if hasArtifacts {
		// Consumers have pinned the Artifacts, so they change only on request.
		if may.Anything {
			return nil
		}
		return &ConflictError{Environment: j.Scope.Environment, Unit: j.Unit.Name}
	}
	if err := j.checkNewest(current, existing); err != nil {
		return err
	}
	// A run after a failed attempt may replace resources and so change outputs.
	if may.Anything || may.Outputs || j.followsInvalidation(current) {
		return nil
	}
	return &ConflictError{Environment: j.Scope.Environment, Unit: j.Unit.Name}
}

// revisionHolding returns the desired commit to record: the head if it still has the document, else the task's revision.
func (j *Journal) revisionHolding(head *gitstate.Snapshot) (revision string, superseded bool) {
	if head != nil && head.BlobID(j.Unit.Path) == j.Unit.Blob {
		return head.Revision(), false
	}
	return j.Revision, true
}

// describeArtifacts turns the driver's artifacts into files and descriptors; they must be exactly the declared ones.
func (j *Journal) describeArtifacts(evidence driver.Result, format document.Format) ([]resource.ArtifactDescriptor, map[string][]byte, error) {
	kind, _ := resource.UnitKindOf(j.Unit.Kind)
	if len(evidence.Artifacts) != len(kind.Artifacts) {
		return nil, nil, fmt.Errorf("Unit %s: the driver returned %d artifacts, kind %s declares %d", j.Unit.Name,
			len(evidence.Artifacts), kind.Kind, len(kind.Artifacts))
	}
	if len(kind.Artifacts) == 0 {
		return nil, nil, nil
	}
	producer, err := resource.ProducerOf(j.Unit.Unit, j.Unit.Name)
	if err != nil {
		return nil, nil, err
	}
	var descriptors []resource.ArtifactDescriptor
	files := map[string][]byte{}
	for _, name := range slices.Sorted(maps.Keys(kind.Artifacts)) {
		payload, ok := evidence.Artifacts[name]
		if !ok {
			return nil, nil, fmt.Errorf("Unit %s: the driver did not return the artifact %q", j.Unit.Name, name)
		}
		artifact, err := resource.NewArtifact(kind.Artifacts[name], name, producer, payload)
		if err != nil {
			return nil, nil, fmt.Errorf("Unit %s: artifact %s: %w", j.Unit.Name, name, err)
		}
		descriptor, data, err := artifact.Describe(format)
		if err != nil {
			return nil, nil, err
		}
		descriptors = append(descriptors, descriptor)
		files[descriptor.Path] = data
	}
	return descriptors, files, nil
}

// receiptEdits writes a Receipt and its Artifacts, and removes other formats of the Receipt and stale Artifacts.
func receiptEdits(tree *gitstate.Snapshot, name, path string, data []byte, artifacts map[string][]byte) []gitstate.Edit {
	var edits []gitstate.Edit
	for _, other := range resource.Representations(resource.UnitsPath + "/" + name) {
		if _, exists := tree.Blob(other); exists && other != path {
			edits = append(edits, gitstate.Edit{Path: other, Delete: true})
		}
	}
	for _, f := range tree.Files(resource.ArtifactsPath + "/" + name) {
		if _, kept := artifacts[f.Path]; !kept {
			edits = append(edits, gitstate.Edit{Path: f.Path, Delete: true})
		}
	}
	edits = append(edits, gitstate.Edit{Path: path, Content: data})
	for _, p := range slices.Sorted(maps.Keys(artifacts)) {
		edits = append(edits, gitstate.Edit{Path: p, Content: artifacts[p]})
	}
	return edits
}

// artifactsMatch reports whether a Unit's Artifact files match its Receipt exactly.
func artifactsMatch(tree *gitstate.Snapshot, name string, r *resource.Receipt) (bool, error) {
	var described, files []string
	for _, d := range r.Artifacts {
		described = append(described, d.Path)
		if _, there := tree.Blob(d.Path); !there {
			return false, nil
		}
		data, err := tree.ReadFile(d.Path)
		if err != nil {
			return false, err
		}
		if resource.ContentHash(data) != d.Digest {
			return false, nil
		}
	}
	for _, f := range tree.Files(resource.ArtifactsPath + "/" + name + "/") {
		files = append(files, f.Path)
	}
	slices.Sort(described)
	slices.Sort(files)
	return slices.Equal(described, files), nil
}

// changedFields names the fields and outputs that differ between two results.
func changedFields(was, now *document.Node) []string {
	var out []string
	for _, f := range now.Fields() {
		old := was.Get(f.Key)
		if document.Equal(old, f.Value) {
			continue
		}
		if f.Key != "outputs" {
			out = append(out, f.Key)
			continue
		}
		for _, value := range f.Value.Fields() {
			if !document.Equal(old.Get(value.Key), value.Value) {
				out = append(out, "outputs "+value.Key)
			}
		}
	}
	return out
}
