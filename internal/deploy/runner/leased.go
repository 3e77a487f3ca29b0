package runner

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A LeasedError refuses to change the desired documents of Units whose effects may be under way (chapter D, 6.7).
type LeasedError struct {
	Ref     string
	Reasons map[string]string // Unit → who holds it, and how to recover
}

func (e *LeasedError) Error() string {
	var lines []string
	for _, name := range slices.Sorted(maps.Keys(e.Reasons)) {
		lines = append(lines, fmt.Sprintf("Unit %s cannot be changed on %s now: %s", name, e.Ref, e.Reasons[name]))
	}
	return strings.Join(lines, "\n")
}
