package environment

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// UnitsOfStacks returns those of an environment's known Units that belong to the Stacks. A Stack without a known Unit is an error,
// because an empty selection would mean all Units.
func UnitsOfStacks(environment string, stacks, known []string) ([]string, error) {
	members := map[string][]string{}
	for _, name := range known {
		if stack := resource.StackOf(name); stack != "" {
			members[stack] = append(members[stack], name)
		}
	}
	var units []string
	for _, stack := range stacks {
		if members[stack] == nil {
			names := slices.Sorted(maps.Keys(members))
			return nil, fmt.Errorf("environment %s has no Stack %q with Units; %sit has %s", environment, stack,
				DidYouMean(stack, names), cmp.Or(wording.Some(names, maxListed), "none"))
		}
		units = append(units, members[stack]...)
	}
	return units, nil
}
