package history

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A Change is the difference between a release and the one before it.
type Change struct {
	Release *Release
	// Start is the desired commit that started its deployment.
	Start *gitstate.Snapshot
	// Before and After are the newest states of the two releases. Before is nil for the first release.
	Before, After *State
	// Units are sorted by name.
	Units    []ChangedUnit
	Services []selection.Service
	// ServiceNames are the names under which a report lists them.
	ServiceNames []string
	// Restoring is the rollback that made the change, or nil.
	Restoring *holds.Rollback
}

// A ChangedUnit is a Unit that a release added, edited or deleted, under its present name.
type ChangedUnit struct {
	Name     string
	From, To Version
}

// UnitNames returns the names of the changed Units.
func (c Change) UnitNames() []string {
	names := make([]string, len(c.Units))
	for i, u := range c.Units {
		names[i] = u.Name
	}
	return names
}

// ChangeOf returns the change that a release of the walk made. A Release without commits has changed nothing.
func (w *Walk) ChangeOf(ctx context.Context, r *Release) (c Change, err error) {
	if len(r.Commits) == 0 {
		return Change{Release: r}, nil
	}
	c = Change{Release: r, Start: r.Commits[len(r.Commits)-1], Before: r.before, After: r.newest}
	names := w.scope.Named(r.newest.State)
	if r.before != nil {
		names = w.changed(ctx, r.before, r.newest, lists.Union(names, w.scope.Named(r.before.State)))
		if c.Restoring, err = holds.RollbackBetween(ctx, w.history.store, r.before.Commit, c.Start); err != nil {
			return Change{}, err
		}
	}
	for _, name := range names {
		name = w.renames.Of(name)
		if u := (ChangedUnit{Name: name, From: w.versionAt(r.before, name), To: w.versionAt(r.newest, name)}); u.From.Exists() || u.To.Exists() {
			c.Units = append(c.Units, u)
		}
	}
	c.Services = w.history.Graph().Services(c.UnitNames())
	c.ServiceNames = w.history.Graph().ServiceNames(c.UnitNames())
	return c, nil
}

// of returns the part of the change that concerns one of its services.
func (c Change) of(service selection.Service, graph *selection.Graph) Change {
	isForeign := func(u ChangedUnit) bool {
		own := graph.ServiceOf(u.Name)
		return own.Name != service.Name || own.Stack != service.Stack || own.Declared != service.Declared
	}
	c.Services = []selection.Service{service}
	c.Units = slices.DeleteFunc(slices.Clone(c.Units), isForeign)
	c.ServiceNames = graph.ServiceNames(c.UnitNames())
	return c
}

// versionAt returns the version that a Unit has in a state, which may be nil.
func (w *Walk) versionAt(at *State, name string) Version {
	if at == nil {
		return Version{}
	}
	if u := w.unitIn(at, name); u != nil {
		return VersionOf(u.Unit)
	}
	return Version{}
}

// A ChangeResult is a Change, and what became of it.
type ChangeResult struct {
	Change
	// State is the worst state of the changed services.
	State report.ReleaseState
	// ByService has the outcome of each of them alone. Only Outcomes sets it.
	ByService []ChangeResult
}

// bestFirst orders the states of a release.
var bestFirst = []report.ReleaseState{
	report.ReleaseLive, report.ReleaseDeployed, report.ReleaseIncomplete, report.ReleaseReverted, report.ReleaseRolledBack,
}

// Outcomes yields the changes of the scope, newest first and lazily. Unlike the fields of a Release, which describe the whole scope,
// a ChangeResult depends only on the services that it changed. So one service's failure or rollback does not mark the releases of another.
func (w *Walk) Outcomes(ctx context.Context) iter.Seq2[ChangeResult, error] {
	return func(yield func(ChangeResult, error) bool) {
		j := &judge{walk: w, ends: map[string]*State{}}
		for r, err := range w.Releases(ctx) {
			var o ChangeResult
			if err == nil {
				o, err = j.outcomeOf(ctx, r)
			}
			if err != nil {
				yield(ChangeResult{}, err)
				return
			}
			if len(o.Units) > 0 && !yield(o, nil) {
				return
			}
		}
	}
}

// A judge decides the outcomes of successive releases, from new to old.
type judge struct {
	walk *Walk
	// ends has the last state before the next release of each service. It lacks the services without a later release.
	ends map[string]*State
}

func (j *judge) outcomeOf(ctx context.Context, r *Release) (ChangeResult, error) {
	c, err := j.walk.ChangeOf(ctx, r)
	if err != nil {
		return ChangeResult{}, err
	}
	// The Units of the whole scope are compared, so that a new output counts as it does for the release itself.
	var withdrawn []string
	for _, later := range r.laterRollbacks {
		withdrawn = append(withdrawn, j.walk.withdrawnBy(ctx, later, c.After, j.walk.scope.Named(c.After.State))...)
	}
	o := ChangeResult{Change: c, State: report.ReleaseLive}
	for _, service := range c.Services {
		part := c.of(service, j.walk.history.Graph())
		state, err := j.stateOf(ctx, part, withdrawn)
		if err != nil {
			return ChangeResult{}, err
		}
		o.ByService = append(o.ByService, ChangeResult{Change: part, State: state})
		if slices.Index(bestFirst, state) > slices.Index(bestFirst, o.State) {
			o.State = state
		}
	}
	for _, service := range c.Services {
		j.ends[service.Name] = r.before
	}
	return o, nil
}

// stateOf judges the change of one service. withdrawn are the Units of its release that a rollback has since given another version.
func (j *judge) stateOf(ctx context.Context, c Change, withdrawn []string) (report.ReleaseState, error) {
	service, names := c.Services[0].Name, c.UnitNames()
	if slices.ContainsFunc(names, func(name string) bool { return slices.Contains(withdrawn, name) }) {
		return report.ReleaseRolledBack, nil
	}
	if reverted, err := j.walk.reverted(ctx, c.Release, names); reverted || err != nil {
		return report.ReleaseReverted, err
	}
	if passed, err := j.passed(ctx, c.Release, service); !passed {
		return report.ReleaseIncomplete, err
	}
	end := cmp.Or(j.ends[service], j.walk.present)
	if finished, err := j.walk.finished(ctx, c, end, j.unitsOf(service, end)); !finished {
		return report.ReleaseIncomplete, err
	}
	if j.ends[service] != nil {
		return report.ReleaseDeployed, nil
	}
	return report.ReleaseLive, nil
}

// passed reports whether a service has passed with a release: when it was the newest, or by the time of the service's next one.
func (j *judge) passed(ctx context.Context, r *Release, service string) (bool, error) {
	if r.Passed {
		return true, nil
	}
	w := j.walk
	for _, at := range slices.Compact([]*State{r.newest, cmp.Or(j.ends[service], w.present)}) {
		units := j.unitsOf(service, at)
		if len(at.waiting(units)) > 0 {
			continue
		}
		// Undeployed cannot be used, because its cache is for the visited state.
		if missing, err := w.searchProof(ctx, at, at.needingReceipts(units)); err != nil || len(missing) == 0 {
			return err == nil, err
		}
	}
	return false, nil
}

// unitsOf returns the Units of the scope that a service has in a state.
func (j *judge) unitsOf(service string, at *State) []string {
	w := j.walk
	return slices.DeleteFunc(w.scope.Named(at.State), func(name string) bool { return w.history.Graph().ServiceOf(w.renames.Of(name)).Name != service })
}
