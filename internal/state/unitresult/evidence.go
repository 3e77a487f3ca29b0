package unitresult

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// The evidence of a deployment is its Receipt and the artifacts that the Receipt lists, on the observed branch. If one of those
// artifacts is missing or was altered, the Unit is INVALID. It then fails the run, and its consumers wait, until the file is restored
// or reconcile --reapply writes it again.

// ExplainInvalid describes the problem of an invalid Unit and its remedy.
func ExplainInvalid(state *observed.State, status observed.Status) string {
	return fmt.Sprintf("%s; restore the file, or regenerate it with %s", status.Reason, regeneration(state, status.Unit).Command())
}

// regeneration returns the operation that writes a Unit's evidence again.
func regeneration(state *observed.State, unit string) remedy.Remedy {
	return remedy.Reapplying(state.Environment, unit)
}

// An InvalidEvidenceError reports the Units whose recorded evidence was changed. The details and the remedy are in the results of those
// Units.
type InvalidEvidenceError struct{ Units []string }

func (e *InvalidEvidenceError) Error() string {
	return "the recorded evidence of " + wording.List(e.Units) + " was changed: see INVALID"
}

// InvalidUnits returns the names of the Units whose evidence was changed.
func InvalidUnits(results []report.UnitResult) []string {
	var names []string
	for _, r := range results {
		if r.State == report.Invalid {
			names = append(names, r.Unit)
		}
	}
	return names
}
