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
func (c *chooser) selectUnits() ([]string, error) {
	all := slices.Sorted(maps.Keys(c.units))
	if !c.Selection.Limited() {
		return all, nil
	}
	if err := c.checkNames(all); err != nil {
		return nil, err
	}
	selected := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return !c.isNamed(name) })
	add := func(name, why string) {
		if c.units[name] != nil && !slices.Contains(selected, name) {
			selected = append(selected, name)
			c.release.Notes = append(c.release.Notes, report.Notef("INCLUDES", "%s is promoted too, because %s", name, why))
		}
	}
	for i := 0; i < len(selected); i++ { // selected grows, so companions get their companions too
		c.addCompanions(c.units[selected[i]], add)
	}
	// A Unit whose rerunAfter names a selected Unit tests it, and is released with it. A test gets no companions: its producers are all
	// the services that it tests, and releasing one of them must not release the others.
	tested := slices.Clone(selected)
	for _, name := range all {
		for _, producer := range c.units[name].Unit.Spec.Get("rerunAfter").Strs() {
			if slices.Contains(tested, producer) && !c.isPatch() && !c.changesMembers(resource.StackOf(name)) {
				add(name, "it tests "+producer)
			}
		}
	}
	slices.Sort(selected)
	return selected, nil
}

// addCompanions adds the Units that must be released with a Unit: its producers, its consumers if it is renamed, and its whole Stack
// if that gains or loses Units. A hotfix adds no producers, and a setting only new ones.
func (c *chooser) addCompanions(u *unit, add func(name, why string)) {
	for _, producer := range desired.Producers(u.Unit) {
		isNew := c.Target.State.Unit(producer) == nil
		if !c.isPatch() || (c.Selection.Setting && isNew) {
			add(producer, u.Name()+" depends on it")
		}
	}
	if u.current != nil && u.current.Name != u.Name() {
		for _, consumer := range c.Target.State.Consumers(u.current.Name) {
			add(consumer, "it reads "+u.Name()+", which is renamed")
		}
	}
	if stack := resource.StackOf(u.Name()); c.changesMembers(stack) {
		for _, sibling := range c.members[stack] {
			add(sibling, "its Stack gains or loses Units")
		}
	}
}

// changesMembers reports whether the documents add Units to a Stack or remove some. The Stack can then be released only as a whole.
func (c *chooser) changesMembers(stack string) bool {
	if stack == "" {
		return false
	}
	current := slices.DeleteFunc(slices.Clone(c.Target.State.Names()), func(name string) bool {
		return resource.StackOf(name) != stack || c.Target.State.Unit(name).Metadata.Deletion != nil
	})
	return !slices.Equal(c.members[stack], current)
}

// isNamed reports whether the user selected a Unit or its Stack.
func (c *chooser) isNamed(unit string) bool {
	return slices.Contains(c.Selection.Units, unit) || c.namedStack(resource.StackOf(unit))
}

// namedStack reports whether the user selected a Stack. The Stack's name may also be given in the list of Units, so that one input can
// select any service.
func (c *chooser) namedStack(name string) bool {
	if slices.Contains(c.Selection.Stacks, name) {
		return true
	}
	hasName := func(d desired.Declaration) bool { return d.Name() == name }
	return slices.Contains(c.Selection.Units, name) && !slices.ContainsFunc(c.documents.Units, hasName)
}

// checkNames refuses a name that selects nothing.
func (c *chooser) checkNames(units []string) error {
	stacks := slices.Collect(maps.Keys(c.members))
	if c.Selection.Hotfix { // dropUnaffected has removed the other Stacks, but the message should list them
		for _, r := range rootsOf(c.requested) {
			if r.stack {
				stacks = append(stacks, r.name)
			}
		}
	}
	stacks = slices.Compact(slices.Sorted(slices.Values(stacks)))
	unknown := func(name, noun string, known []string) error {
		return fmt.Errorf("the documents of %s have no %s %q; choose from: %s", c.Target.Environment, noun, name, wording.Some(known, 20))
	}
	for _, name := range c.Selection.Stacks {
		if c.members[name] == nil {
			return unknown(name, "Stack", stacks)
		}
	}
	for _, name := range c.Selection.Units {
		if c.units[name] == nil && c.members[name] == nil {
			return unknown(name, "Unit or Stack", slices.Concat(stacks, units))
		}
	}
	return nil
}

// skipDependents skips the selected Units that need a skipped one, directly or through others. A Unit needs its producers, and all Units
// of its Stack if that gains or loses Units.
func (c *chooser) skipDependents(selected []string) {
	isSkipped := func(name string) bool {
		unitSkipped := c.units[name] != nil && c.units[name].skipped != ""
		return unitSkipped || c.skippedStacks[resource.StackOf(name)] != ""
	}
	for again := true; again; {
		again = false
		for _, name := range selected {
			u := c.units[name]
			stack := resource.StackOf(name)
			needs := desired.Producers(u.Unit)
			if slices.ContainsFunc(c.members[stack], isSkipped) && c.changesMembers(stack) {
				needs = append(needs, c.members[stack]...)
			}
			if i := slices.IndexFunc(needs, isSkipped); i >= 0 && u.skipped == "" {
				u.skipped = fmt.Sprintf("it needs %s, which is not promoted", needs[i])
				again = true
			}
		}
	}
}
