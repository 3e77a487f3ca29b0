package converge

import (
	"cmp"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// marked reports whether a Unit exists and is marked for deletion.
func marked(u *observed.Unit) bool { return u != nil && u.Metadata.Deletion != nil }

// pendingDeletions returns the marked Units that a run may destroy.
func pendingDeletions(set workset.Set) []string {
	if set.Limited() {
		return withDependents(set.State, set.Targets())
	}
	return withDependents(set.State, set.State.Deleting())
}

// blockingDeletions returns the marked Units whose names the documents declare again, with their marked dependents. They
// must be destroyed before the new Units can be published.
func blockingDeletions(set workset.Set) []string {
	return withDependents(set.State, slices.DeleteFunc(pendingDeletions(set), func(name string) bool { return !set.Documents.Given[name] }))
}

// finalizableRoots returns the selected Stacks and StackTemplates, together called roots, whose deletion can be finished:
// they are marked for deletion, and nothing needs them any more.
func finalizableRoots(set workset.Set) ([]*observed.Root, error) {
	if len(set.Units) > 0 && len(set.Stacks) == 0 {
		return nil, nil
	}
	roots, err := finalizer.FinalizableRoots(set.State, "")
	if set.ByName() {
		return slices.DeleteFunc(roots, func(r *observed.Root) bool { return r.Kind != "Stack" || !slices.Contains(set.Stacks, r.Name) }), err
	}
	return slices.DeleteFunc(roots, func(r *observed.Root) bool { return set.Limited() && r.Metadata.Partition() != set.Partition }), err
}

// A deletionQueue caches the deletions that may start in one state. The loop asks for them on each turn, and computing them
// visits every marked Unit.
type deletionQueue struct {
	state *observed.State
	names []string
	// awaited are the former consumers that the other deletions wait for, and their producers.
	awaited map[string]bool
}

// due returns the deletions that may start now. It computes them again only when the state has changed.
func (q *deletionQueue) due(set workset.Set, l *ledger) []string {
	if q.state != set.State {
		q.state = set.State
		pending := pendingDeletions(set)
		q.awaited = awaitedUnits(set, pending)
		q.names = dueDeletions(pending, l)
	}
	for len(q.names) > 0 && l.tried(q.names[0]) {
		q.names = q.names[1:]
	}
	return q.names
}

// awaitedUnits returns the Units that must be deployed before some deletions can start: their former consumers, and the transitive
// producers of those.
func awaitedUnits(set workset.Set, deletions []string) map[string]bool {
	awaited := map[string]bool{}
	var add func(names []string)
	add = func(names []string) {
		for _, name := range names {
			if !awaited[name] && !marked(set.State.Unit(name)) {
				awaited[name] = true
				add(set.Producers(name))
			}
		}
	}
	for _, name := range deletions {
		add(set.State.FormerConsumers(name))
	}
	return awaited
}

// dueDeletions keeps the deletions that this run has not tried and that no dependent blocks.
func dueDeletions(names []string, l *ledger) []string {
	return slices.DeleteFunc(names, func(name string) bool { return l.tried(name) || len(finalizer.Blockers(l.view().State, name)) > 0 })
}

// withDependents returns the marked targets and their marked dependents in the same partition, sorted by kind and
// name. Dependents in other partitions are left out, because a run has no authority over them.
func withDependents(state *observed.State, targets []string) []string {
	chosen := map[string]bool{}
	var choose func(name string)
	choose = func(name string) {
		u := state.Unit(name)
		if !marked(u) || chosen[name] {
			return
		}
		chosen[name] = true
		for _, blocker := range finalizer.Blockers(state, name) {
			if b := state.Unit(blocker); b != nil && state.Roots.PartitionOf(b) == state.Roots.PartitionOf(u) {
				choose(blocker)
			}
		}
	}
	for _, name := range targets {
		choose(name)
	}
	out := slices.Sorted(maps.Keys(chosen))
	slices.SortStableFunc(out, func(a, b string) int { return cmp.Compare(state.Unit(a).Kind, state.Unit(b).Kind) })
	return out
}

// completable returns those of the named deletions that can finish. A Unit is destroyed only after its dependents. So a
// deletion is stuck if it has a dependent that is not among names, or whose own deletion is stuck. A former consumer
// does not count if it is among the Units that are deployed.
func completable(state *observed.State, names []string, deployed map[string]bool) []string {
	canFinish := map[string]bool{}
	for _, name := range names {
		canFinish[name] = true
	}
	blocks := map[string][]string{} // the deletions that each Unit blocks
	var stuck []string
	for _, name := range names {
		remaining := slices.DeleteFunc(state.FormerConsumers(name), func(consumer string) bool { return deployed[consumer] })
		blockers := slices.Concat(finalizer.Dependents(state, name), remaining)
		for _, b := range blockers {
			blocks[b] = append(blocks[b], name)
		}
		if slices.ContainsFunc(blockers, func(b string) bool { return !canFinish[b] }) {
			stuck = append(stuck, name)
		}
	}
	for len(stuck) > 0 {
		name := stuck[0]
		stuck = stuck[1:]
		if canFinish[name] {
			delete(canFinish, name)
			stuck = append(stuck, blocks[name]...)
		}
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !canFinish[name] })
}
