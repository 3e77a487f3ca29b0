package report

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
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

// A Selection has the values of --service and --unit in a printed command.
type Selection struct{ Services, Units []string }

// Flags returns the selection as arguments of a command.
func (s Selection) Flags() string {
	var flags []string
	if len(s.Services) > 0 {
		flags = append(flags, "--service", wording.ShellWord(strings.Join(s.Services, ",")))
	}
	if len(s.Units) > 0 {
		flags = append(flags, "--unit", wording.ShellWord(strings.Join(s.Units, ",")))
	}
	return strings.Join(flags, " ")
}
