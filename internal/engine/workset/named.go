package workset

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Named returns the Units of a view that --unit and --stack name, sorted, or nil if both are empty. A Stack stands
// for its Units. --unit accepts a Stack too, so that one input can select any service. A Unit can be named if it is
// desired, waits for its first document or is listed by a hold.
func Named(view *environment.View, units, stacks []string) ([]string, error) {
	known := sorted(slices.Concat(view.State.Names(), view.State.Blocks.Units(), view.Holds.Units()))
	members := map[string][]string{}
	for _, name := range known {
		if stack := resource.StackOf(name); stack != "" {
			members[stack] = append(members[stack], name)
		}
	}
	var named []string
	for _, name := range stacks {
		if members[name] == nil {
			return nil, fmt.Errorf("the environment %s has no Stack %q with Units on %s; get stacks lists them", view.Environment, name, view.Refs.Desired)
		}
		named = append(named, members[name]...)
	}
	for _, name := range units {
		switch {
		case slices.Contains(known, name):
			named = append(named, name)
		case members[name] != nil:
			named = append(named, members[name]...)
		default:
			return nil, view.UnknownUnit(name, known)
		}
	}
	return sorted(named), nil
}
