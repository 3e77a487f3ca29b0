package apply

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// A ReturningArtifact is an Artifact that a rollback took from a Unit, and that the Unit takes again after a lift.
type ReturningArtifact struct{ Unit, Producer string }

// Explain returns the warning about it, without a remedy.
func (r ReturningArtifact) Explain() *report.Explanation {
	return report.Explain("`%s` still has the build that was rolled back, and without the hold this Unit gets it again", r.Producer)
}

// ReturningArtifacts returns the rolled-back Artifacts that a lift lets return. The view must still have the holds.
func ReturningArtifacts(ctx context.Context, view *environment.View, lift holds.Lift) (returning []ReturningArtifact) {
	after := view.WithHolds(view.Holds.After(lift)).Origins()
	for _, unit := range view.Holds.ChangedBy(lift).Units() {
		if after.Hold(unit).Frozen() {
			continue
		}
		for _, producer := range view.Origins().WithdrawnArtifacts(ctx, unit) {
			returning = append(returning, ReturningArtifact{Unit: unit, Producer: producer})
		}
	}
	return returning
}

// artifactWarnings returns a warning for each returning Artifact that a candidate does not replace.
func artifactWarnings(returning []ReturningArtifact, c *desired.Candidate) (warnings []report.Problem) {
	for _, r := range returning {
		if !r.isReplacedBy(c) {
			e := r.Explain().Advising("release a fix of `%s` in the same run, or roll it back too", r.Producer)
			warnings = append(warnings, e.UnitProblem(report.Warning, r.Unit))
		}
	}
	return warnings
}

// isReplacedBy reports whether a candidate changes the producer, or lets it wait for a change.
func (r ReturningArtifact) isReplacedBy(c *desired.Candidate) bool {
	d, _ := c.Decision(r.Producer)
	return d.Changed || len(d.Waits) > 0
}
