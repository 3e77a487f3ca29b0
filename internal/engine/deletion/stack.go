package deletion

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Stack is deleted together with its Units, and is finalized after them. A StackTemplate is finalized after the
// Stacks that use it. Neither has a driver, so finalizing one only replaces its document with a tombstone.

// requestedRoot returns the Stack or StackTemplate of a request.
func requestedRoot(view *environment.View, r Request) (*observed.Root, error) {
	roots, err := view.State.Roots.All()
	if err != nil {
		return nil, err
	}
	root := roots.Get(r.Kind, r.Name)
	switch {
	case root == nil:
		return nil, fmt.Errorf("environment %s has no %s %q on %s", view.Environment, r.Kind, r.Name, view.Refs.Desired)
	case root.Metadata.UID != r.UID:
		return nil, fmt.Errorf("%s %s on %s has the UID %s, not %s: it is another one of that name; inspect it, then pass its UID",
			r.Kind, r.Name, view.Refs.Desired, root.Metadata.UID, r.UID)
	}
	return root, nil
}

// markRoot marks a Stack with its Units, or a StackTemplate.
func markRoot(view *environment.View, r Request) (edits []gitstate.Edit, units []string, err error) {
	root, err := requestedRoot(view, r)
	if err != nil || root.Metadata.Deletion != nil {
		return nil, nil, err
	}
	data, err := root.Marked().Encode(document.FormatOf(root.Path))
	if err != nil {
		return nil, nil, fmt.Errorf("mark %s %s for deletion: %w", r.Kind, r.Name, err)
	}
	edits = []gitstate.Edit{{Path: root.Path, Content: data}}
	for _, u := range finalizer.Members(view.State, root) {
		if u.Metadata.Deletion != nil {
			continue
		}
		edit, err := markUnit(u)
		if err != nil {
			return nil, nil, err
		}
		edits = append(edits, edit)
		units = append(units, u.Name)
	}
	return edits, units, nil
}
