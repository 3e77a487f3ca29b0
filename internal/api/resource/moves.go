package resource

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// MovedFromLabel lists the earlier qualified names of a desired Unit, newest first and separated by commas (docs/spec/records.md).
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

var movedFromField = shape.Added("movedFrom", shape.Text(QualifiedNameRule),
	"The earlier name of this Unit, as NAME or STACK/NAME. The Unit takes over what that one deployed.")
