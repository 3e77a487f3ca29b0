package workset

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// Named returns the Units of a view that --unit and --stack name, sorted, or nil if both are empty. A Stack stands
// for its Units. --unit accepts a Stack too, so that one input can select any service. A Unit can be named if it is
// desired, waits for its first document or is listed by a hold.
func Named(view *environment.View, units, stacks []string) ([]string, error) {
	if len(units)+len(stacks) == 0 {
		return nil, nil
	}
	known := sorted(slices.Concat(view.State.Names(), view.State.Blocks.Units(), view.Holds.Units()))
	for _, name := range stacks {
		if len(selection.Named(known, nil, []string{name})) == 0 {
			return nil, fmt.Errorf("the environment %s has no Stack %q with Units on %s; get stacks lists them", view.Environment, name, view.Refs.Desired)
		}
	}
	for _, name := range units {
		if len(selection.Named(known, []string{name}, nil)) == 0 {
			return nil, view.UnknownUnit(name, known)
		}
	}
	return selection.Named(known, units, stacks), nil
}

// NamedOrNew is Named, but also accepts the Units that are not desired yet, if the checkout has their document or that of their Stack.
func NamedOrNew(view *environment.View, units, stacks []string) ([]string, error) {
	checkout := CheckoutCatalog(view)
	var desired, added []string
	for _, name := range units {
		_, isDirect := checkout.direct[name]
		if view.State.Unit(name) == nil && (isDirect || checkout.stacks[resource.StackOf(name)]) {
			added = append(added, name)
		} else {
			desired = append(desired, name)
		}
	}
	named, err := Named(view, desired, stacks)
	return append(named, added...), err
}
