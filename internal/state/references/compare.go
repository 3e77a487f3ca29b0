package references

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// EqualExcept reports whether two desired specs have the same definition. They may differ in the fingerprints and the rendering of
// their inputs, and in the fields of those references of the record for which mayDiffer is true.
func (r Record) EqualExcept(a, b *document.Node, mayDiffer func(*expression.Reference) bool) bool {
	for _, ref := range r {
		old, missing := a.At(ref.At)
		value, err := b.At(ref.At)
		if missing != nil || err != nil {
			continue // the comparison below finds a field that only one has
		}
		if !document.Equal(old, value) && mayDiffer(ref) {
			a = a.WithAt(ref.At, value)
		}
	}
	return document.Equal(definition(a), definition(b))
}

func definition(spec *document.Node) *document.Node {
	return spec.Without("resolvedInputs").Without("materialization")
}

// SameValues reports whether two specs have all fields of the record, with equal values.
func (r Record) SameValues(a, b *document.Node) bool {
	return !slices.ContainsFunc(r, func(ref *expression.Reference) bool {
		x, missing := a.At(ref.At)
		y, err := b.At(ref.At)
		return missing != nil || err != nil || !document.Equal(x, y)
	})
}

// From returns the references to a producer's Receipt and Artifacts.
func (r Record) From(producer string) Record {
	return slices.DeleteFunc(slices.Clone(r), func(ref *expression.Reference) bool { return ref.Unit != producer })
}
