package desired

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// settle records the decision for one Unit. A waiting Unit keeps its previous document (docs/spec/apply-references.md, section 6).
func (r *resolver) settle(in *unitInput) error {
	current := r.State.Unit(in.name)
	for _, w := range slices.Concat(in.waits, in.ahead, in.assumed) {
		w.Hint = r.hint(in, w)
	}
	d := Decision{Unit: in.name, Declaration: in.doc, Source: in.source, Waits: in.waits, Fallbacks: in.fallbacks, Causes: in.causes,
		Next: in.next, Err: in.refused, Assumed: in.assumed, Draft: in.draft}
	stored := true
	switch {
	case in.blocked != "":
		d.Disposition, d.Reason = Retained, in.blocked
		switch {
		case current == nil:
			d.Disposition = Omitted
		case current.Metadata.Deletion != nil || r.State.OpaqueRoot(in.name):
			in.out.keepDocument(current)
			// The deletion mark explains the wait, but only a stored reason makes a run without documents complete a Stack.
			stored = current.Kind != in.doc.Kind() || in.doc.Owner != nil
		case !r.willResolve(in):
			in.out.keepDocument(current)
			d.Reason = r.staysReason(in)
			in.waits, d.Waits = in.ahead, in.ahead
		default:
			if err := in.out.markDeleted(current); err != nil {
				return err
			}
			d.Disposition = Marked
		}
		in.out.keepAttachments(r.State)
	case len(in.waits) == 0 && in.refused == nil:
		d.Disposition = Resolved
	case current == nil:
		d.Disposition, d.Reason = Omitted, r.reason(in)
	default:
		d.Disposition, d.Reason = Retained, r.reason(in)
		spec := current.Spec
		if in.moved && carriesForward(current, in) {
			d.Disposition = CarriedForward
			spec = spec.With("source", in.source.Node())
		}
		if err := r.write(in, spec); err != nil {
			return err
		}
		in.out.unit = nil
		in.out.keepAttachments(r.State)
	}
	if d.Reason != "" && stored {
		in.out.block = d.Reason
	}
	path := resource.UnitPath(in.name, r.Project.WriteFormat)
	if f, ok := in.out.files[path]; ok {
		d.Changed = current == nil || current.Path != path || current.Blob != f.Blob
	}
	in.out.Decision, in.stage = d, settled
	return nil
}

// carriesForward reports whether a waiting Unit may move to the new revision: it is resolved, and its source is otherwise equal.
func carriesForward(current *observed.Unit, in *unitInput) bool {
	old := current.Source()
	return old != nil && in.source != nil && old.Path == in.source.Path &&
		(old.Inputs == nil) == (in.source.Inputs == nil) && slices.Equal(old.Inputs, in.source.Inputs) &&
		old.InputHash == in.source.InputHash && old.DriverVersion == in.source.DriverVersion && !current.HasReferences()
}

// markDeleted adds a deletion mark to a Unit's current document (docs/spec/reconcile.md, section 7.1).
func (o *outcome) markDeleted(u *observed.Unit) error {
	data, err := u.Marked().Encode(document.FormatOf(u.Path))
	if err != nil {
		return fmt.Errorf("mark Unit %s for deletion: %w", u.Name, err)
	}
	o.put(u.Path, written(data))
	return nil
}

// causes describes the differences between the current document and the new spec (docs/spec/inspection.md, section 6).
func causes(known []string, current *observed.Unit, spec *document.Node) []string {
	if current == nil {
		return append(known, "new Unit")
	}
	if changed := document.ChangedKeys(current.Spec.Path("resolvedInputs", "receipts"), spec.Path("resolvedInputs", "receipts")); len(changed) > 0 {
		known = append(known, "upstream observations changed: "+strings.Join(changed, ", "))
	}
	if changed := document.ChangedKeys(current.Spec.Path("resolvedInputs", "artifacts"),
		spec.Path("resolvedInputs", "artifacts")); len(changed) > 0 {
		known = append(known, "upstream artifacts changed: "+strings.Join(changed, ", "))
	}
	if !document.Equal(strip(current.Spec), strip(spec)) {
		if document.Equal(current.ResolvedInputs(), spec.Get("resolvedInputs")) {
			// The author changed the spec. That changes the input hash even if no file changed.
			known = slices.DeleteFunc(known, func(cause string) bool { return cause == "source inputs changed" })
		}
		known = append(known, "unit specification changed")
	}
	if len(known) == 0 {
		known = append(known, "desired unit content changed")
	}
	return known
}

func strip(spec *document.Node) *document.Node {
	return spec.Without("source").Without("resolvedInputs")
}
