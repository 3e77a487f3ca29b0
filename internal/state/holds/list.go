package holds

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A List holds the holds of one environment, oldest first. A Unit may be in several of them. Its methods return changed copies.
type List []Hold

// A Lift ends holds for some Units or for all. It names the holds, so that it never ends one that was placed later.
type Lift struct {
	// IDs identify the holds.
	IDs []string
	// Units are the Units to free, or nil for all.
	Units []string
}

// IDs returns the identifiers of the holds.
func (l List) IDs() []string {
	ids := make([]string, len(l))
	for i, h := range l {
		ids[i] = h.ID()
	}
	return ids
}

// OwnIDs replaces each shared ID with the own IDs of the holds that have it. It keeps the other IDs.
func (l List) OwnIDs(ids ...string) (own []string) {
	for _, id := range ids {
		if sharing := l.Where(func(h Hold) bool { return h.SharedID() == id }); len(sharing) > 0 {
			own = append(own, sharing.IDs()...)
		} else {
			own = append(own, id)
		}
	}
	return own
}

// Where returns the holds that meet a condition.
func (l List) Where(condition func(Hold) bool) List {
	var found List
	for _, h := range l {
		if condition(h) {
			found = append(found, h)
		}
	}
	return found
}

// Units returns the Units that the holds list as frozen, sorted.
func (l List) Units() []string {
	var units []string
	for _, h := range l {
		units = lists.Union(units, h.Units)
	}
	return units
}

// With returns the list with a newer hold.
func (l List) With(h Hold) List { return append(slices.Clip(l), h) }

// After returns the holds that remain after a lift. A hold ends with its last frozen Unit.
func (l List) After(lift Lift) List {
	var rest List
	for _, h := range l {
		if !slices.Contains(lift.IDs, h.ID()) {
			rest = append(rest, h)
			continue
		}
		if lift.Units == nil {
			continue
		}
		if h = h.without(lift.Units); h.All || len(h.Units) > 0 {
			rest = append(rest, h)
		}
	}
	return rest
}

// ChangedBy returns the holds in which the lift would unfreeze at least one Unit.
func (l List) ChangedBy(lift Lift) List {
	return l.Where(func(h Hold) bool {
		selected := lift.Units == nil || len(h.FreedBy(lift.Units)) > 0
		return selected && slices.Contains(lift.IDs, h.ID())
	})
}

// Remedy returns the operation that lifts these holds of one environment, and no later ones.
func (l List) Remedy() remedy.Remedy {
	return remedy.Remedy{Operation: remedy.LiftHold, Environment: l[0].Environment, Holds: l.IDs(), Returns: slices.ContainsFunc(l, Hold.IsRollback)}
}

// LiftCommand returns the command line of Remedy.
func (l List) LiftCommand() string { return l.Remedy().Command() }

// LiftCommandWith returns the command line that lifts the hold of a rollback, and the earlier rollback holds of the list for some Units.
// It frees no other Unit, and leaves manual holds in force.
func (l List) LiftCommandWith(h Hold, units []string) string {
	units = lists.Union(units, h.Units)
	lifted := l.Where(func(earlier Hold) bool {
		return earlier.IsRollback() && earlier.ID() != h.ID() && slices.ContainsFunc(units, earlier.Freezes)
	}).With(h)
	freed := slices.DeleteFunc(lifted.Units(), func(unit string) bool { return !contains(units, unit) })
	lift := lifted.Remedy()
	if len(freed) != len(lifted.Units()) {
		lift.Units = freed
	}
	return lift.Command()
}

// reinstating returns the list with some holds as they were before a lift.
func (l List) reinstating(earlier List) List {
	all := slices.Concat(earlier, l.After(Lift{IDs: earlier.IDs()}))
	slices.SortStableFunc(all, func(a, b Hold) int { return a.At.Compare(b.At) })
	return all
}

// Explain returns a fact that ends with who placed the newest hold and when, as in "SUBJECT (rolled back by `kim` on 30 December)".
// It quotes the reasons of all holds.
func (l List) Explain(format string, arguments ...any) *report.Explanation {
	newest := slices.MaxFunc(l, func(a, b Hold) int { return a.At.Compare(b.At) })
	who, act := report.Textf("an unknown user"), "placed"
	if newest.By != "" {
		who = report.Textf("`%s`", newest.By)
	}
	if newest.IsRollback() {
		act = "rolled back"
	}
	e := report.Explain("%s (%s by %s on %s)", report.Textf(format, arguments...), act, who, report.Day(newest.At))
	for _, h := range l {
		e = e.Quoting(h.Reason)
	}
	return e
}
