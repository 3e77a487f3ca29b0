package desired

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Unit is blocked while its name is taken by an opaque cleanup root, a Unit of another kind or a marked Unit
// (docs/spec/apply-references.md, section 4). The replacement is validated in full before the old Unit is marked, so that nothing is
// destroyed for a replacement that cannot be created.

// checkBlocked records why a Unit is blocked. A marked Unit of the same kind is an error, unless the caller finishes deletions.
func (r *resolver) checkBlocked(in *unitInput, current *observed.Unit) error {
	switch {
	case r.State.OpaqueRoot(in.name):
		in.blocked = "an opaque cleanup root has this name"
	case current == nil:
	case current.Kind != in.doc.Kind():
		in.blocked = r.kindChange(in, current)
	case current.Metadata.Deletion != nil && !r.FinishesDeletions && !r.returnsToStack(in):
		return in.errorAt("/metadata/name", fmt.Sprintf("Unit %q is being deleted", in.name),
			"wait until its deletion is finalized (run converge), then apply it again; or keep it with gitopsctr delete unit --cancel")
	case current.Metadata.Deletion != nil:
		in.blocked = "it is being deleted, and will then be recreated"
	}
	return nil
}

// returnsToStack reports whether the desired Stack already declares its marked Unit again.
func (r *resolver) returnsToStack(in *unitInput) bool {
	return in.doc.Owner != nil && r.State.Blocks[in.name] != ""
}

// kindChange returns the reason to store for a change of kind. During the deletion a stored reason is kept, unless it is about
// evidence.
func (r *resolver) kindChange(in *unitInput, current *observed.Unit) string {
	if stored := r.State.Blocks[in.name]; stored != "" && current.Metadata.Deletion != nil {
		words := strings.ToLower(stored)
		if !slices.ContainsFunc([]string{"receipt", "artifact", "promotion"},
			func(word string) bool { return strings.Contains(words, word) }) {
			return stored
		}
	}
	return fmt.Sprintf("kind changes from %s to %s: the old Unit is deleted first", current.Kind, in.doc.Kind())
}

// checkCreatable checks that a new Unit can be rendered and, for a replacement, that it is in the partition and can run.
func (r *resolver) checkCreatable(in *unitInput, current *observed.Unit) error {
	kind, _ := resource.UnitKindOf(in.doc.Kind())
	if kind.Materializes() && !r.materializes(kind.Kind) {
		return in.locate(NotRendered(in.doc.File, kind.Kind))
	}
	if in.blocked == "" {
		return nil
	}
	if _, err := r.metadata(in, current); err != nil {
		return err
	}
	if r.Runnable == nil {
		return nil
	}
	return r.Runnable(in.doc, current != nil && current.Metadata.Deletion != nil)
}

// willResolve reports whether all direct and indirect producers of a blocked Unit exist and are not being deleted.
func (r *resolver) willResolve(in *unitInput) bool { return r.resolvable(in, map[string]bool{}) }

// resolvable implements willResolve. visiting holds the Units on the current path, to detect cycles.
func (r *resolver) resolvable(in *unitInput, visiting map[string]bool) bool {
	if visiting[in.name] || r.State.OpaqueRoot(in.name) {
		return false // a cycle, or an operator must act first
	}
	visiting[in.name] = true
	defer delete(visiting, in.name)
	return !slices.ContainsFunc(slices.Concat(in.waits, in.laterWaits), func(w *expression.Unavailable) bool {
		if producer := r.inputs[w.Producer]; producer != nil {
			return !r.resolvable(producer, visiting)
		}
		current := r.State.Unit(w.Producer)
		return current == nil || current.Metadata.Deletion != nil
	})
}

// staysReason returns the reason to store for a change of kind whose replacement cannot be resolved.
func (r *resolver) staysReason(in *unitInput) string {
	because := in.blocked + ", and stays as long as the new one cannot be made: "
	first := in.laterWaits[0]
	if stored, ok := strings.CutPrefix(r.State.Blocks[in.name], because); ok && describesWait(stored, first) {
		return because + stored
	}
	return because + first.Error()
}
