package operation

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// PinnedInputs warns about values that a hold pins and that differ from the live ones. The last warning of a Unit has the steps to the
// present values, if there are any.
func (rep Reporter) PinnedInputs(view *environment.View, results []report.UnitResult) {
	for i := range results {
		r := &results[i]
		pinned := view.State.OutdatedInputs(r.Unit, observed.LiftHold)
		for n, in := range pinned {
			e := report.Explain("this Unit keeps its old values until the hold is lifted").Quoting(in.Change).Concerning(r.Unit)
			if n == len(pinned)-1 {
				e = e.Offering(stepsToPresentValues(view, r.Unit)...)
			}
			r.AddWarning(e)
			rep.Emit(report.Notef("WARN", "%s: %s", r.Unit, e))
		}
	}
}

// stepsToPresentValues returns the operations that give a rolled-back Unit the present values of its producers, and not the release that
// was rolled back. It returns nil if they would fail or do more.
func stepsToPresentValues(view *environment.View, unit string) []remedy.Remedy {
	policy, err := view.Rules.Policy()
	if err != nil || !view.Origins().Hold(unit).RolledBack { // the operation reports an invalid policy
		return nil
	}
	graph := selection.OfState(view.State)
	units := []string{unit}
	if !policy.ByPromotion() { // documents are applied by service, and the hold of another member could refuse them
		units = graph.WholeServices(units)
	}
	freezing := view.Origins().Freezing(units)
	var freed []string
	for _, h := range freezing {
		freed = append(freed, h.FreedBy(units)...)
	}
	freed = slices.Compact(slices.Sorted(slices.Values(freed)))

	hasManualHold := len(freezing.Where(holds.Hold.IsRollback)) < len(freezing)
	needsOldValue := slices.ContainsFunc(freed, func(name string) bool { return needsPinnedValue(view.State, name) })
	if hasManualHold || needsOldValue || hasUnfinishedProducer(view.State, graph, units) {
		return nil
	}
	lift := freezing.Remedy()
	lift.Units, lift.Intent = freed, remedy.NewValuesAfterRevert
	if policy.ByPromotion() {
		lift.Intent = remedy.NewValues
	}
	steps := []remedy.Remedy{lift, remedy.Converging(view.Environment, units...).To(remedy.NewValues)}
	if policy.ByPromotion() {
		steps = append(steps, remedy.Holding(view.Environment, freed).To(remedy.NewValues))
	}
	return steps
}

// needsPinnedValue reports whether a hold pins a value that a Unit must not lose: an Artifact, which is a version, or an output that is gone.
func needsPinnedValue(state *observed.State, unit string) bool {
	return slices.ContainsFunc(state.OutdatedInputs(unit, observed.LiftHold), func(in observed.OutdatedInput) bool {
		return in.Artifact != "" || in.Removed
	})
}

// hasUnfinishedProducer reports whether the converge of some Units would deploy another Unit, or wait for one.
func hasUnfinishedProducer(state *observed.State, graph *selection.Graph, units []string) bool {
	producers := graph.WithProducers(units)
	for _, name := range units {
		if u := state.Unit(name); u != nil {
			producers = append(producers, u.ExternalProducers()...)
		}
	}
	return slices.ContainsFunc(producers, func(name string) bool { return !slices.Contains(units, name) && IsUnfinished(state, name) })
}

// IsUnfinished reports whether a Unit of any environment has a change that failed, is blocked or has yet to run.
func IsUnfinished(state *observed.State, name string) bool {
	owner, unit := state.Locate(name)
	if owner == nil || owner.Unit(unit) == nil {
		return false
	}
	u := owner.Unit(unit)
	deployed, _ := owner.Deployed(unit, u.Blob) // with an unreadable Receipt, it counts as pending
	return owner.Blocks[unit] != "" || (u.Reconciles() && !deployed && u.Metadata.Deletion == nil)
}
