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
			place := between(parts[i-1], parts[i], i == 1, i == len(parts)-1)
			for _, old := range removed {
				if match := place.FindStringSubmatch(old); match != nil {
					m.Add(match[1])
				}
			}
		}
	}
}

// between returns a pattern that captures the text between left and right. It compares only the last characters of left and
// the first of right, because the rest of the line may have changed too. first reports that left starts the line, and last
// that right ends it.
func between(left, right string, first, last bool) *regexp.Regexp {
	const leading, trailing = 8, 1
	l, r := []rune(left), []rune(right)
	start := regexp.QuoteMeta(string(l[max(0, len(l)-leading):]))
	end := regexp.QuoteMeta(string(r[:min(len(r), trailing)]))
	if first && len(l) <= leading {
		start = "^" + start
	}
	if last && len(r) <= trailing {
		end += "$"
	}
	return regexp.MustCompile(start + "(.+?)" + end)
}
