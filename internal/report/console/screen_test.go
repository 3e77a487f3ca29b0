package console

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestWrapKeepsCommandsWhole(t *testing.T) {
	t.Parallel()
	want := []string{"its run has ended;", "once it has stopped:", "gitopsctr recover --unit app --token 1", "or wait"}
	got := Screen{Width: 24}.wrap("its run has ended; once it has stopped: gitopsctr recover --unit app --token 1; or wait", 4)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("lines (-want +got):\n%s", diff)
	}
}

func TestWrapKeepsAPolicyLineWhole(t *testing.T) {
	t.Parallel()
	want := []string{"push:", "serviceUnits: {auth: [auth, image], db: [db]}"}
	prose := want[0] + " " + want[1]
	for _, got := range [][]string{Screen{Width: 24}.wrap(prose, 4), wrapProse(prose, 20)} {
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("lines (-want +got):\n%s", diff)
		}
	}
}
