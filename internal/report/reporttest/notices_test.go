package reporttest

import (
	"fmt"
	"strings"
	"testing"
)

func TestCheckNotices(t *testing.T) {
	words := func(n int) string { return strings.TrimSpace(strings.Repeat("word ", n)) }
	for _, c := range []struct {
		name, page string
		want       int
	}{
		{"25 words", "- **Warning:** " + words(25) + "\n", 0},
		{"26 words", "- **Warning:** " + words(26) + "\n- **Notice:** " + words(26) + "\n", 2},
		{"a list of names is one word", "- **Notice:** " + words(24) + " `a`, `b` and 3 more\n", 0},
		{"the place does not count", "- **Notice:** " + words(25) + " ([`a`](https://forge.test/a), `b`)\n", 0},
		{"the finding about a document", "- **Warning:** " + words(30) + " (`a`, field `b`)\n  - Fix it\n", 0},
		{"quotations and remedies do not count", "- **Notice:** short\n  > " + words(30) + "\n  - " + words(30) + "\n", 0},
		{"the error of a tool", "- **Error:** " + words(30) + "\n", 0},
		{"an error with a remedy", "- **Error:** " + words(30) + "\n  - Fix it\n", 1},
		{"the log text of a hold", "- **Error:** it is held; run `gitopsctr lift-hold -e dev`\n", 1},
		{"a command in the fact", "- **Warning:** run `gitopsctr status -e dev`\n", 1},
	} {
		if err := CheckNotices(c.page); strings.Count(fmt.Sprint(err), "a notice has") != c.want {
			t.Errorf("%s: want %d errors, got %v", c.name, c.want, err)
		}
	}
}
