package wording_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

func TestLists(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		names                           []string
		list, orNone, some, all, either string
	}{
		{nil, "", "none", "", "", ""},
		{[]string{"a"}, "a", "a", "a", "a", "a"},
		{[]string{"a", "b"}, "a, b", "a, b", "a, b", "a and b", "a or b"},
		{[]string{"a", "b", "c", "d"}, "a, b, c, d", "a, b, c, d", "a, b and 2 more", "a, b, c and d", "a, b, c or d"},
	} {
		for what, got := range map[string][2]string{
			"List": {tc.list, wording.List(tc.names)}, "OrNone": {tc.orNone, wording.OrNone(tc.names)}, "Some": {tc.some, wording.Some(tc.names, 2)},
			"All": {tc.all, wording.All(tc.names)}, "Either": {tc.either, wording.Either(tc.names)},
		} {
			if got[0] != got[1] {
				t.Errorf("%s(%q): want %q, got %q", what, tc.names, got[0], got[1])
			}
		}
	}
}

func TestCount(t *testing.T) {
	t.Parallel()
	for n, want := range map[int]string{0: "0 Units", 1: "1 Unit", 12: "12 Units"} {
		if got := wording.Count(n, "Unit"); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
