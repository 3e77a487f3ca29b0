package driver

import (
	"regexp"
	"slices"
	"strings"
)

// AddReplaced redacts the old value of a rotated secret. No secret source has that value any more, but a diff would show it.
// before and after are the old and new text of one attribute. Wherever after contains a known secret, the text at the same
// place in before is treated as a secret too.
func (m *Masker) AddReplaced(before, after string) {
	if m == nil {
		return
	}
	redacted := m.String(after)
	if redacted == after || before == after {
		return
	}
	kept := strings.Split(after, "\n")
	removed := slices.DeleteFunc(strings.Split(before, "\n"), func(line string) bool { return slices.Contains(kept, line) })
	for line := range strings.SplitSeq(redacted, "\n") {
		parts := strings.Split(line, masked)
		for i := 1; i < len(parts); i++ {
			// One character ends the secret if the rest of the line has changed too. But the old secret may contain that character.
			for _, trailing := range []int{1, placeWidth} {
				m.addCaptured(between(parts[i-1], parts[i], trailing, i == 1, i == len(parts)-1), removed)
			}
		}
	}
}

// addCaptured redacts the text that a pattern captures in each of some lines.
func (m *Masker) addCaptured(pattern *regexp.Regexp, lines []string) {
	for _, line := range lines {
		if match := pattern.FindStringSubmatch(line); match != nil {
			m.Add(match[1])
		}
	}
}

// placeWidth is the number of characters beside a secret that identify its place.
const placeWidth = 8

// between returns a pattern that captures the text between left and right. It compares only the last characters of left and
// a number of trailing ones of right, because the rest of the line may have changed too. first reports that left starts the line, and last
// that right ends it.
func between(left, right string, trailing int, first, last bool) *regexp.Regexp {
	l, r := []rune(left), []rune(right)
	start := regexp.QuoteMeta(string(l[max(0, len(l)-placeWidth):]))
	end := regexp.QuoteMeta(string(r[:min(len(r), trailing)]))
	if first && len(l) <= placeWidth {
		start = "^" + start
	}
	if last && len(r) <= trailing {
		end += "$"
	}
	return regexp.MustCompile(start + "(.+?)" + end)
}
