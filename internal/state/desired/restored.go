package desired

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// resolveAgain returns the spec of a frozen Unit and adds its payload. References to restored producers that have run get their
// new values; everything else stays as the rollback restored it.
func (r *resolver) resolveAgain(ctx context.Context, in *unitInput, current *observed.Unit) (*document.Node, error) {
	references := in.doc.ReferencesTo(current, r.State.OutdatedInputs(in.name, observed.ResolveAgain))
	live := unitLookup{kind: in.doc.Kind(), known: func(string) bool { return true },
		Evidence: &observed.Evidence{State: r.State, Candidate: func(name string) (*resource.Unit, string, bool) {
			return r.State.Unit(name).Unit, r.State.Unit(name).Blob, true
		}}}
	spec, fingerprints := current.Spec, current.ResolvedInputs()
	for _, ref := range references {
		result, err := expression.Resolve(ref.At, in.name, ref.Node, live, false)
		if err != nil {
			return nil, in.locate(err)
		}
		if result.Value == nil {
			continue
		}
		spec = spec.WithAt(ref.At, result.Value)
		fingerprints = fingerprints.WithAt("/receipts/"+document.PointerToken(ref.Unit), result.Inputs.Node().Path("receipts", ref.Unit))
	}
	if fingerprints == current.ResolvedInputs() || in.refuse(spec) {
		in.out.keepPayload(r.State)
		return current.Spec, nil
	}
	materialization, err := r.materialization(ctx, in, spec, fingerprints)
	if err != nil {
		return nil, err
	}
	if spec, err = resource.BuildDesiredSpec(in.doc.Kind(), spec, in.source, fingerprints, materialization); err != nil {
		return nil, in.typeError(err)
	}
	return spec, nil
}

// ReferencesTo returns the references by which a desired Unit read the given Receipts. It returns nil unless the declaration
// explains the Unit's values: its literals are equal, and each of those references yields the stored value from the old input.
func (d *Declaration) ReferencesTo(u *observed.Unit, inputs []observed.OutdatedInput) (references []*expression.Reference) {
	if d.Unit == nil || d.Kind() != u.Kind {
		return nil
	}
	expected := d.Unit.Spec
	for _, template := range d.Unit.Templates() {
		err := expression.Walk(template.Pointer, template.Node, func(ref *expression.Reference) error {
			value, err := u.Spec.At(ref.At)
			if i := slices.IndexFunc(inputs, func(in observed.OutdatedInput) bool {
				return ref.Kind == expression.FromReceipt && in.Producer == ref.Unit
			}); i >= 0 {
				if references = append(references, ref); inputs[i].Before != nil {
					value, err = inputs[i].Before.At(ref.Pointer)
				}
			}
			expected = expected.WithAt(ref.At, value)
			return err
		})
		if err != nil {
			return nil
		}
	}
	spec, err := resource.BuildDesiredSpec(u.Kind, expected, u.Source(), u.ResolvedInputs(), u.Spec.Get("materialization"))
	if err != nil || !document.Equal(spec, u.Spec) {
		return nil
	}
	return references
}
