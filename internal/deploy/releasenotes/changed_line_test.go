package releasenotes

import "testing"

func TestFirstDifferentLine(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		old, new string
		want     int
	}{
		"a line changed":         {"a\nb\nc\n", "a\nB\nc\n", 2},
		"a new file":             {"", "a\nb\n", 1},
		"a line was added":       {"a\n", "a\nb\n", 2},
		"the last one went":      {"a\nb\n", "a\n", 1},
		"no line break any more": {"a\nb\n", "a\nb", 2},
		"nothing":                {"a\n", "a\n", 1},
	} {
		if got := firstDifferentLine([]byte(tc.old), []byte(tc.new)); got != tc.want {
			t.Errorf("%s: line %d, want %d", name, got, tc.want)
		}
	}
}
