package validation

import (
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// checkMissingFiles warns about files that a Unit's tool needs and no commit will have. The analysis must be that of the input tree,
// which lacks the files that Git ignores.
func (c *sourceChecker) checkMissingFiles(u *resource.AuthoredUnit, analysis driver.Analysis) {
	if analysis.MissingFiles == nil {
		return
	}
	if missing := analysis.MissingFiles(); missing != nil {
		c.problems.warn(u.ErrorAt(missing.Pointer, missing.Detail, missing.Fix))
	}
}
