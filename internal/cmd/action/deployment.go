package action

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
)

// limitTo limits a converge to the Units that the preceding promotion or rollback affects, and to those that the operator has approved.
// It also passes on the mandate, the restored Units and the promoted commit. It does nothing after any other operation.
func (r Request) limitTo(previous operation.Outcome) {
	c, isConverge := r.Call.(*convergeCall)
	if !isConverge || previous.Deployment == nil {
		return
	}
	c.Request.Mandate = previous.Deployment.Mandate.Approving(r.Review.ApprovedUnits())
	c.Request.Restored = previous.Deployment.Restored
	c.Request.Promoted = previous.Deployment.Promoted
	if previous.Deployment.Units == nil {
		return
	}
	c.Request.Units = slices.Clone(previous.Deployment.Units)
	c.Request.WithoutDependencies = true
	for _, u := range previous.Run.Units {
		if slices.Contains(r.Review.ApprovedUnits(), u.Unit) {
			c.Request.Units = append(c.Request.Units, u.Unit)
		}
	}
}
