package converge

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
)

// Deploying returns the request that deploys a promotion or a rollback, whose outcome must have a Deployment. It selects the Units that
// the publication affects, and those of its other Units that the operator has approved.
func (r Request) Deploying(published operation.Outcome, approved []string) Request {
	d := published.Deployment
	r.ResumeScope = d.ResumeScope.Approving(approved)
	r.Promoted, r.Restored = d.Promoted, d.Restored
	r.Confirmed, r.Shown = d.Confirmed, d.Shown
	if d.Units == nil {
		return r
	}
	r.Units, r.WithoutDependencies = slices.Clone(d.Units), true
	for _, u := range published.Run.Units {
		if slices.Contains(approved, u.Unit) {
			r.Units = append(r.Units, u.Unit)
		}
	}
	return r
}
