package report

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// Services are the services of an environment that the user has named: its Stacks, and the entries of policy.serviceUnits. Printed
// commands select by these names where they can.
type Services []ServiceMembers

// ServiceMembers are all Units of one service.
type ServiceMembers struct {
	Service string
	Units   []string
}

// Select returns the selection of exactly some Units, with the name of each service that they cover entirely.
func (s Services) Select(units []string) Selection {
	selection := Selection{Units: slices.Compact(slices.Sorted(slices.Values(units)))}
	isLeftOut := func(unit string) bool { return !slices.Contains(units, unit) }
	for _, members := range s {
		if len(members.Units) == 0 || slices.ContainsFunc(members.Units, isLeftOut) {
			continue
		}
		selection.Services = append(selection.Services, members.Service)
		selection.Units = slices.DeleteFunc(selection.Units, func(unit string) bool { return slices.Contains(members.Units, unit) })
	}
	return selection
}

// Around returns the selection of some Units, together with the rest of their services.
func (s Services) Around(units []string) Selection {
	whole := slices.Clone(units)
	for _, members := range s {
		if slices.ContainsFunc(members.Units, func(unit string) bool { return slices.Contains(units, unit) }) {
			whole = append(whole, members.Units...)
		}
	}
	return s.Select(whole)
}

// A Selection has the values of --service and --unit in a printed command.
type Selection struct{ Services, Units []string }

// Selecting returns a remedy that selects exactly some Units.
func (s Services) Selecting(r remedy.Remedy, units []string) remedy.Remedy {
	selection := s.Select(units)
	r.Services, r.Units, r.Covered = selection.Services, selection.Units, slices.Compact(slices.Sorted(slices.Values(units)))
	return r
}
