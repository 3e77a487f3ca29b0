package engine

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/deletion"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Stack is deleted with the Units that it owns, and only after them; a StackTemplate after the Stacks that use it (chapter
// D, 7.3 steps 2 and 9). They have no driver: their finalization is a tombstone in place of the document.

// markRoot marks a Stack with its Units, or a StackTemplate.
func markRoot(view *environment.View, r DeleteRequest) (edits []gitstate.Edit, units []string, err error) {
	roots, err := view.State.Roots()
	if err != nil {
		return nil, nil, err
	}
	root := roots[r.Kind+" "+r.Name]
	switch {
	case root == nil:
		return nil, nil, fmt.Errorf("environment %s has no %s %q on %s", view.Environment, r.Kind, r.Name, view.Refs.Desired)
	case root.Metadata.UID != r.UID:
		return nil, nil, fmt.Errorf("%s %s on %s has the UID %s, not %s: it is another one of that name; look at it, then name its UID",
			r.Kind, r.Name, view.Refs.Desired, root.Metadata.UID, r.UID)
	case root.Metadata.Deletion != nil:
		return nil, nil, nil
	}
	var data []byte
	if r.Kind == "Stack" {
		data, err = (&resource.Stack{Metadata: root.Metadata, Spec: root.Spec}).Marked().Encode(document.FormatOf(root.Path))
	} else {
		data, err = (&resource.StackTemplate{Metadata: root.Metadata, Spec: root.Spec}).Marked().Encode(document.FormatOf(root.Path))
	}
	if err != nil {
		return nil, nil, fmt.Errorf("mark %s %s for deletion: %w", r.Kind, r.Name, err)
	}
	edits = []gitstate.Edit{{Path: root.Path, Content: data}}
	for _, name := range view.State.Names() {
		u := view.State.Unit(name)
		if !deletion.Owns(root, u) || u.Metadata.Deletion != nil {
			continue
		}
		edit, err := markUnit(u)
		if err != nil {
			return nil, nil, err
		}
		edits, units = append(edits, edit), append(units, name)
	}
	return edits, units, nil
}

// finalizeRoots finalizes the marked roots in scope that wait for nothing: those without Units, and those of which the last
// Unit was finalized by an implementation without cascade.
func (c *convergence) finalizeRoots(ctx context.Context) error {
	if len(c.request.Units) > 0 {
		return nil
	}
	roots, err := deletion.FinalizableRoots(c.planes.State, "")
	if err != nil {
		return err
	}
	if err := c.scope.RequireLiveDesired(); err != nil && len(roots) > 0 {
		return err
	}
	for _, root := range roots {
		if c.request.Partition != "" && root.Metadata.Partition() != c.request.Partition {
			continue
		}
		message := fmt.Sprintf("Finalize deletion of %s %s", root.Kind, root.Name)
		result, err := c.engine.store.Update(ctx, c.scope.Refs.Desired, func(current *gitstate.Snapshot) ([]gitstate.Change, error) {
			if current.BlobID(root.Path) != c.planes.Desired.BlobID(root.Path) {
				return nil, nil
			}
			edits, err := deletion.Bury(current, root, "")
			return []gitstate.Change{{Message: message, Edits: edits}}, err
		})
		if err != nil {
			return fmt.Errorf("finalize the deletion of %s %s: %w", root.Kind, root.Name, err)
		}
		if len(result.Commits) > 0 {
			c.progressed = true
			c.engine.emit(report.RefUpdated{Plane: "desired", Ref: c.scope.Refs.Desired, Old: result.Before.Revision(),
				New: result.After.Revision(), Message: message})
		}
		if err := c.planes.MoveOn(ctx, result.After); err != nil {
			return err
		}
	}
	return nil
}
