package finalizer

// A root is a Stack or a StackTemplate. A Stack is deleted after the Units that it owns, and a StackTemplate after the Stacks that
// use it. Roots have no driver, so finalizing one only replaces its document with a tombstone.

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Owns reports whether a Unit belongs to a root.
func Owns(root *observed.Root, u *observed.Unit) bool {
	owner := u.Metadata.Owner
	if owner == nil {
		return false
	}
	return owner.Kind == root.Kind && owner.Name == root.Name && owner.UID == root.Metadata.UID
}

// Members returns the Units of a root, sorted by name.
func Members(state *observed.State, root *observed.Root) (units []*observed.Unit) {
	for _, name := range state.Names() {
		if u := state.Unit(name); Owns(root, u) {
			units = append(units, u)
		}
	}
	return units
}

// FinalizableRoots returns the Stacks and StackTemplates that are marked for deletion and no longer needed once the Unit named
// gone is removed. A StackTemplate is included if all its Stacks are. The result is sorted by kind and name.
func FinalizableRoots(state *observed.State, gone string) ([]*observed.Root, error) {
	if len(state.Desired.Tree.Files(resource.StacksPath))+len(state.Desired.Tree.Files(resource.StackTemplatesPath)) == 0 {
		return nil, nil
	}
	all, err := state.Roots.All()
	if err != nil {
		return nil, err
	}
	roots := maps.Clone(all)
	var out []*observed.Root
	for _, root := range all.Sorted() { // Stacks come before StackTemplates
		if root.Metadata.Deletion != nil && !needed(state, roots, root, gone) {
			out = append(out, root)
			delete(roots, root.Key())
		}
	}
	return out, nil
}

// needed reports whether a root still owns a Unit other than gone, or is the template of a Stack in roots.
func needed(state *observed.State, roots observed.RootIndex, root *observed.Root, gone string) bool {
	for _, name := range state.Names() {
		if name != gone && Owns(root, state.Unit(name)) {
			return true
		}
	}
	for _, other := range roots {
		if root.Kind == "StackTemplate" && other.Kind == "Stack" && other.TemplateUID() == root.Metadata.UID {
			return true
		}
	}
	return false
}

// FinalizeRoot returns the edits that replace a root by its tombstone. Each Unit of a Stack must have a tombstone, apart from the
// Unit named gone, which the same commit finalizes. A Unit without one was removed by hand, and may have left resources behind.
func FinalizeRoot(tree *gitstate.Snapshot, root *observed.Root, gone string) ([]gitstate.Edit, error) {
	for _, f := range root.Bindings() {
		child := &records.Tombstone{GVK: resource.GVK{APIVersion: f.Value.Get("apiVersion").Str(), Kind: f.Value.Get("kind").Str()},
			QualifiedName: root.Name + "/" + f.Key, UID: f.Value.Get("uid").Str()}
		if child.QualifiedName != gone && tree.BlobID(child.Path()) == "" {
			return nil, &document.Error{File: root.Path, Pointer: "/spec/activeProjection/units/" + document.PointerToken(f.Key),
				Message: fmt.Sprintf("the Unit %s is neither on this ref nor finalized", child.QualifiedName),
				Fix:     "restore its document from the history of the branch"}
		}
	}
	return ReleaseRoot(root)
}

// Cascade returns the edits to add to the commit that finalizes the deletion of u. If u is the last Unit of a Stack that is marked
// for deletion, they finalize the Stack too. They also finalize its StackTemplate if that is marked, has no other Stack and is in
// the same partition.
func Cascade(tree *gitstate.Snapshot, state *observed.State, u *observed.Unit) ([]gitstate.Edit, error) {
	if u.Metadata.Owner == nil {
		return nil, nil
	}
	roots, err := FinalizableRoots(state, u.Name)
	if err != nil {
		return nil, err
	}
	var edits []gitstate.Edit
	i := slices.IndexFunc(roots, func(root *observed.Root) bool { return Owns(root, u) })
	if i < 0 {
		return nil, nil
	}
	owner := roots[i]
	for _, root := range roots {
		uses := root.Kind == "StackTemplate" && owner.TemplateUID() == root.Metadata.UID
		related := root == owner || uses
		if !related || root.Metadata.Partition() != owner.Metadata.Partition() {
			continue
		}
		more, err := FinalizeRoot(tree, root, u.Name)
		if err != nil {
			return nil, err
		}
		edits = append(edits, more...)
	}
	return edits, nil
}
