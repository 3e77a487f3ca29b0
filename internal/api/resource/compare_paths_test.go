package resource

import (
	"slices"
	"testing"
)

func TestComparePathsByComponent(t *testing.T) {
	t.Parallel()
	want := []string{"a/b.yaml", "a-b.yaml", "a.yaml", "sub/b.yml", "sub-a", "ü.yaml"}
	got := slices.Clone(want)
	slices.Sort(got)
	slices.SortFunc(got, ComparePaths)
	if !slices.Equal(want, got) {
		t.Errorf("order: want %q, got %q", want, got)
	}
}
