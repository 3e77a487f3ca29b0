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

// AppendNew appends the items that the list does not contain yet, in their order.
func AppendNew[T comparable](list []T, items ...T) []T {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}

// Unique returns the first occurrence of each item in a new slice. It returns nil if there are none.
func Unique[T comparable](list []T) []T { return AppendNew(nil, list...) }

// Find returns a pointer to the first item of the list that matches, or nil.
func Find[T any](list []T, matches func(T) bool) *T {
	if i := slices.IndexFunc(list, matches); i >= 0 {
		return &list[i]
	}
	return nil
}

// RareFirst groups the items that have the same key, and returns the smallest group first. Otherwise it keeps their order. An item whose
// key is the zero value has a group of its own.
func RareFirst[T any, K comparable](list []T, key func(T) K) (groups [][]T) {
	var none K
	indexOf := map[K]int{}
	for _, item := range list {
		k := key(item)
		if i, found := indexOf[k]; found && k != none {
			groups[i] = append(groups[i], item)
			continue
		}
		indexOf[k] = len(groups)
		groups = append(groups, []T{item})
	}
	slices.SortStableFunc(groups, func(a, b []T) int { return cmp.Compare(len(a), len(b)) })
	return groups
}
