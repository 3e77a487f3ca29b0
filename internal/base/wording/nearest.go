package wording

import (
	"fmt"
	"slices"
	"strings"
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

// Distance is the Levenshtein distance of two names, in bytes: names are ASCII.
func Distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			cost := diagonal
			if a[i] != b[j] {
				cost++
			}
			diagonal = row[j+1]
			row[j+1] = min(cost, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
