package builder

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// ValidationErrors returns the errors that validate finds in the environment's documents. A build only warns about those that do not stop it.
func (e Expansion) ValidationErrors() ([]report.Problem, error) {
	if err := e.Documents.openTree(); err != nil || e.Documents.origin == nil {
		return nil, err
	}
	deployment := e.deployment()
	deployment.Preview = false // those checks only warn
	return slices.DeleteFunc(validation.Findings(deployment), func(p report.Problem) bool { return p.Severity != report.Error }), nil
}
