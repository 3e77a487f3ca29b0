package scaffold

import (
	"cmp"
	"slices"
	"strings"
)

var (
	// commonEnvironments are in the usual order of a release.
	commonEnvironments = strings.Fields(`dev develop development test testing qa int integration stage staging stg uat preprod
		preproduction nonprod nonproduction preview sandbox demo prod prd production`)
	groupEnvironments = strings.Fields("global shared mgmt management")
)

// InReleaseOrder returns the distinct environments in the order in which they are likely to get a release, judging by their names.
func InReleaseOrder(names []string) []string {
	rank := func(name string) int {
		if i := slices.IndexFunc(commonEnvironments, func(common string) bool { return slices.Contains(Words(name), common) }); i >= 0 {
			return i
		}
		return len(commonEnvironments)
	}
	return slices.Compact(slices.SortedFunc(slices.Values(names), func(a, b string) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), strings.Compare(a, b))
	}))
}

// IsCommonEnvironment reports whether a word is a usual name for an environment.
func IsCommonEnvironment(word string) bool {
	return slices.Contains(commonEnvironments, strings.ToLower(word))
}

// IsGroupEnvironment reports whether a word is a usual name for an environment that serves the others, and is no stage of a release.
func IsGroupEnvironment(word string) bool {
	return slices.Contains(groupEnvironments, strings.ToLower(word))
}

// Words splits text into lower-case runs of ASCII letters and digits.
func Words(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool {
		isLetter := r >= 'a' && r <= 'z'
		isDigit := r >= '0' && r <= '9'
		return !isLetter && !isDigit
	})
}
