package runner

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A ConflictError refuses a second, different result for the same desired Unit (chapter D, 4.3). The effect happened; the
// recorded evidence stays.
type ConflictError struct{ Unit string }

func (e *ConflictError) Error() string {
	return fmt.Sprintf("Unit %s: the driver's result differs from the recorded one of the same desired document, so the Receipt was left as it is; "+
		"accept the new one with reconcile --reapply --accept-new-result, or change the Unit (or what it reads)", e.Unit)
}

// publishedReceipt is what publishing a Receipt came to.
type publishedReceipt struct {
	path     string
	revision string // of the observed ref
	kept     bool   // an equal Receipt was there
	// moved tells that the Unit's desired document changed while the driver ran: the Receipt is evidence of what was.
	moved bool
}

// publishReceipt publishes the Receipt and the artifacts of one Unit (chapter D, sections 4 and 5). Receipts of other Units that
// others publish meanwhile are kept. It goes on, for a while, when ctx was cancelled: the effect has happened.
func (e *Executor) publishReceipt(ctx context.Context, s *environment.Scope, t Task, evidence driver.Result) (publishedReceipt, error) {
	ctx, cancel := pause.AfterEffect(ctx)
	defer cancel()
	artifacts, files, err := describeArtifacts(t, evidence, s.Project.WriteFormat)
	if err != nil {
		return publishedReceipt{}, err
	}
	controller := resource.Controller{Version: e.Controller.Version, Revision: e.controllerRevision(ctx),
		ObservedAt: e.Now(), WorkflowURL: e.Controller.WorkflowURL, Lease: t.lease}
	var out publishedReceipt
	var message string
	var renewed []string
	result, err := e.store.Publisher.UpdateReading(ctx, s.Refs.Observed, []string{s.Refs.Desired},
		func(current *gitstate.Snapshot, heads map[string]*gitstate.Snapshot) ([]gitstate.Change, error) {
			var revision string
			out = publishedReceipt{path: resource.ReceiptPath(t.Unit.Name, s.Project.WriteFormat)}
			revision, out.moved = revisionHolding(heads[s.Refs.Desired], t)
			receipt, err := resource.NewReceipt(t.Unit.Unit, t.Unit.Name, t.Unit.Blob, revision, e.withApproval(controller.Node(), t.approval),
				evidence.Result, artifacts)
			if err != nil {
				return nil, fmt.Errorf("Unit %s: the driver's result is not valid: %w", t.Unit.Name, err)
			}
			existing, err := existingReceipt(current, t.Unit.Name)
			if err != nil {
				return nil, err
			}
			message = fmt.Sprintf("Observe %s at %s", t.Unit.Name, revision)
			change := gitstate.Change{Message: message, Together: "Observe %d Units"}
			if change.Edits, err = t.journal.succeed(current, existing, out.moved); err != nil {
				return nil, err
			}
			inventory, err := inventoryEdits(current, t.Unit, evidence.Inventory)
			if err != nil {
				return nil, err
			}
			deployment, err := t.journal.deploymentEdits(current, evidence, existing == nil)
			if err != nil {
				return nil, err
			}
			change.Edits = slices.Concat(change.Edits, inventory, deployment)
			sound := existing != nil && existing.UnitBlob == t.Unit.Blob
			if sound && len(existing.Artifacts) > 0 {
				// Evidence that somebody changed proves nothing any more: it is written anew (chapter D, 4.3).
				if sound, err = holdsArtifacts(current, t.Unit.Name, existing); err != nil {
					return nil, err
				}
			}
			if sound {
				if document.Equal(existing.SemanticResult(), receipt.SemanticResult()) {
					out.kept, out.path = true, existing.File
					if len(change.Edits) == 0 {
						return nil, nil
					}
					return []gitstate.Change{change}, nil
				}
				if err := t.journal.checkNewest(current, existing); err != nil && len(artifacts) == 0 {
					return nil, err
				}
				// A repair may replace resources and so change outputs. Artifacts are pinned and never change unasked.
				if !t.Accept && (len(artifacts) > 0 || !t.resumes() && !t.journal.repairs(current)) {
					return nil, &ConflictError{Unit: t.Unit.Name}
				}
				renewed = differentMembers(existing.Result, evidence.Result)
			}
			data, err := receipt.Encode(s.Project.WriteFormat)
			if err != nil {
				return nil, err
			}
			change.Edits = append(change.Edits, receiptEdits(current, t.Unit.Name, out.path, data, files)...)
			return []gitstate.Change{change}, nil
		})
	if err != nil {
		return publishedReceipt{}, err
	}
	out.revision = result.After.Revision()
	if n := len(result.Commits); n > 0 {
		e.Emit(report.RefUpdated{Plane: "observed", Ref: s.Refs.Observed, Old: result.Before.Revision(), New: result.Commits[n-1],
			Message: message, Units: []string{t.Unit.Name}})
		if len(renewed) > 0 {
			e.Emit(report.ResultReplaced{Unit: t.Unit.Name, Changed: renewed})
		}
	}
	return out, nil
}

