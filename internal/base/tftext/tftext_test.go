package tftext

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestParse(t *testing.T) {
	t.Parallel()
	for _, want := range []Line{
		{},
		{Text: "Plan: 1 to add", Kind: Totals, Value: "Plan: 1 to add"},
		{Text: "    Plan: 1 to add", Column: 4, Value: "Plan: 1 to add"},
		{Text: `      ~ "a = b"  = 1 -> 2`, Column: 8, Symbol: "~", Name: `"a = b"`, Value: "1 -> 2"},
		{Text: `      - "a = b",`, Column: 8, Symbol: "-", Value: `"a = b",`},
		{Text: "        -1,", Column: 8, Value: "-1,"},
		{Text: `-/+ resource "a" "b" {`, Column: 4, Symbol: "-/+", Value: `resource "a" "b" {`},
	} {
		if diff := cmp.Diff(want, Parse(want.Text)); diff != "" {
			t.Errorf("%q (-want +got):\n%s", want.Text, diff)
		}
	}
}

func TestFirstLineOfAResource(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]Line{
		`  # a.b["x y"] is tainted, so must be replaced`: {Kind: Resource, Address: `a.b["x y"]`, Action: "replace"},
		"  # a.b (deposed object 1a) will be destroyed":  {Kind: Resource, Address: "a.b", Deposed: "1a", Action: "destroy"},
		"  # a.b has moved to a.c":                       {Kind: Resource, Address: "a.b", Action: "move", MovedTo: "a.c"},
		"  # a.b has been deleted":                       {Kind: Resource, Address: "a.b", External: "destroy"},
		"  # a.b has an unknown fate":                    {Kind: Resource, Address: "a.b"},
		"  # (because a.b is not in configuration)":      {},
		"      # a.b will be created":                    {},
	} {
		l := Parse(text)
		got := Line{Kind: l.Kind, Address: l.Address, Deposed: l.Deposed, Action: l.Action, External: l.External, MovedTo: l.MovedTo}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%q (-want +got):\n%s", text, diff)
		}
	}
}

// A map has no order, so two keys that match one line would give varying results.
func TestNoPrefixStartsAnother(t *testing.T) {
	t.Parallel()
	prefixes := slices.Concat(slices.Collect(maps.Keys(kinds)), slices.Collect(maps.Keys(actions)), slices.Collect(maps.Keys(externalActions)))
	slices.Sort(prefixes)
	for i, prefix := range prefixes[1:] {
		if strings.HasPrefix(prefix, prefixes[i]) {
			t.Errorf("%q starts %q", prefixes[i], prefix)
		}
	}
}
