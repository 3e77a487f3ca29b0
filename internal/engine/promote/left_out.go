package promote

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// recordedReasons returns the stored form of the reasons for which a plan leaves services out.
func recordedReasons(leftOut selection.Exclusions, masker *driver.Masker) (reasons []changeset.LeftOutReason) {
	for _, service := range leftOut.Report() {
		reason := changeset.LeftOutReason{Service: service.Service, Units: service.Units, OnHold: service.OnHold,
			Reason: masker.String(service.Reason)}
		if service.Remedy != nil {
			reason.Holds = service.Remedy.Holds
		}
		reasons = append(reasons, reason)
	}
	return reasons
}

// plannedExclusions returns the services that a reviewed plan has left out, with its reasons. The remedy of each lifts those of its holds
// that are still in force in the view.
func plannedExclusions(planned *changeset.Promotion, view *environment.View) (excluded selection.Exclusions) {
	unexplained := slices.Clone(planned.LeftOut)
	for _, recorded := range planned.LeftOutReasons {
		isMember := func(unit string) bool { return slices.Contains(recorded.Units, unit) }
		units := slices.DeleteFunc(slices.Clone(unexplained), func(unit string) bool { return !isMember(unit) })
		unexplained = slices.DeleteFunc(unexplained, isMember)
		obstacle := selection.Obstacle{Cause: selection.NotReviewed, Because: report.Quote(recorded.Reason)}
		if recorded.OnHold {
			obstacle.Cause = selection.Held
		}
		if inForce := view.Holds.Where(func(h holds.Hold) bool { return slices.Contains(recorded.Holds, h.ID()) }); len(inForce) > 0 {
			obstacle.Remedy = new(selection.NamedServices(view.State).Selecting(inForce.Remedy(), units))
			obstacle.Remedy.Entire = !planned.Selection.Limited() || len(inForce.After(holds.Lift{IDs: inForce.IDs(), Units: units})) == 0
			obstacle.Because = inForce.Explain("it is on hold").Folding(recorded.Reason)
		}
		excluded = excluded.With(obstacle.Exclude(selection.Service{Name: recorded.Service, Units: units}))
	}
	rest := selection.Unreviewed(unexplained, "the reviewed plan does not include it")
	for i := range rest {
		rest[i].Unlisted = true // a plan has reasons for all services that it lists
	}
	return slices.Concat(excluded, rest)
}
