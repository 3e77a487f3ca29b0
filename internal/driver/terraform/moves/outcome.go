package moves

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// A SearchResult describes the last plan of a Search.
type SearchResult struct {
	// Step has the changes of addresses to record. A stranded resource counts as moved, because the resource at its destination takes its role.
	Step moved.Step
	// Stranded says for each resource that does not reach its destination why it cannot, by its address in the plan. It also has the
	// resources that a rollback destroys although they were imported since its target, or creates although they were forgotten since then.
	Stranded map[string]string
	// Warnings name the moves that only our blocks make, and the stranded resources.
	Warnings []string
}

// Outcome describes the plan after which Planned has returned false.
func (s *Search) Outcome(instances []plans.Instance) SearchResult {
	o := SearchResult{Step: moved.Step{Rollback: s.routes.Rollback}, Stranded: map[string]string{}}
	c := codeOf(instances)
	var added, stranded, imported, forgotten []string
	for _, i := range instances {
		if i.Imported() {
			o.Step.Imported = append(o.Step.Imported, i.Address)
		}
		if s.routes.Imported[i.Stored] && i.Action.Destructive() {
			o.Stranded[i.Address] = "it was imported after the restored release, which may need it too"
			imported = append(imported, i.Address)
		}
		if i.Action == changeset.Forget {
			o.Step.Forgotten = append(o.Step.Forgotten, i.Stored)
		}
		if s.routes.Forgotten[i.Address] && i.Action == changeset.Create {
			o.Stranded[i.Address] = "a later release stopped managing this resource, so a new one would take its place"
			forgotten = append(forgotten, i.Address)
		}
		missed := s.missedDestination(i, c)
		switch {
		case i.Stored == "":
			o.Step.Created = append(o.Step.Created, i.Address)
		case missed != "":
			o.Stranded[i.Address] = "it cannot move to " + missed + ", because " + s.obstacle(i, missed, c)
			stranded = append(stranded, i.Address+": "+o.Stranded[i.Address])
			o.Step.Moves = append(o.Step.Moves, moved.Move{From: i.Stored, To: missed})
			if i.Declared() {
				o.Step.Created = append(o.Step.Created, i.Address)
			}
		case i.Moved():
			o.Step.Moves = append(o.Step.Moves, moved.Move{From: i.Stored, To: i.Address})
			if s.blockOf(i.Stored) >= 0 {
				added = append(added, i.Stored+" to "+i.Address)
			}
		}
	}
	heading := "A rollback undid these moves, so the plan makes them again, although the committed files have no moved block for them: "
	if s.routes.Rollback {
		heading = "The rollback moves these resources back, although the committed files have no moved block for them: "
	}
	o.warn(heading, added)
	o.warn("The plan deletes or forgets these moved resources, or takes them for others: ", stranded)
	o.warn("The rollback destroys these resources, which existed before a later release imported them: ", imported)
	o.warn("The rollback creates these resources again, although a later release only stopped managing them: ", forgotten)
	return o
}

func (o *SearchResult) warn(heading string, items []string) {
	const shown = 20
	if len(items) > 0 {
		o.Warnings = append(o.Warnings, heading+wording.Some(items, shown))
	}
}

// missedDestination returns the address at which a resource belongs and does not arrive, or "".
func (s *Search) missedDestination(i plans.Instance, c code) string {
	routes := s.routes.To[i.Stored]
	arrives := i.Declared() && (slices.Contains(routes, i.Address) || s.blockOf(i.Stored) >= 0)
	if at := slices.IndexFunc(routes, func(to string) bool { return s.belongsAt(i, to, c) }); at >= 0 && !arrives {
		return routes[at]
	}
	return ""
}

// belongsAt reports whether the code expects a resource at the end of one of its routes. A later release may have given up the undone move.
// So its plan must lose the resource, and its code must wait for it: at a vacant address, at one that another restored resource has not
// left, or with a block that leads on from there.
func (s *Search) belongsAt(i plans.Instance, to string, c code) bool {
	switch {
	case s.routes.Rollback:
		return c.declared[to]
	case !i.Action.Loses():
		return false
	case c.declared[to]:
		return c.vacant[to] || len(s.routes.To[to]) > 0
	}
	names := instanceKey.ReplaceAllString(to, "") + "."
	return c.vacantTypes[typeOf(to)] && slices.ContainsFunc(s.ownSources, func(source string) bool { return strings.HasPrefix(names, source+".") })
}

// obstacle returns a clause that says why a resource does not arrive at an address.
func (s *Search) obstacle(i plans.Instance, to string, c code) string {
	switch {
	case !sameType(i.Stored, to):
		return "that has another type"
	case s.refusals[i.Stored] != "":
		return "the tool refuses that (" + s.refusals[i.Stored] + ")"
	case i.Declared():
		return "the code has " + i.Address + " too"
	case c.declared[to] && !c.vacant[to]:
		return "another resource is there"
	}
	return "the tool does not keep it there"
}
