package resource

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// MovedFromLabel lists the earlier qualified names of a desired Unit, newest first and separated by commas (docs/spec/moves.md).
const MovedFromLabel = "gitopsctr.io/moved-from"

// FormerNames returns the earlier qualified names of a renamed Unit, newest first.
func (m Metadata) FormerNames() []string {
	names, _ := m.Label(MovedFromLabel)
	return strings.FieldsFunc(names, func(r rune) bool { return r == ',' })
}

// WithFormerNames returns a copy with the earlier names of a renamed Unit.
func (m Metadata) WithFormerNames(names []string) Metadata {
	return m.WithLabel(MovedFromLabel, strings.Join(names, ","))
}

// withMovedFrom adds movedFrom to the shape of an authored spec. It is an instruction to the builder, and part of neither the
// input hash nor the desired spec, so that adding or removing it deploys nothing.
func withMovedFrom(spec *shape.Shape) *shape.Shape {
	extended := *spec
	extended.Fields = append(slices.Clone(spec.Fields), shape.Added("movedFrom", shape.Text(qualifiedName),
		"The earlier name of this Unit, as NAME or STACK/NAME. The Unit takes over what that one deployed."))
	return &extended
}
