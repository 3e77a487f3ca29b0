package validation

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/placeholder"
)

// checkPlaceholders warns about the example values that create unit wrote, and that the user has not replaced yet.
func (v *validation) checkPlaceholders(u *resource.AuthoredUnit) {
	for _, p := range placeholder.Find(u) {
		v.problems.warn(u.ErrorAt(p.Pointer, fmt.Sprintf("%q is a placeholder from gitopsctr create", p.Text), "replace it with "+p.Meaning))
	}
}
