package driver

import (
	"slices"
	"strings"
)

// Overrides are the environment variables ("NAME=value") that a Unit sets with spec.env and spec.secretEnv.
type Overrides []string

// Apply returns a copy of base in which the overrides replace variables of the same name.
func (o Overrides) Apply(base []string) []string {
	kept := slices.DeleteFunc(slices.Clone(base), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		_, replaced := Lookup(o, name)
		return replaced
	})
	return append(kept, o...)
}
