package resource

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// ExistingLabel is "true" in a desired Unit whose first deployment is expected to change nothing.
const ExistingLabel = "gitopsctr.io/existing"

// existingField is the authored form of ExistingLabel.
var existingField = shape.Added("existing", shape.AnyFlag,
	"The resources exist already. The first deployment is blocked if its plan changes anything that was neither reviewed nor approved.")

// Existing reports whether the document says that the Unit's resources exist already.
func (u *AuthoredUnit) Existing() bool {
	mark := u.Spec.Get(existingField.Name)
	return mark != nil && mark.Bool
}

// Existing reports whether the Unit has ExistingLabel.
func (m Metadata) Existing() bool {
	value, _ := m.Label(ExistingLabel)
	return value == "true"
}

// WithExisting returns a copy with or without ExistingLabel.
func (m Metadata) WithExisting(existing bool) Metadata {
	if existing {
		return m.WithLabel(ExistingLabel, "true")
	}
	m.Labels = slices.DeleteFunc(slices.Clone(m.Labels), func(l Label) bool { return l.Key == ExistingLabel })
	if len(m.Labels) == 0 {
		m.Labels = nil
	}
	return m
}
