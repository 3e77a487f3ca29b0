package rollback

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// FixFor returns the Fix for those of some Units whose rollback is not deployed, or nil if there are none. It lifts no freeze, and leaves
// the other services rolled back, unless the environment is promoted only as a whole.
func FixFor(ctx context.Context, drivers driver.Registry, view *environment.View, units []string) *report.Fix {
	origins := view.Origins()
	units = slices.DeleteFunc(slices.Clone(units), func(name string) bool {
		if !origins.Hold(name).RolledBack || mayHaveBegun(drivers, view.State, name) {
			return true
		}
		restoring, _ := origins.Restoring(ctx, name) // an error only costs the offer
		return !restoring
	})
	policy, err := view.Rules.Policy()
	if len(units) == 0 || err != nil {
		return nil
	}
	services := selection.OfState(view.State).WholeServices(units)
	named := selection.NamedServices(view.State).Select(services)
	rollbacks := origins.Freezing(services).Where(holds.Hold.IsRollback)
	converge := remedy.Remedy{Operation: remedy.Converge, Environment: view.Environment, Services: named.Services, Units: named.Units}
	fix := &report.Fix{Units: units, Lift: rollbacks.Remedy(), Release: converge, Retry: converge}
	fix.Retry.Resumes = true
	if view.IsPromoted() {
		fix.Release.Operation, fix.Release.Converges = remedy.Promote, true
		if len(view.Rules.AllowedSources()) > 1 {
			fix.Release.Source = view.PromotionSource()
		}
		if !policy.Proven() {
			fix.Release.Services, fix.Release.Units = nil, nil
		}
	}
	if slices.ContainsFunc(rollbacks.Units(), func(name string) bool { return !slices.Contains(services, name) }) {
		fix.Lift.Services, fix.Lift.Units = fix.Release.Services, fix.Release.Units
	}
	return fix
}

// mayHaveBegun reports whether a Unit has unfinished changes, and its driver records no plan that shows whether the last run made any.
func mayHaveBegun(drivers driver.Registry, state *observed.State, name string) bool {
	attempt, err := state.Attempt(name)
	if err != nil || attempt == nil || state.Unit(name) == nil {
		return true
	}
	d := drivers[state.Unit(name).Kind]
	return attempt.Dirty && (d == nil || !d.Capabilities().ProposesChanges)
}
