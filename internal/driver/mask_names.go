package driver

// A NameRule says why a sensitive value is public. Each was added by another release. The releases before it redacted those values, and
// their review records, approval codes and plan IDs depend on that.
type NameRule int

// The rules, oldest first.
const (
	// DeclaredNames are those of a Unit's resources, and unencrypted parameters. Releases up to 81caffd3 redacted them.
	DeclaredNames NameRule = iota
	// FieldAndRemovedNames are those of a sensitive object's fields, and of the objects that a Unit no longer declares. Releases up to
	// cd6c0e60 redacted them.
	FieldAndRemovedNames
)

const nameRules = int(FieldAndRemovedNames) + 1

// AddNames registers values that a tool marks as sensitive although they are public, such as the name of a resource. Only the Maskers of
// earlier releases redact them. A value that Add gets too, earlier or later, is a secret.
func (m *Masker) AddNames(rule NameRule, values ...string) {
	if m == nil {
		return
	}
	for _, earlier := range m.earlier[:rule+1] {
		earlier.Add(values...)
	}
}

// Earlier returns, for each NameRule, a Masker that redacts as the last release without that rule did.
func (m *Masker) Earlier() []*Masker {
	if m == nil {
		return nil
	}
	return m.earlier
}

// WithNames returns a Masker that also redacts all values of AddNames.
func (m *Masker) WithNames() *Masker {
	if m == nil {
		return nil
	}
	return m.earlier[DeclaredNames]
}
