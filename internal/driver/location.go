package driver

import (
	"maps"
	"slices"
)

// A Location holds the parts of a state's address by name, such as its bucket, key and workspace. It has no credentials, and lacks the
// parts that are unknown. Equal keys of two claims prove that their states are the same; locations can prove that they differ.
type Location map[string]string

// Difference returns the name of a part that both locations know and that differs, or "".
func (l Location) Difference(other Location) string {
	for _, part := range slices.Sorted(maps.Keys(l)) {
		if value, known := other[part]; known && value != l[part] {
			return part
		}
	}
	return ""
}
