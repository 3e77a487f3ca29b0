package proven

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// selectUnits returns the Units to release, sorted: all, or the named ones and those that must change with them.
func (d *draft) selectUnits() ([]string, error) {
	all := slices.Sorted(maps.Keys(d.units))
	if !d.Selection.Limited() {
		return all, nil
	}
	if err := d.checkNames(all); err != nil {
		return nil, err
	}
	selected := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return !d.isNamed(name) })
	add := func(name, why string) {
		if d.units[name] != nil && !slices.Contains(selected, name) {
			selected = append(selected, name)
			d.result.Notes = append(d.result.Notes, report.Notef("INCLUDES", "%s is promoted too, because %s", name, why))
		}
	}
	for i := 0; i < len(selected); i++ { // selected grows, so companions get their companions too
		d.addCompanions(d.units[selected[i]], add)
	}
	// A Unit whose rerunAfter names a selected Unit tests it, and is released with it. A test gets no companions: its producers are all
	// the services that it tests, and releasing one of them must not release the others.
	tested := slices.Clone(selected)
	for _, name := range all {
		for _, producer := range d.units[name].Unit.Spec.Get("rerunAfter").Strs() {
			if slices.Contains(tested, producer) && !d.isPatch() && !d.changesMembers(resource.StackOf(name)) {
				add(name, "it tests "+producer)
			}
		}
	}
	slices.Sort(selected)
	return selected, nil
}

// addCompanions adds the Units that must be released with a Unit: its producers, its consumers if it is renamed, and its whole Stack
// if that gains or loses Units. A hotfix adds no producers, and a setting only new ones.
func (d *draft) addCompanions(u *unit, add func(name, why string)) {
	for _, producer := range desired.Producers(u.Unit) {
		isNew := d.Target.State.Unit(producer) == nil
		if !d.isPatch() || (d.Selection.Setting && isNew) {
			add(producer, u.Name()+" depends on it")
		}
	}
	if u.current != nil && u.current.Name != u.Name() {
		for _, consumer := range d.Target.State.Consumers(u.current.Name) {
			add(consumer, "it reads "+u.Name()+", which is renamed")
		}
	}
	if stack := resource.StackOf(u.Name()); d.changesMembers(stack) {
		for _, sibling := range d.members[stack] {
			add(sibling, "its Stack gains or loses Units")
		}
	}
}

// changesMembers reports whether the documents add Units to a Stack or remove some. The Stack can then be released only as a whole.
func (d *draft) changesMembers(stack string) bool {
	if stack == "" {
		return false
	}
	current := slices.DeleteFunc(slices.Clone(d.Target.State.Names()), func(name string) bool {
		return resource.StackOf(name) != stack || d.Target.State.Unit(name).Metadata.Deletion != nil
	})
	return !slices.Equal(d.members[stack], current)
}

// isNamed reports whether the user selected a Unit or its Stack.
func (d *draft) isNamed(unit string) bool {
	return slices.Contains(d.Selection.Units, unit) || d.namedStack(resource.StackOf(unit))
}

// namedStack reports whether the user selected a Stack. The Stack's name may also be given in the list of Units, so that one input can
// select any service.
func (d *draft) namedStack(name string) bool {
	if slices.Contains(d.Selection.Stacks, name) {
		return true
	}
	hasName := func(u desired.Declaration) bool { return u.Name() == name }
	return slices.Contains(d.Selection.Units, name) && !slices.ContainsFunc(d.documents.Units, hasName)
}

// checkNames refuses a name that selects nothing.
func (d *draft) checkNames(units []string) error {
	stacks := slices.Collect(maps.Keys(d.members))
	for _, r := range d.dropped { // the message should list these too
		if r.stack {
			stacks = append(stacks, r.name)
		}
	}
	stacks = slices.Compact(slices.Sorted(slices.Values(stacks)))
	unknown := func(name, noun string, known []string) error {
		return fmt.Errorf("the documents of %s have no %s %q; choose from: %s", d.Target.Environment, noun, name, wording.Some(known, 20))
	}
	for _, name := range d.Selection.Stacks {
		if d.members[name] == nil {
			return unknown(name, "Stack", stacks)
		}
	}
	for _, name := range d.Selection.Units {
		if d.units[name] == nil && d.members[name] == nil {
			return unknown(name, "Unit or Stack", slices.Concat(stacks, units))
		}
	}
	return nil
}

// skipDependents skips the selected Units that need a skipped one, directly or through others. A Unit needs its producers, and all Units
// of its Stack if that gains or loses Units.
func (d *draft) skipDependents(selected []string) {
	isSkipped := func(name string) bool {
		unitSkipped := d.units[name] != nil && d.units[name].skipped != ""
		return unitSkipped || d.skippedStacks[resource.StackOf(name)] != ""
	}
	for again := true; again; {
		again = false
		for _, name := range selected {
			u := d.units[name]
			stack := resource.StackOf(name)
			needs := desired.Producers(u.Unit)
			if slices.ContainsFunc(d.members[stack], isSkipped) && d.changesMembers(stack) {
				needs = append(needs, d.members[stack]...)
			}
			if i := slices.IndexFunc(needs, isSkipped); i >= 0 && u.skipped == "" {
				u.skipped = fmt.Sprintf("it needs %s, which is not promoted", needs[i])
				again = true
			}
		}
	}
}
