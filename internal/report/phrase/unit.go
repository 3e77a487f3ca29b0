package phrase

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// IsScript reports whether the Unit's only change is that a script runs. Outputs and JSON count that as one resource.
func IsScript(u report.UnitResult) bool {
	resources := u.Changes.Resources
	return len(resources) == 1 && slices.Contains([]string{driver.ScriptAddress, driver.TeardownScriptAddress}, resources[0].Address)
}

// HidesEffects reports whether the Unit runs a script that has no plan.
func HidesEffects(u report.UnitResult) bool { return u.Changes.Unplanned != "" }

// IsDestructive reports whether the Unit is deleted, or a resource of it is destroyed, replaced or forgotten. The routine changes
// of a release do not count.
func IsDestructive(u report.UnitResult) bool {
	if earlier, found := u.EarlierApply(); found && IsDestructive(earlier) {
		return true
	}
	u.Changes = u.Changes.WithoutRoutine()
	return u.Losses()+u.Changes.Forget > 0 || u.Teardown() || u.WasDeleted()
}

// LossApproval returns the warning that the planned losses of a Unit will need an approval, or nil. It is shown with those losses, and
// not among the other problems.
func LossApproval(u report.UnitResult) *report.Explanation {
	i := slices.IndexFunc(u.Warnings, func(w *report.Explanation) bool { return w.Approval != nil && len(w.Approval.Losses) > 0 })
	if i < 0 || !IsDestructive(u) {
		return nil
	}
	return u.Warnings[i]
}

// IsLossApproval reports whether a problem is the LossApproval of one of the Units.
func IsLossApproval(p report.Problem, units []report.UnitResult) bool {
	return p.Explanation != nil && slices.ContainsFunc(units, func(u report.UnitResult) bool { return u.Unit == p.Unit && LossApproval(u) == p.Explanation })
}

// isRecreated reports whether the run has deleted the Unit, and its successor is deployed.
func isRecreated(u report.UnitResult) bool {
	deployed := u.Is(report.Applied) || u.State == report.Clean || u.State == report.Materialized
	return u.Earlier.Deleted && deployed
}

// IsUncertain reports whether the Unit was planned with a substitute for a value, so that its real changes may differ.
func IsUncertain(u report.UnitResult) bool {
	return u.Approximate() || (u.Forecast != nil && u.Forecast.Certainty == report.WithFallbacks)
}

// IsDeployed reports whether the run applied or destroyed the Unit.
func IsDeployed(u report.UnitResult) bool {
	return u.Is(report.Applied, report.Destroyed)
}

// IsIdle reports whether the Unit's tool runs, or has run, and is known to change nothing.
func IsIdle(u report.UnitResult) bool {
	if u.Changes.Any() || u.Changes.Unrefreshed || u.Delivery.Observed {
		return false
	}
	if u.Outcome == report.Applied {
		return u.State != report.Wait && u.Release.String() == ""
	}
	hasPlan := u.Outcome == report.Planned && u.Action != "" && !u.Unplanned()
	return hasPlan && !IsUncertain(u) && !u.Teardown()
}

// IsRemoved reports whether the Unit only stays deployed although its document was removed.
func IsRemoved(u report.UnitResult) bool { return u.DeleteWith != nil && u.Is(report.Unchanged) }
