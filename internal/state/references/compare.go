package references

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// EqualExcept reports whether two desired specs are equal apart from their input fingerprints and rendered payload. It also
// ignores the field of each recorded reference for which mayDiffer returns true, unless its format was edited.
func (r Record) EqualExcept(a, b *document.Node, mayDiffer func(*expression.Reference) bool) bool {
	for _, ref := range r.FormattedAlike(a, b) {
		old, errA := a.At(ref.At)
		value, errB := b.At(ref.At)
		if errA != nil || errB != nil {
			continue // the comparison below finds a field that only one has
		}
		if !document.Equal(old, value) && mayDiffer(ref) {
			a = a.WithAt(ref.At, value)
		}
	}
	return document.Equal(resource.SpecDefinition(a), resource.SpecDefinition(b))
}

// FormattedAlike returns the references whose fields have the same format, or none, in two desired specs. The other fields were edited, so
// their producers do not explain a difference.
func (r Record) FormattedAlike(a, b *document.Node) Record {
	inA, inB := resource.ResolvedInputsOf(a).Formats(), resource.ResolvedInputsOf(b).Formats()
	return slices.DeleteFunc(slices.Clone(r), func(ref *expression.Reference) bool { return inA.Get(ref.At) != inB.Get(ref.At) })
}

// SameValues reports whether every field that the record lists exists in both specs and has the same value.
func (r Record) SameValues(a, b *document.Node) bool {
	return !slices.ContainsFunc(r, func(ref *expression.Reference) bool {
		valueA, errA := a.At(ref.At)
		valueB, errB := b.At(ref.At)
		return errA != nil || errB != nil || !document.Equal(valueA, valueB)
	})
}

// From returns the references to a producer's Receipt and Artifacts.
func (r Record) From(producer string) Record {
	return slices.DeleteFunc(slices.Clone(r), func(ref *expression.Reference) bool { return ref.Unit != producer })
}
