package lists

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestResults(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name      string
		want, got []string
	}{
		{"a union is sorted and has no duplicates", []string{"a", "b", "c"}, Union([]string{"c", "a"}, nil, []string{"b", "a"})},
		{"an empty union is nil", nil, Union([]string{})},
		{"new items keep their order", []string{"b", "b", "c", "a"}, AppendNew([]string{"b", "b"}, "c", "b", "a", "c")},
		{"the first occurrence stays", []string{"b", "a"}, Unique([]string{"b", "a", "b"})},
		{"no unique items is nil", nil, Unique([]string{})},
	} {
		if diff := cmp.Diff(tc.want, tc.got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", tc.name, diff)
		}
	}
}

func TestUnionDoesNotSortItsArgument(t *testing.T) {
	t.Parallel()
	list := []string{"b", "a"}
	Union(list)
	if diff := cmp.Diff([]string{"b", "a"}, list); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestFindPointsIntoTheList(t *testing.T) {
	t.Parallel()
	list := []int{1, 2, 4}
	if got := Find(list, func(n int) bool { return n%2 == 0 }); got != &list[1] {
		t.Errorf("want the second item, got %v", got)
	}
	if got := Find(list, func(n int) bool { return n > 4 }); got != nil {
		t.Errorf("want nil, got %d", *got)
	}
}
