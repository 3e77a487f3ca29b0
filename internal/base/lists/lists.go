// Package lists has the operations on slices that the standard library lacks, mostly for slices that stand for sets.
package lists

import (
	"cmp"
	"slices"
)

// Union returns the items of all lists in a new slice, sorted and without duplicates. It returns nil if there are none.
func Union[T cmp.Ordered](lists ...[]T) []T {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}
