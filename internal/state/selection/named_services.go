package selection

import (
	"cmp"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// NamedServices returns the Stacks and the declared services of a state, for the commands that reports print. Their members are the
// desired and the waiting Units, and those in added, which documents are about to add.
//
// It leaves out the applications of undeclared Units. One more reference can make such a name select other Units.
func NamedServices(state *observed.State, added ...string) report.Services {
	return namedServices(union(state.Names(), state.Blocks.Units(), added), state.ServiceUnits)
}

func namedServices(units []string, declared resource.ServiceUnits) (services report.Services) {
	stacks := map[string]bool{}
	for _, unit := range units {
		stacks[resource.StackOf(unit)] = true
	}
	members := map[string][]string{}
	for _, unit := range units {
		stack := resource.StackOf(unit)
		name := cmp.Or(stack, declared.ServiceOf(unit))
		if hiddenByStack := stack == "" && stacks[name]; name != "" && !hiddenByStack {
			members[name] = append(members[name], unit)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		services = append(services, report.ServiceMembers{Service: name, Units: members[name]})
	}
	return services
}
