package planreview

import (
	"slices"
	"strings"
)

// serverAdvice returns the sentence with the policy line that exempts the virtual machines of a loss, or nothing. The line keeps the
// types that are disposable already.
func (r *Reviewer) serverAdvice(l loss) []string {
	var types []string
	for _, lost := range l.resources {
		if lost.Server && lost.Stranded == "" {
			types = append(types, lost.Type)
		}
	}
	if len(types) == 0 {
		return nil
	}
	types = slices.Compact(slices.Sorted(slices.Values(append(types, r.policy.Disposable...))))
	return []string{"If no such server keeps data on its disks, set disposable: [" + strings.Join(types, ", ") + "] in the policy of the Environment."}
}
