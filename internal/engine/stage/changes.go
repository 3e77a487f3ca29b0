package stage

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A change is the difference between the running version of a Unit and that of a release.
type change struct {
	releasedUnit
	running history.Version
	// edits are the files and fields that change, and values the producers whose values do.
	edits, values []string
}

func (c *check) changesOf(ctx context.Context, r *release) (changes []change) {
	for _, u := range r.units {
		if ch := c.changeOf(ctx, u); len(ch.edits)+len(ch.values) > 0 {
			changes = append(changes, ch)
		}
	}
	return changes
}

func (c *check) changeOf(ctx context.Context, u releasedUnit) change {
	compare := c.comparer(c.own, u)
	running := c.own.history.Running(ctx, u.current)
	ch := change{releasedUnit: u, running: running, edits: compare.Edits(ctx, running, u.Version), values: compare.NewValues(running, u.Version)}
	if u.name != u.current {
		ch.edits = append(ch.edits, "/movedFrom")
	}
	return ch
}

func (c *check) comparer(t *target, u releasedUnit) history.Comparer {
	return history.Comparer{Files: c.files, Environment: t.name, References: u.references}
}

// includesAny reports whether the change makes one of the edits. A new Unit brings all of them.
func (ch change) includesAny(edits []string) bool {
	return !ch.running.Exists() || slices.ContainsFunc(edits, func(edit string) bool { return slices.Contains(ch.edits, edit) })
}

// checkHead objects to a change if the head of the source branch gives the Unit what it already runs. The run of that head has no work
// for the Unit, so nothing would undo the change. A deployed Unit stays if its document is removed, so that takes nothing back.
func (c *check) checkHead(ctx context.Context, ch change) error {
	head, err := c.own.releaseAt(ctx, c.head)
	if head == nil {
		return err
	}
	if u, declared := head.find(ch.current); declared {
		later := c.changeOf(ctx, u)
		unknown := u.Waits() && u.Source == nil
		takesValuesToo := len(ch.edits) == 0 && (len(later.values) > 0 || u.Waits())
		if len(later.edits) > 0 || takesValuesToo || unknown {
			return nil
		}
	} else if ch.running.Exists() {
		return nil
	}
	add(&c.verdict.Withdrawn, ch.name, fmt.Sprintf("%s is now at %s, which does not make this change in %s", c.branch, report.Abbreviate(c.head), c.own.name))
	return nil
}

// checkEarlier compares a change with one environment of an earlier stage. own is the job's release.
func (c *check) checkEarlier(ctx context.Context, own *release, ch change, t *target) error {
	if err := c.checkProducers(ctx, ch, t); err != nil {
		return err
	}
	theirs, err := t.releaseAt(ctx, c.commit)
	if theirs == nil {
		return err
	}
	for _, u := range counterparts(ch, own, theirs) {
		freezing := t.view.Origins().Freezing(theirs.graph.Line([]string{u.name}))
		if len(freezing) > 0 {
			unrelated, err := c.followHolds(ctx, own, ch, heldUnit{releasedUnit: u, in: t, graph: theirs.graph, holds: freezing})
			if err != nil {
				return err
			}
			if unrelated {
				continue
			}
		}
		if err := c.checkCounterpart(ctx, own, ch, t, u); err != nil {
			return err
		}
	}
	return nil
}

// checkCounterpart objects to a change if its counterpart u in t is withdrawn or has not passed.
func (c *check) checkCounterpart(ctx context.Context, own *release, ch change, t *target, u releasedUnit) error {
	if u.Waits() {
		return nil // it may wait for this very stage
	}
	for _, a := range c.aspectsOf(ctx, ch, t, u) {
		if err := c.checkWithdrawn(ctx, ch, t, u, a); err != nil {
			return err
		}
		if err := c.checkPassed(ctx, own, ch, t, u, a); err != nil {
			return err
		}
	}
	return nil
}

// counterparts returns the Unit of an earlier stage with the same name. If there is none, it returns those that the job's environment
// lacks and that are closest by their sources or, without one, have the same kind and the same producers in other environments.
func counterparts(ch change, own, theirs *release) []releasedUnit {
	if i := slices.IndexFunc(theirs.units, func(u releasedUnit) bool { return u.name == ch.name }); i >= 0 {
		return theirs.units[i : i+1]
	}
	free := slices.DeleteFunc(slices.Clone(theirs.units), func(u releasedUnit) bool {
		if !ch.resembles(u) && own.finder.CommonEnding(ch.counterpartKey(), u.counterpartKey()) == 0 {
			return true
		}
		_, taken := own.find(u.current)
		return taken
	})
	var counterpartKeys []observed.CounterpartKey
	for _, u := range free {
		counterpartKeys = append(counterpartKeys, u.counterpartKey())
	}
	closest := own.finder.Closest(ch.counterpartKey(), counterpartKeys)
	return slices.DeleteFunc(free, func(u releasedUnit) bool { return !ch.resembles(u) && !slices.Contains(closest, u.name) })
}

