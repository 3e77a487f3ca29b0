package report

import (
	"slices"
	"strings"
)

// TeardownApproval returns the comma-separated codes for the option approve that let the next run finish the teardowns.
// It returns "" if there are none, or if the only one is for a blocked destroy, whose error already shows the code.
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
