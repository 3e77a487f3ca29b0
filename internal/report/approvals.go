package report

import (
	"slices"
	"strings"
)

// TeardownApproval returns the value of the option approve that lets the next run finish the teardowns of a run. It is "" if there
// is nothing to add to the error of a single blocked Unit.
func TeardownApproval(run Run) string {
	units := slices.DeleteFunc(slices.Clone(run.Units), func(u UnitResult) bool {
		return u.NeededApproval == "" || u.Action == Apply
	})
	if len(units) == 1 && units[0].Action == Destroy {
		return ""
	}
	codes := make([]string, len(units))
	for i, u := range units {
		codes[i] = u.NeededApproval
	}
	return strings.Join(codes, ",")
}