func (u releasedUnit) counterpartKey() observed.CounterpartKey {
	return observed.CounterpartKeyOf(u.name, u.Kind, u.Spec)
}

func (u releasedUnit) resembles(other releasedUnit) bool {
	if resource.SourceKeyOf(u.Kind, u.Source) != resource.SourceKeyOf(other.Kind, other.Source) {
		return false
	}
	return u.Source != nil || (len(u.externalProducers()) > 0 && slices.Equal(u.externalProducers(), other.externalProducers()))
}

// aspectsOf returns the aspects of a counterpart that a change concerns.
func (c *check) aspectsOf(ctx context.Context, ch change, t *target, u releasedUnit) (aspects []history.VersionPart) {
	compare := c.comparer(t, u)
	if len(ch.edits) > 0 {
		aspects = append(aspects, history.VersionPart{
			Same:   func(a, b history.Version) bool { return compare.Same(ctx, a, b) },
			Undoes: func(from, to history.Version) bool { return ch.includesAny(compare.Edits(ctx, from, to)) },
		})
	}
	for _, producer := range u.externalProducers() {
		if slices.Contains(ch.values, producer) {
			aspects = append(aspects, history.VersionPart{
				Same:   func(a, b history.Version) bool { return !slices.Contains(compare.NewValues(a, b), producer) },
				Undoes: func(_, to history.Version) bool { return to.Exists() },
			})
		}
	}
	return aspects
}

// checkProducers objects to the new values of a change if their producer in t has withdrawn the version that made them.
func (c *check) checkProducers(ctx context.Context, ch change, t *target) error {
	for _, name := range ch.values {
		state, unit := c.own.view.State.Locate(name)
		if name != resource.ExternalName(t.name, unit) || c.verdict.Producers[name] == "" {
			continue
		}
		producer := state.Unit(unit)
		u := releasedUnit{Version: history.VersionOf(producer.Unit), name: unit, current: unit, references: references.Read(state.Desired.Tree, unit, producer.Spec)}
		compare := c.comparer(t, u)
		err := c.checkWithdrawn(ctx, ch, t, u, history.VersionPart{
			Same:   func(a, b history.Version) bool { return compare.Same(ctx, a, b) },
			Undoes: func(_, to history.Version) bool { return to.Exists() },
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// checkWithdrawn objects to a change if the Unit u of an earlier stage has returned from its version to an earlier one, or if the head of
// the source branch is about to return it.
func (c *check) checkWithdrawn(ctx context.Context, ch change, t *target, u releasedUnit, a history.VersionPart) error {
	release, err := t.releaseAt(ctx, c.head)
	if err != nil {
		return err
	}
	next := u.Version
	if head, declared := release.find(u.current); declared && !head.Waits() {
		next = head.Version
	}
	standing, err := t.history.Standing(ctx, u.current, u.Version, next, a)
	if err != nil {
		return err
	}
	switch standing {
	case history.Withdrawn:
		add(&c.verdict.Withdrawn, ch.name, fmt.Sprintf("%s has since returned %s to an earlier version", t.name, u.current))
	case history.WithdrawnNext:
		add(&c.verdict.Withdrawn, ch.name, fmt.Sprintf("%s is now at %s, which returns %s in %s to an earlier version",
			c.branch, report.Abbreviate(c.head), u.current, t.name))
	}
	return nil
}

// checkPassed leaves out the service of a change whose counterpart has not passed.
func (c *check) checkPassed(ctx context.Context, own *release, ch change, t *target, u releasedUnit, a history.VersionPart) error {
	passed, err := t.history.Passed(ctx, u.current, func(v history.Version) bool { return a.Same(u.Version, v) })
	if passed || err != nil {
		return err
	}
	because := report.Explain("`%s` has not deployed this version of `%s`", t.name, u.name)
	add(&c.verdict.Untested, ch.name, because.String())
	c.leaveOut(own, ch.name, selection.Obstacle{Cause: selection.NotPassed, Because: because})
	return nil
}

func (c *check) leaveOut(own *release, unit string, obstacle selection.Obstacle) {
	service := own.graph.ServiceOf(unit)
	if !slices.ContainsFunc(c.verdict.LeaveOut, func(l selection.Exclusion) bool { return slices.Contains(l.Units, unit) }) {
		c.verdict.LeaveOut = append(c.verdict.LeaveOut, selection.Exclusion{Service: service, Obstacle: obstacle})
	}
}