// controllerRevision is the commit of the running workflow, else the worktree's HEAD, "" in a repository without commits.
func (e *Executor) controllerRevision(ctx context.Context) string {
	if e.Controller.Revision != "" {
		return e.Controller.Revision
	}
	e.head.Do(func() {
		if head, err := e.store.Resolve(ctx, "HEAD"); err == nil {
			e.head.revision = head
		}
	})
	return e.head.revision
}

// revisionHolding finds the commit to record as the one that held the Unit: the present head of the desired ref when it still holds
// the same document, else the commit that the run worked on (chapter D, 5).
func revisionHolding(head *gitstate.Snapshot, t Task) (revision string, moved bool) {
	if head != nil && head.BlobID(t.Unit.Path) == t.Unit.Blob {
		return head.Revision(), false
	}
	return t.DesiredRevision, true
}

// describeArtifacts turns the driver's artifacts into files and descriptors; they must be exactly the declared ones.
func describeArtifacts(t Task, evidence driver.Result, format document.Format) ([]resource.ArtifactDescriptor, map[string][]byte, error) {
	kind, _ := resource.UnitKindOf(t.Unit.Kind)
	if len(evidence.Artifacts) != len(kind.Artifacts) {
		return nil, nil, fmt.Errorf("Unit %s: the driver returned %d artifacts, kind %s declares %d", t.Unit.Name,
			len(evidence.Artifacts), kind.Kind, len(kind.Artifacts))
	}
	if len(kind.Artifacts) == 0 {
		return nil, nil, nil
	}
	producer, err := resource.ProducerOf(t.Unit.Unit, t.Unit.Name)
	if err != nil {
		return nil, nil, err
	}
	var descriptors []resource.ArtifactDescriptor
	files := map[string][]byte{}
	for _, name := range slices.Sorted(maps.Keys(kind.Artifacts)) {
		payload, ok := evidence.Artifacts[name]
		if !ok {
			return nil, nil, fmt.Errorf("Unit %s: the driver did not return the artifact %q", t.Unit.Name, name)
		}
		artifact, err := resource.NewArtifact(kind.Artifacts[name], name, producer, payload)
		if err != nil {
			return nil, nil, fmt.Errorf("Unit %s: artifact %s: %w", t.Unit.Name, name, err)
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

// existingReceipt is the Receipt that the tree holds for the Unit, or nil. Of two representations the first counts.
func existingReceipt(tree *gitstate.Snapshot, name string) (*resource.Receipt, error) {
	for _, path := range resource.Representations(resource.UnitsPath + "/" + name) {
		if _, ok := tree.Blob(path); !ok {
			continue
		}
		data, err := tree.ReadFile(path)
		if err != nil {
			return nil, err
		}
		return resource.DecodeReceipt(path, data)
	}
	return nil, nil
}

// receiptEdits writes a Receipt and its artifacts and removes what they replace: the Receipt in another format, and every
// other file of the Unit's artifact directory.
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

// holdsArtifacts tells whether the artifact files of a Unit are exactly those that its Receipt describes.
func holdsArtifacts(tree *gitstate.Snapshot, name string, r *resource.Receipt) (bool, error) {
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
