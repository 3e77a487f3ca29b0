package config

import (
	"fmt"
	"strings"
)

// Suggestion returns a hint to append to the error about an undeclared name. The hint names a declaration with a similar spelling, or
// lists all declarations if they are few.
func Suggestion[D any](name string, declared []D, nameOf func(D) string) string {
	const maxNames = 8
	var names []string
	for _, d := range declared {
		if strings.EqualFold(strings.ReplaceAll(nameOf(d), "_", ""), strings.NewReplacer("_", "", "-", "").Replace(name)) {
			return fmt.Sprintf(" (did you mean %q?)", nameOf(d))
		}
		names = append(names, nameOf(d))
	}
	switch {
	case len(names) == 0:
		return ", nor any other"
	case len(names) > maxNames:
		return fmt.Sprintf(" (it declares %d others)", len(names))
	}
	return " (it declares " + strings.Join(names, ", ") + ")"
}
