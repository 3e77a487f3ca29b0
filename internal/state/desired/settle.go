package desired

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// settle completes the outcome of one Unit, after all due Units have been resolved. It chooses the Disposition and the reason to
// store. A waiting Unit keeps its current document.
func (r *resolver) settle(in *unitInput) error {
	current := r.State.Unit(in.name)
	for _, w := range slices.Concat(in.waits, in.laterWaits, in.assumed) {
		w.Hint = r.hint(in, w)
	}
	decision := Decision{Unit: in.name, Declaration: in.doc, Source: in.source, Waits: in.waits, Fallbacks: in.fallbacks,
		Causes: difference.Causes(in.causes), Next: in.laterSpec, Err: in.refused, Assumed: in.assumed, Draft: in.draft, DraftErr: in.draftErr}
	storeReason := true
	switch {
	case in.blocked != "":
		if err := r.settleBlocked(in, current, &decision); err != nil {
			return err
		}
		if current != nil && r.awaitsDeletion(in, current) {
			// The deletion mark already explains the wait, so a reason is stored only for a change of kind and for a Stack's Unit.
			// A later run without documents needs that reason to know that it must recreate the Stack's Unit.
			storeReason = current.Kind != in.doc.Kind() || in.doc.Owner != nil
		}
	case len(in.waits) == 0 && in.refused == nil:
		decision.Disposition = Resolved
	case current == nil:
		decision.Disposition = Omitted
		decision.Reason = r.reason(in)
	default:
		decision.Disposition = Retained
		decision.Reason = r.reason(in)
		spec := current.Spec
		if in.source != nil { // the rest of its next spec is not known yet
			decision.Causes = difference.Causes(r.causes(in, current, spec.With("source", in.source.Node())))
		}
		if in.revisionLost && carriesForward(current, in) {
			decision.Disposition = CarriedForward
			spec = spec.With("source", in.source.Node())
		}
		if err := r.write(in, spec); err != nil {
			return err
		}
		in.out.unit = nil
		in.out.keepAttachments(r.State)
	}
	if decision.Reason != "" && storeReason {
		in.out.block = decision.Reason
	}
	path := resource.UnitPath(in.name, r.Project.WriteFormat)
	if f, ok := in.out.files[path]; ok {
		decision.Changed = current == nil || current.Path != path || current.Blob != f.Blob
	}
	in.out.Decision = decision
	in.stage = settled
	return nil
}

// settleBlocked decides on a Unit whose name is taken by a resource that must be deleted first. It marks the current Unit for
// deletion only if the replacement can be resolved afterwards.
func (r *resolver) settleBlocked(in *unitInput, current *observed.Unit, decision *Decision) error {
	decision.Disposition = Retained
	decision.Reason = in.blocked
	switch {
	case current == nil:
		decision.Disposition = Omitted
	case r.awaitsDeletion(in, current):
		in.out.keepDocument(current)
	case !r.willResolve(in):
		in.out.keepDocument(current)
		decision.Reason = r.staysReason(in)
		in.waits = in.laterWaits
		decision.Waits = in.laterWaits
	default:
		if err := in.out.markDeleted(current); err != nil {
			return err
		}
		decision.Disposition = Marked
	}
	in.out.keepAttachments(r.State)
	return nil
}

// awaitsDeletion reports whether the resource with a Unit's name is already marked for deletion, or is an opaque cleanup root.
func (r *resolver) awaitsDeletion(in *unitInput, current *observed.Unit) bool {
	return current.Metadata.Deletion != nil || r.State.OpaqueRoot(in.name)
}

// carriesForward reports whether a waiting Unit may move to the new revision: it is resolved, and its source is otherwise equal.
func carriesForward(current *observed.Unit, in *unitInput) bool {
	old := current.Source()
	if old == nil || in.source == nil {
		return false
	}
	sameInputs := (old.Inputs == nil) == (in.source.Inputs == nil) && slices.Equal(old.Inputs, in.source.Inputs)
	sameFiles := old.Path == in.source.Path && sameInputs && old.InputHash == in.source.InputHash
	return sameFiles && old.DriverVersion == in.source.DriverVersion && !current.HasReferences()
}

// markDeleted adds a deletion mark to a Unit's current document.
func (o *unitOutcome) markDeleted(u *observed.Unit) error {
	data, err := u.Marked().Encode(document.FormatOf(u.Path))
	if err != nil {
		return fmt.Errorf("mark Unit %s for deletion: %w", u.Name, err)
	}
	o.put(u.Path, newFile(data))
	return nil
}
