package references

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Derive returns the references that an authored document declares, for a desired Unit without a record. It returns nil if the Unit
// cannot have been built from that document, because they differ in a field that is not a reference.
func Derive(authored *resource.AuthoredUnit, u *resource.Unit, renames Renames) Record {
	if authored.Kind != u.Kind {
		return nil
	}
	var record Record
	expected := authored.Spec
	for _, template := range authored.Templates() {
		err := expression.Walk(template.Pointer, template.Node, func(ref *expression.Reference) error {
			value, err := u.Spec.At(ref.At)
			if err != nil {
				return err
			}
			expected = expected.WithAt(ref.At, value)
			if ref.ReadsProducer() {
				record = append(record, ref)
			}
			return nil
		})
		if err != nil {
			return nil
		}
	}
	spec, err := resource.BuildDesiredSpec(u.Kind, renames.Spec(u.Kind, expected), u.Source(), u.ResolvedInputs().Node(), u.Materialization())
	if err != nil || !document.Equal(spec, u.Spec) {
		return nil
	}
	return renames.Record(record)
}
