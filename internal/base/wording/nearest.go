package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/agext/levenshtein"
)

// Nearest returns the candidate closest to a mistyped name, or "" if none is similar.
func Nearest(typed string, candidates []string) string {
	if len(typed) > longestName {
		return ""
	}
	nearest := ""
	limit := max(2, len(typed)/3) + 1 // a candidate's distance must be smaller
	for _, c := range slices.Sorted(slices.Values(candidates)) {
		if strings.EqualFold(typed, c) {
			return c
		}
		if d := Distance(typed, c); d < limit && d < len(c) {
			nearest = c
			limit = d
		}
	}
	return nearest
}

// Suggestion asks whether the user meant a name, such as the result of Nearest. It returns "" if there is no name.
func Suggestion(meant string) string {
	if meant == "" {
		return ""
	}
	return fmt.Sprintf("did you mean %q?", meant)
}

// longestName is the length of the longest input that Nearest accepts. It bounds the cost of a comparison.
const longestName = 200

// Distance is the Levenshtein distance of two names.
func Distance(a, b string) int { return levenshtein.Distance(a, b, nil) }
