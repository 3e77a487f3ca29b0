package converge

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// pendingRollbacks are the rollbacks that a run has to deploy. They do not queue behind other services, whose
// drivers may be slow, fail or be blocked.
type pendingRollbacks struct {
	view func() *environment.View // returns the run's present view
	// graph is that of the run's start. units has all Units of the services that had an undeployed rollback then.
	graph *selection.Graph
	units []string
}

func findPendingRollbacks(present func() *environment.View) pendingRollbacks {
	view := present()
	origins := view.Origins()
	pending := slices.DeleteFunc(origins.Frozen(), func(name string) bool { return !origins.Hold(name).RolledBack || !needsDriver(view.State, name) })
	graph := selection.OfState(view.State)
	return pendingRollbacks{view: present, graph: graph, units: graph.WholeServices(pending)}
}

// bypass reports whether a Unit need not run after a producer. The order of a schedule is transitive, so that also applies to the
// service's Units that have nothing to deploy. A producer that is restored too keeps its place, because its values are part of a rollback.
func (p pendingRollbacks) bypass(consumer, producer string) bool {
	if _, found := slices.BinarySearch(p.units, consumer); !found || p.view().State.Unit(consumer) == nil {
		return false
	}
	origins := p.view().Origins()
	if p.graph.SameService(consumer, producer) || origins.Hold(producer).Restored() {
		return false
	}
	return origins.Hold(consumer).RolledBack || !needsDriver(p.view().State, consumer)
}

// needsDriver reports whether a driver has yet to deploy the desired document of a Unit.
func needsDriver(state *observed.State, name string) bool {
	u := state.Unit(name)
	if u == nil || u.Metadata.Deletion != nil || !u.Reconciles() {
		return false
	}
	deployed, _ := state.Deployed(name, u.Blob) // the Unit's status reports an invalid Receipt
	return !deployed
}

// rollbackBlocker returns the producer that keeps a Unit of Request.Restored from being deployed, because it failed or was blocked in an
// earlier run. Such a wait does not end by itself, and the bad release stays live. It returns "" if there is none.
func (res result) rollbackBlocker(r report.UnitResult) string {
	waitsForRollback := r.Is(report.Waiting) && slices.Contains(res.source.request.Restored, r.Unit)
	if !waitsForRollback || res.view.Gated() || !needsDriver(res.view.State, r.Unit) {
		return ""
	}
	return res.failedEarlier(r.Unit)
}

// failedEarlier returns a producer that a Unit waits for, directly or through other waiting Units, and that an earlier run could not
// deploy. It returns "" if there is none.
func (res result) failedEarlier(unit string) string {
	state := res.view.State
	reached := []string{unit}
	for i := 0; i < len(reached); i++ {
		name := reached[i]
		if status, _ := state.Status(name); status.Condition != observed.Wait && res.ledger.waitingDependency(name, status) == "" {
			continue
		}
		for _, producer := range producersOf(state, name) {
			if res.ledger.records[producer] == nil && hasFailed(state, producer) {
				return producer
			}
			if !slices.Contains(reached, producer) {
				reached = append(reached, producer)
			}
		}
	}
	return ""
}

// producersOf returns the producers of a desired Unit in all environments.
func producersOf(state *observed.State, name string) []string {
	u := state.Unit(name)
	if u == nil {
		return nil
	}
	return slices.Concat(selection.Desired(state, name).Producers, u.ExternalProducers())
}

// hasFailed reports whether a Unit of any environment is ready, and its last run has ended without success.
func hasFailed(state *observed.State, name string) bool {
	owner, unit := state.Locate(name)
	if owner == nil {
		return false
	}
	status, _ := owner.Status(unit) // the Unit's own runs report unreadable records
	attempt, _ := owner.Attempt(unit)
	return status.Condition == observed.Ready && attempt != nil && attempt.Outcome != records.AttemptStarted
}
