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

// IsDestructive reports whether the Unit is deleted, or a resource of it is destroyed, replaced or forgotten. A regenerated object
// does not count.
func IsDestructive(u report.UnitResult) bool {
	if earlier, found := u.EarlierApply(); found && IsDestructive(earlier) {
		return true
	}
	u.Changes = u.Changes.WithoutRegenerated()
	return u.Losses()+u.Changes.Forget > 0 || u.Teardown() || u.WasDeleted()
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
	if u.Changes.Any() || u.Changes.Unrefreshed {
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
