package wording

import (
	"slices"
	"strings"
)

// Nearest returns the candidate that a typed name most probably stands for: the one with the fewest letters to change, and
// none when more than a third of them would have to be; "" then.
func Nearest(typed string, candidates []string) string {
	if len(typed) > longestName {
		return ""
	}
	best, found := max(2, len(typed)/3)+1, ""
	for _, c := range slices.Sorted(slices.Values(candidates)) {
		if strings.EqualFold(typed, c) {
			return c
		}
		if d := distance(typed, c); d < best && d < len(c) {
			best, found = d, c
		}
	}
	return found
}

// longestName is more than any name has.
const longestName = 200

// distance is the Levenshtein distance of two names, in bytes: names are ASCII.
func distance(a, b string) int {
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
