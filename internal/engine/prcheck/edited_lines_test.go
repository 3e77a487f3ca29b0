package prcheck

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestAddedLines(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		before, after string // one character for each line
		want          []int
	}{
		"an unchanged file": {"abc", "abc", nil},
		"a new file":        {"", "ab", []int{1, 2}},
		"a removed line":    {"abc", "ac", nil},
		"an inserted line":  {"abc", "a+bc", []int{2}},
		"two hunks":         {"abcdefghijklmno", "Xbcdefghijklm@o", []int{1, 14}},
	} {
		file := func(lines string) []byte {
			var b strings.Builder
			for _, line := range lines {
				b.WriteString(string(line) + "\n")
			}
			return []byte(b.String())
		}
		if diff := cmp.Diff(c.want, addedLines(file(c.before), file(c.after))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
