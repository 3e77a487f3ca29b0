package driver

import (
	"regexp"
	"slices"
	"strings"
)

// AddReplaced redacts the old value of a rotated secret, which no source has any more but a diff would show. before and after are
// one attribute. Where after has a known secret, the part of before with the same surroundings is a secret too.
func (m *Masker) AddReplaced(before, after string) {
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

// between returns a pattern that captures the text between the end of left and the start of right. Little of them is compared,
// because the rest of a line may have changed too. first and last report that they extend to the ends of the line.
func between(left, right string, first, last bool) *regexp.Regexp {
	const leading, trailing = 8, 1
	l, r := []rune(left), []rune(right)
	start, end := regexp.QuoteMeta(string(l[max(0, len(l)-leading):])), regexp.QuoteMeta(string(r[:min(len(r), trailing)]))
	if first && len(l) <= leading {
		start = "^" + start
	}
	if last && len(r) <= trailing {
		end += "$"
	}
	return regexp.MustCompile(start + "(.+?)" + end)
}
