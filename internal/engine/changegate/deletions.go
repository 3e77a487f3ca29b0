package changegate

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
)

// A changedResource is a resource of the base whose file the candidate changes or removes.
type changedResource struct {
	deletion.Request
	path string
	// removed is set if the candidate removes the file, and marked if the candidate's version has a deletion mark.
	removed, marked bool
	// opaque is set if the file is an opaque cleanup root, which wraps a Unit that could not be read.
	opaque *records.OpaqueRoot
}

// eachResource replays an operation on one changed resource at a time. If a replay reproduces the candidate, it returns what
// followed by the name of the resource, as in "the deletion of app". Otherwise it returns "". operation returns no edits for
// a resource that it does not apply to.
func (r *replay) eachResource(ctx context.Context, what string,
	operation func(context.Context, changedResource) ([]gitstate.Edit, error)) (string, error) {
	resources, err := r.changedResources()
	if err != nil {
		return "", err
	}
	for _, c := range resources {
		description := what + " " + c.Name
		if c.opaque != nil {
			description = what + " the opaque cleanup root " + c.Name
		}
		edits, err := operation(ctx, c)
		same := false
		if err != nil {
			err = r.recordFailure(ctx, description, err)
		} else if len(edits) > 0 {
			same, err = r.reproduces(ctx, edits)
		}
		if err != nil || same {
			return description, err
		}
	}
	return "", nil
}

// changedResources returns the Stacks, StackTemplates, Units and opaque cleanup roots of the base that the candidate
// changes.
func (r *replay) changedResources() ([]changedResource, error) {
	var out []changedResource
	add := func(kind, name, uid, path string, opaque *records.OpaqueRoot) {
		if blob := r.head.BlobID(path); blob != r.view.Desired.BlobID(path) {
			out = append(out, changedResource{deletion.Request{Kind: kind, Name: name, UID: uid}, path, blob == "", r.isMarked(path), opaque})
		}
	}
	roots, err := r.view.State.Roots.All()
	if err != nil {
		return nil, err
	}
	for _, root := range roots.Sorted() {
		add(root.Kind, root.Name, root.Metadata.UID, root.Path, nil)
	}
	for _, name := range r.changed {
		if u := r.view.State.Unit(name); u != nil {
			add("Unit", name, u.Metadata.UID, u.Path, nil)
		}
	}
	for _, f := range r.view.Desired.Files(resource.CleanupPath) {
		name, ok := resource.QualifiedNameOf(f.Path, resource.CleanupPath)
		if !ok || r.head.BlobID(f.Path) == f.Blob {
			continue
		}
		root, err := document.Read(r.view.Desired, f.Path, records.DecodeOpaqueRoot)
		if err != nil {
			return nil, err
		}
		add("Unit", name, root.Metadata.UID, f.Path, root)
	}
	return out, nil
}

// isMarked reports whether a file of the candidate has a deletion mark.
func (r *replay) isMarked(path string) bool {
	n, err := document.Read(r.head, path, document.DecodeLenient)
	if err != nil {
		return false
	}
	return !n.Path("metadata", "deletion").IsNull()
}

// mark replays the deletion of a resource.
func (r *replay) mark(_ context.Context, c changedResource) (edits []gitstate.Edit, err error) {
	if c.marked {
		edits, _, err = deletion.MarkEdits(r.view, c.Request)
	}
	return edits, err
}

// markAll replays `delete removed`, which marks several root resources in one commit.
func (r *replay) markAll(ctx context.Context) (string, error) {
	resources, err := r.changedResources()
	if err != nil {
		return "", err
	}
	var requests []deletion.Request
	var names []string
	for _, c := range resources {
		if c.marked && c.opaque == nil && resource.StackOf(c.Name) == "" {
			requests = append(requests, c.Request)
			names = append(names, c.Name)
		}
	}
	if len(requests) < 2 {
		return "", nil
	}
	description := "the deletion of " + wording.List(names)
	edits, _, err := deletion.MarkAllEdits(r.view, requests)
	if err != nil {
		return "", r.recordFailure(ctx, description, err)
	}
	if same, err := r.reproduces(ctx, edits); err != nil || !same {
		return "", err
	}
	return description, nil
}

// orphan replays `delete --keep-resources`.
func (r *replay) orphan(_ context.Context, c changedResource) (edits []gitstate.Edit, err error) {
	unitOrStack := c.Kind != "StackTemplate" && c.opaque == nil
	separable := resource.StackOf(c.Name) == "" || deletion.LeavesStack(r.view.State, c.Request)
	if c.removed && unitOrStack && separable {
		_, edits, err = deletion.OrphanEdits(r.view, c.Request)
	}
	return edits, err
}

// cancel replays `delete --cancel`.
func (r *replay) cancel(_ context.Context, c changedResource) ([]gitstate.Edit, error) {
	if c.removed || c.marked || c.opaque != nil {
		return nil, nil
	}
	change, err := deletion.CancelChange(r.view, c.Request)
	if err != nil {
		return nil, err
	}
	return change.Edits, nil
}

// readable returns the Unit inside an opaque cleanup root, or nil if it still cannot be read.
func (c changedResource) readable() *resource.Unit {
	u, err := resource.UnitFromNode(c.path, c.opaque.Payload)
	if err != nil {
		return nil
	}
	return u
}

// recoverOpaque replays recover-opaque-unit.
func (r *replay) recoverOpaque(ctx context.Context, c changedResource) ([]gitstate.Edit, error) {
	if c.opaque == nil || c.readable() == nil {
		return nil, nil
	}
	u := c.readable()
	repository := r.op.Environments
	kind, err := deletion.AuthoredKind(ctx, repository, r.scope, r.heads[repository.Store.Remote.DefaultBranch()], c.Name)
	if err != nil {
		return nil, err
	}
	edits, err := deletion.RecoveredEdits(c.opaque, c.path, u, kind == u.Kind)
	blocks, blocksErr := finalizer.WithoutBlock(r.view.Desired, c.Name)
	return append(edits, blocks...), errors.Join(err, blocksErr)
}

// resolveOpaque replays resolve-opaque-unit.
func (r *replay) resolveOpaque(_ context.Context, c changedResource) ([]gitstate.Edit, error) {
	if c.opaque == nil || c.opaque.Metadata.Deletion == nil || c.readable() != nil {
		return nil, nil
	}
	edits, err := deletion.ResolvedEdits(c.opaque, c.path, c.Name)
	blocks, blocksErr := finalizer.WithoutBlock(r.view.Desired, c.Name)
	return append(edits, blocks...), errors.Join(err, blocksErr)
}
