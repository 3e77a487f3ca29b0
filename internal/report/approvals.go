package report

import (
	"slices"
	"strings"
)

// TeardownApproval returns the approval codes of all pending teardowns, separated by commas. An environment's policy may require an
// operator to approve each destroy with a code. Passing this list to the option approve lets the next run finish all of them.
//
// It returns "" if there are no codes. It also returns "" if the only code belongs to a destroy that this run attempted, because the
// error of that Unit shows the code already.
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
