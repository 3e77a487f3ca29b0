package prcheck

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/engine/edits"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// ExplainInTrial gives the edits as the cause of the plan of a Unit that they reach. To gitopsctr, every Unit of a trial is new, and every
// change is a difference from its resources. That stays true of an empty state, and of an added Unit, whose settings may be wrong.
func ExplainInTrial(r *report.UnitResult, e edits.Set) {
	if isAdded := e.Base == nil || !e.Base.Documents().Defines(r.Unit); isAdded {
		return
	}
	if r.Adoption != nil && !r.Adoption.EmptyState {
		r.Warnings = slices.DeleteFunc(slices.Clone(r.Warnings), r.Adoption.Warning.Equal)
	}
	if !r.Reason.StartsWith(reason.NewUnit) {
		return
	}
	cause := reason.EditedInTrial
	if e.Units[r.Unit] == inputs.Unedited {
		cause = reason.ReachedInTrial
	}
	r.Reason = cause.List().And(r.Reason[1:])
}
