package content

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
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
	selected := d.withCompanions(slices.DeleteFunc(all, func(name string) bool { return !d.isRequested(name) }))
	d.result.Added = slices.Concat(d.serviceMembers(), selected.Added, d.ownArtifacts)
	return selected.Units, nil
}

// serviceMembers returns the Units of the selection that the name of an undeclared service has brought in, with the reasons.
func (d *draft) serviceMembers() []selection.Addition {
	if d.Given == nil {
		return nil
	}
	named := slices.Clone(d.Given)
	for _, name := range d.Given {
		named = append(named, d.Target.State.ServiceUnits[name]...)
	}
	return d.graph.Reasons(named, d.Selection.Units)
}

// withCompanions returns some Units and those that must be released with them.
func (d *draft) withCompanions(units []string) selection.Result {
	options := selection.PromotionOptions{Regrouped: d.changesMembers, RenamedReaders: map[string][]string{}}
	switch {
	case d.Selection.Hotfix:
		options.Kind = selection.Hotfix
	case d.Selection.Setting:
		options.Kind = selection.Setting
	}
	for name, u := range d.units {
		if u.formerName() != name {
			options.RenamedReaders[name] = d.Target.State.Consumers(u.formerName())
		}
	}
	return d.graph.Promotion(units, options)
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

// isRequested reports whether a Unit is named, or is a producer that a hotfix has added.
func (d *draft) isRequested(unit string) bool { return d.isNamed(unit) || d.isOwnArtifact(unit) }

func (d *draft) isOwnArtifact(unit string) bool {
	return slices.ContainsFunc(d.ownArtifacts, func(a selection.Addition) bool { return a.Unit == unit })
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
			needs := slices.DeleteFunc(desired.Producers(u.Unit), func(producer string) bool { return d.onlyReads(u, producer) })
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
