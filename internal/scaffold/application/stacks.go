package application

import (
	"cmp"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
)

// This file decides which drafts become Units of a Stack. Each is drafted as a direct Unit first, so that both forms deploy the same.

// A Stack is an application that one template describes: images with the charts or manifests that run them.
type Stack struct {
	// Name is that of the Stack and of its template.
	Name string
	// HasTemplate is set if another environment lists the Stack already.
	HasTemplate bool
	// Members are the names of its Units in the template, by their names in Proposal.Units.
	Members map[string]string
}

// Qualified returns the name that one of the proposed Units has in its environment.
func (p Proposal) Qualified(unit string) string {
	for _, s := range p.Stacks {
		if local := s.Members[unit]; local != "" {
			return s.Name + "/" + local
		}
	}
	return unit
}

// isListed reports whether a Unit belongs to a Stack that an environment lists. Other environments can then list it too.
func (p *proposer) isListed(unit string) bool {
	return slices.ContainsFunc(p.environments, func(e Environment) bool { return slices.Contains(e.Listed, resource.StackOf(unit)) })
}

// hasStackOf reports whether an environment has the Stack to which a new Unit would belong. That Stack then omits the Unit on purpose.
func (p *proposer) hasStackOf(e Environment, unit string) bool {
	stack := resource.StackOf(p.stackUnitOf[unit])
	return stack != "" && slices.ContainsFunc(slices.Collect(maps.Keys(e.Units)), func(name string) bool { return resource.StackOf(name) == stack })
}

// stackUnitFor returns the Unit of a Stack that deploys a source, or else its counterpart for another environment. It returns "" if a
// direct Unit deploys the source, or nothing does.
func (p *proposer) stackUnitFor(s source, all []source) string {
	deployerOf := func(s source) string {
		return p.inAnyEnvironment(func(units existingUnits) string { return units.deployerOf(s) })
	}
	unit := deployerOf(s)
	for _, other := range all {
		isCounterpart := other.name == s.name && other.kind() == s.kind() && s.environment != "" && other.environment != ""
		if unit == "" && isCounterpart {
			unit = deployerOf(other)
		}
	}
	if resource.StackOf(unit) == "" {
		return ""
	}
	return unit
}

// isWritable reports whether a draft needs no further answer.
func (d *draft) isWritable() bool { return d.overlap == accepted && !d.isPending() }

// awaitsSibling reports whether a draft belongs to an existing template, another Unit of which cannot be written in its environment yet.
func (p *proposer) awaitsSibling(d *draft) bool {
	stack := resource.StackOf(p.stackUnitOf[d.Name])
	return stack != "" && slices.ContainsFunc(p.drafts, func(other *draft) bool {
		isSibling := other.Environment == d.Environment && resource.StackOf(p.stackUnitOf[other.Name]) == stack
		return isSibling && other.overlap != redundant && !other.isWritable()
	})
}

// existingStacks returns the Stacks whose templates exist, with the names under which their Units were drafted.
func (p *proposer) existingStacks() (stacks []Stack) {
	byStack := groupBy(slices.Collect(maps.Keys(p.stackUnitOf)), func(unit string) string { return resource.StackOf(p.stackUnitOf[unit]) })
	for _, name := range slices.Sorted(maps.Keys(byStack)) {
		s := Stack{Name: name, HasTemplate: true, Members: map[string]string{}}
		for _, unit := range byStack[name] {
			s.Members[unit] = resource.LocalName(p.stackUnitOf[unit])
		}
		stacks = append(stacks, s)
	}
	return stacks
}

// newStacks returns the new applications that several environments have. There are none in a project whose applications are direct Units.
func (p *proposer) newStacks() (stacks []Stack) {
	if p.hasOnlyDirectApplications() {
		return nil
	}
	taken := unitNames(setOf(p.StackNames))
	drafts := groupBy(filter(p.drafts, func(d *draft) bool { return d.overlap != redundant }), func(d *draft) string { return d.Name })
	for _, units := range p.applications(drafts) {
		var all []*draft
		for _, unit := range units {
			all = append(all, drafts[unit]...)
		}
		if slices.ContainsFunc(all, func(d *draft) bool { return !d.isWritable() }) {
			continue
		}
		s := Stack{Name: taken.add(units[0]), Members: map[string]string{}}
		byKind := groupBy(units, func(unit string) string { return drafts[unit][0].Kind })
		for kind, ofKind := range byKind {
			for _, unit := range ofKind {
				s.Members[unit] = unit
			}
			if role := roleOfKind[kind]; len(ofKind) == 1 && !slices.Contains(units, role) {
				s.Members[ofKind[0]] = role
			}
		}
		stacks = append(stacks, s)
	}
	return stacks
}

// roleOfKind names the only Unit of a kind in a template.
var roleOfKind = map[string]string{imageKind: "image", releaseKind: "chart", manifestsKind: "manifests"}

// hasOnlyDirectApplications reports whether the project has Units of applications, and none of them in a Stack.
func (p *proposer) hasOnlyDirectApplications() (direct bool) {
	for _, e := range p.Environments { // without the drafts
		for name, u := range e.Units {
			if roleOfKind[u.Kind] == "" {
				continue
			}
			if resource.StackOf(name) != "" {
				return false
			}
			direct = true
		}
	}
	return direct
}

// applications groups the names of the drafts that images connect. Each group starts with a chart or manifests. It leaves out a Unit that
// only one environment gets, or that another has already. drafts are keyed by name.
func (p *proposer) applications(drafts map[string][]*draft) (groups [][]string) {
	isShared := func(unit string) bool {
		exists := slices.ContainsFunc(p.Environments, func(e Environment) bool { return e.Units[unit] != nil })
		return len(drafts[unit]) > 1 && !exists && p.stackUnitOf[unit] == ""
	}
	for _, unit := range filter(slices.Sorted(maps.Keys(drafts)), isShared) {
		group := []string{unit}
		for _, d := range drafts[unit] {
			for _, producer := range d.producers {
				group = lists.AppendNew(group, producer.Name)
			}
		}
		if group = filter(group, isShared); len(group) == 1 {
			continue
		}
		overlaps := func(other []string) bool { return len(lists.Union(other, group)) < len(other)+len(group) }
		joined := slices.Concat(append(filter(groups, overlaps), group)...)
		groups = append(slices.DeleteFunc(groups, overlaps), lists.Unique(joined))
	}
	slices.SortFunc(groups, func(a, b []string) int { return cmp.Compare(a[0], b[0]) })
	return groups
}
