package report

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// A Fix is the alternative to a rollback that cannot be deployed, or only with a loss. Old code may never plan again, as after the upgrade
// of a provider, and the rollback's hold keeps newer code out.
type Fix struct {
	// Units are those whose rollback is not deployed.
	Units []string
	// Lift ends the rollback of their services, and Release then deploys these. Retry deploys the rollback instead.
	Lift, Release, Retry remedy.Remedy
}

// FailedToPlan reports whether the last run has failed before its first change, and not in its review. Dirty may come from an earlier
// run, such as the faulty release, but Planned is always that of the last. f may be nil.
func (f *FailedAttempt) FailedToPlan() bool {
	return f != nil && f.Outcome == records.AttemptFailed && f.Step != ReviewStep && (!f.Dirty || f.Planned == "")
}

// MayNeedFix reports whether the result would call for a Fix, if it is that of a rollback.
func (u UnitResult) MayNeedFix() bool {
	if u.Is(Blocked) {
		return u.Action == Apply && len(u.GuardedData)+len(u.Stranded) > 0
	}
	return u.FailedToApply() && u.LastFailure.FailedToPlan()
}

// Unchanged returns the failed Units of a run that still run all of the release which the rollback was to withdraw. f may be nil.
func (f *Fix) Unchanged(r Run) []string {
	return Matching(r, func(u UnitResult) bool { return f.Has(u.Unit) && u.LastFailure.FailedToPlan() && !u.LastFailure.Dirty })
}

// Has reports whether the Fix is for a Unit. f may be nil.
func (f *Fix) Has(unit string) bool { return f != nil && slices.Contains(f.Units, unit) }
