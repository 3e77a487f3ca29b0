package desired

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A declared Unit is "blocked" while another resource has its name: a Unit of another kind, a Unit that is marked for deletion, or an
// opaque cleanup root (the stored remains of a Unit whose document could not be read).
//
// For example, if db changes from Terraform to Command, one build marks the old db for deletion, and a build after the teardown
// writes the new one. The new Unit is validated in full before the old one is marked, so that nothing is destroyed for a replacement
// that cannot be created.

// checkBlocked records why a Unit is blocked. A marked Unit of the same kind is an error, unless the caller finishes deletions.
func (r *resolver) checkBlocked(in *unitInput, current *observed.Unit) error {
	switch {
	case r.State.OpaqueRoot(in.name):
		in.blocked = "an opaque cleanup root has this name"
	case current == nil:
	case current.Kind != in.doc.Kind():
		in.blocked = r.kindChange(in, current)
	case current.Metadata.Deletion != nil && !r.FinishesDeletions && !r.returnsToStack(in):
		fix := "wait until its deletion is finalized (run converge), then apply it again"
		cancel := finalizer.CancelRemedy(r.State, in.name)
		if cancel != nil {
			fix += "; or keep it with " + cancel[0].Command()
		}
		return remedy.Offer(in.errorAt("/metadata/name", fmt.Sprintf("Unit %q is being deleted", in.name), fix), cancel...)
	case current.Metadata.Deletion != nil:
		in.blocked = "it is being deleted, and will then be recreated"
	}
	return nil
}

// returnsToStack reports whether an earlier request has already declared a Stack's marked Unit again. settle stores a reason for
// such a Unit.
func (r *resolver) returnsToStack(in *unitInput) bool {
	return in.doc.Owner != nil && r.State.Blocks[in.name] != ""
}

// kindChange returns the reason to store for a Unit that changes its kind. Once the old Unit is marked, a stored reason is kept,
// unless it describes a wait for evidence and so is out of date.
func (r *resolver) kindChange(in *unitInput, current *observed.Unit) string {
	stored := r.State.Blocks[in.name]
	if stored != "" && current.Metadata.Deletion != nil && !mentionsEvidence(stored) {
		return stored
	}
	return fmt.Sprintf("kind changes from %s to %s: the old Unit is deleted first", current.Kind, in.doc.Kind())
}

// mentionsEvidence reports whether a stored reason is about a wait for evidence. Like describesWait, it has only the text.
func mentionsEvidence(stored string) bool {
	words := strings.ToLower(stored)
	return strings.Contains(words, "receipt") || strings.Contains(words, "artifact") || strings.Contains(words, "promotion")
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
	for _, w := range slices.Concat(in.waits, in.laterWaits) {
		if !r.canProduce(w.Producer, visiting) {
			return false
		}
	}
	return true
}

// canProduce reports whether a producer is declared and resolvable, or else is desired and not being deleted.
func (r *resolver) canProduce(name string, visiting map[string]bool) bool {
	if declared := r.inputs[name]; declared != nil {
		return r.resolvable(declared, visiting)
	}
	current := r.State.Unit(name)
	return current != nil && current.Metadata.Deletion == nil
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
