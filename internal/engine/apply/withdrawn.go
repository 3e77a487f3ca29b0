package apply

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// A ReturningArtifact is an Artifact that a rollback took from a Unit, and that the Unit takes again after a lift.
type ReturningArtifact struct{ Unit, Producer string }

// Warning returns the warning about it, with a remedy for the log. The caller adds the remedies of the page.
func (r ReturningArtifact) Warning(remedy string) report.Problem {
	return report.Problem{Severity: report.Warning, Unit: r.Unit, Fix: remedy,
		Message:     fmt.Sprintf("%s still has the Artifact that was rolled back; without the hold, a converge deploys it to %s again", r.Producer, r.Unit),
		Explanation: report.Explain("`%s` still has the build that was rolled back, and without the hold this Unit gets it again", r.Producer)}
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

// warnOfReturningArtifacts warns once about each rolled-back Artifact that --lift-hold lets return, unless the candidate replaces it.
func (a *Applier) warnOfReturningArtifacts(ctx context.Context, view *environment.View, c *desired.Candidate) {
	if c == nil || !a.Builder.Request.LiftHold {
		return
	}
	for _, r := range ReturningArtifacts(ctx, view, a.HoldLift(view)) {
		if !r.isReplacedBy(c) {
			warning := r.Warning("release a fix of " + r.Producer + " in the same run, or roll it back too")
			a.warnOnce(warning.Explained(warning.Explanation.Advising("release a fix of `%s` in the same run, or roll it back too", r.Producer)))
		}
	}
}

// isReplacedBy reports whether a candidate changes the producer, or lets it wait for a change.
func (r ReturningArtifact) isReplacedBy(c *desired.Candidate) bool {
	d, _ := c.Decision(r.Producer)
	return d.Changed || len(d.Waits) > 0
}
