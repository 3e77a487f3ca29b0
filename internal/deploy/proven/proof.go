package proven

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// needed returns the Units of the source that must be clean for the selected Units to be released, sorted. These are the counterparts,
// the Units whose values are promoted, the producers of both, the given consumers, and the Units that test any of them through
// rerunAfter. Content that a Unit keeps needs no proof.
func (d *draft) needed(selected, consumers []string) []string {
	needed := []string{} // not nil, which would mean all Units
	// tests must be clean, but their producers need not be.
	var tests []string
	add := func(names ...string) {
		for _, name := range names {
			if d.deployed(name) != nil && !slices.Contains(needed, name) {
				needed = append(needed, name)
			}
		}
	}
	for _, name := range selected {
		switch u := d.units[name]; {
		case u.skipped != "" && d.source.Blocks[name] != "":
			tests = append(tests, name) // it waits in the source, so it is not clean there and stops the promotion
		case u.skipped != "" || u.omitted:
			// It is not released.
		case u.keepsValues && !u.needsProof:
			// It gets nothing new from the source.
		case u.counterpart != nil && u.Unit.Spec.Has("rerunAfter") && !d.isNamed(name):
			// It is a test that was selected with a Unit that it tests. Its other producers belong to other services.
			tests = append(tests, u.counterpart.Name)
		default:
			add(desired.PromotedUnits(u.Declaration)...)
			if u.counterpart != nil {
				add(u.counterpart.Name)
			}
		}
	}
	for i := 0; i < len(needed); i++ { // needed grows, so this adds producers transitively
		add(d.source.Unit(needed[i]).Producers()...)
	}
	add(consumers...) // after that loop, because the promotion brings nothing from their other producers
	for _, name := range d.source.Names() {
		u := d.deployed(name)
		isNeeded := func(producer string) bool { return slices.Contains(needed, producer) }
		if u != nil && slices.ContainsFunc(u.Spec.Get("rerunAfter").Strs(), isNeeded) {
			tests = append(tests, name)
		}
	}
	needed = append(needed, tests...)
	slices.Sort(needed)
	return slices.Compact(needed)
}
