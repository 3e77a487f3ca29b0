package origin

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// A Hold is the effect of an environment's holds on one Unit. The zero value leaves the Unit free.
type Hold struct {
	// Rollbacks are the rollbacks that covered the Unit, and Manual the holds that operators placed on it. Both are oldest first.
	Rollbacks, Manual holds.List
	// RolledBack is set if one of the rollbacks changed the Unit.
	RolledBack bool
}

// Frozen reports whether documents may not change the Unit.
func (h Hold) Frozen() bool { return h.RolledBack || len(h.Manual) > 0 }

// Restored reports whether a rollback covered the Unit, with or without a change.
func (h Hold) Restored() bool { return len(h.Rollbacks) > 0 }

// Target returns the desired commit that the newest rollback has restored, or "" if no rollback covered the Unit.
func (h Hold) Target() string {
	if !h.Restored() {
		return ""
	}
	return h.lastRollback().Target
}

// lastRollback returns the newest rollback of a restored Unit.
func (h Hold) lastRollback() holds.Hold { return h.Rollbacks[len(h.Rollbacks)-1] }

// Bypasses reports whether a restored Unit deploys without waiting for a producer. A rollback waits only
// for the Units that it restored itself. Its documents already have the values of the others.
func (s Set) Bypasses(consumer, producer string) bool {
	h := s.Hold(consumer)
	return h.Restored() && !h.lastRollback().Restores(producer)
}

// Hold returns the effect of the holds on a Unit, which need not exist yet.
func (s Set) Hold(unit string) Hold {
	var h Hold
	for _, each := range s.holds {
		switch {
		case each.Restores(unit):
			h.Rollbacks = append(h.Rollbacks, each)
			h.RolledBack = h.RolledBack || each.Freezes(unit)
		case !each.IsRollback() && s.manuallyFreezes(each, unit):
			h.Manual = append(h.Manual, each)
		}
	}
	return h
}

// manuallyFreezes reports whether a manual hold covers a Unit. A new Unit of an existing Stack or declared service is covered if
// the hold freezes all current Units of that service.
func (s Set) manuallyFreezes(h holds.Hold, unit string) bool {
	if resource.IsExternal(unit) {
		return false
	}
	if s.state.Unit(unit) != nil || !s.state.ServiceUnits.Assigned(unit) {
		return h.Freezes(unit)
	}
	members := s.membersBeside(unit)
	if len(members) == 0 || h.Waits(unit) {
		return h.Freezes(unit)
	}
	for _, member := range members {
		if !h.Freezes(member) {
			return false
		}
	}
	return true
}

// membersBeside returns the desired Units in the Stack or the declared service of a Unit.
func (s Set) membersBeside(unit string) []string {
	if stack := resource.StackOf(unit); stack != "" {
		return s.state.Members(stack)
	}
	listed := s.state.ServiceUnits[s.state.ServiceUnits.ServiceOf(unit)]
	return slices.DeleteFunc(slices.Clone(listed), func(name string) bool { return s.state.Unit(name) == nil })
}

// Freezing returns the holds that freeze any of the Units.
func (s Set) Freezing(units []string) holds.List {
	return s.holds.Where(func(h holds.Hold) bool {
		if h.IsRollback() {
			return slices.ContainsFunc(units, h.Freezes)
		}
		return slices.ContainsFunc(units, func(unit string) bool { return s.manuallyFreezes(h, unit) })
	})
}

// Frozen returns the desired Units that documents may not change, sorted.
func (s Set) Frozen() []string {
	if len(s.holds) == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.state.Names()), func(unit string) bool { return !s.Hold(unit).Frozen() })
}

// Unfinished reports whether a Unit still waits for the values of a change that was published before it was put on hold. That
// change may be completed despite the hold, so that a release is not left half deployed.
func (s Set) Unfinished(unit string) bool {
	h := s.Hold(unit)
	if h.RolledBack || len(h.Manual) == 0 {
		return false
	}
	return s.state.Blocks[unit] != "" && h.Manual[0].Waits(unit)
}

// Predates reports whether a restored Unit existed just before its first rollback. It is false for a Unit that the rollback
// recreated, and for one that no rollback covered.
func (s Set) Predates(ctx context.Context, unit string) bool {
	h := s.Hold(unit)
	return h.Restored() && s.unitAt(ctx, h.Rollbacks[0].From, unit) != nil
}

// LeftInPlace reports whether the rollback of a producer left a consumer unchanged because the restored state did not have the
// consumer. The producer may now lack the outputs that the consumer reads, so the consumer gets new values only when its
// documents are applied. A consumer in another service follows the rollback instead.
func (s Set) LeftInPlace(ctx context.Context, consumer, producer string) bool {
	h := s.Hold(producer)
	if !h.Restored() || s.Hold(consumer).Restored() || s.crossesServices(consumer, producer) {
		return false
	}
	rollback := h.lastRollback()
	return s.unitAt(ctx, rollback.From, consumer) != nil && s.unitAt(ctx, rollback.Target, consumer) == nil
}
