package desired

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// EqualExcept reports whether two desired specs of a declaration are equal, apart from the values of the references that may
// differ and the records derived from references.
func (d *Declaration) EqualExcept(a, b *document.Node, mayDiffer func(*expression.Reference) bool) bool {
	bare := func(spec *document.Node) *document.Node {
		return spec.Without("resolvedInputs").Without("materialization")
	}
	if d.Unit == nil {
		return document.Equal(bare(a), bare(b))
	}
	return equalExcept(d.Unit.Spec, bare(a), bare(b), mayDiffer)
}

func equalExcept(authored, a, b *document.Node, mayDiffer func(*expression.Reference) bool) bool {
	if reference, err := expression.Parse("", authored); err == nil && reference != nil {
		return mayDiffer(reference) || document.Equal(a, b)
	}
	switch {
	case authored == nil || a == nil || b == nil || a.Kind != b.Kind || a.Kind != authored.Kind:
	case a.Kind == document.Map:
		return len(a.Fields()) == len(b.Fields()) && !slices.ContainsFunc(a.Fields(), func(f document.Field) bool {
			return !b.Has(f.Key) || !equalExcept(authored.Get(f.Key), f.Value, b.Get(f.Key), mayDiffer)
		})
	case a.Kind == document.List && len(a.Items()) == len(b.Items()) && len(a.Items()) == len(authored.Items()):
		for i, item := range authored.Items() {
			if !equalExcept(item, a.Items()[i], b.Items()[i], mayDiffer) {
				return false
			}
		}
		return true
	}
	return document.Equal(a, b)
}
