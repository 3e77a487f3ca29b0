package history

import (
	"strconv"
	"strings"
	"testing"
)

func TestReleases(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		// want has the step that restores each release, and its facts.
		name, steps, scope, want string
	}{
		{"newest first", "a1 a2", "", "1 passed, 0 passed"},
		{"a failed release is one of its own", "a1 a2! a3", "", "2 passed, 1, 0 passed"},
		{"the levels of a deployment are one release", "a1+t1 a2+t? t2", "", "2 passed, 0 passed"},
		{"a test that never ran", "a1+t1 a2+t? a3+t? t3", "", "3 passed, 1, 0 passed"},
		{"other services make no release", "a1 b1 b2! a2", "a", "3 passed, 2 passed"},
		{"a waiting Unit is restored from before", "a1+t1 a2!+t?", "t", "0 passed"},
		{"a rollback", "a1 a2 a3! a1@0", "", "3 passed, 2 rolled back, 1 passed rolled back, 0 passed"},
		{"a rollback of another service", "a1+b1 a2+b2 b1@0 a3", "a", "3 passed, 2 passed, 0 passed"},
		{"a revert of two releases", "a1 a2 a3 a1 a4", "", "4 passed, 3 passed, 2 passed reverted, 1 passed reverted, 0 passed"},
		{"a second try withdraws nothing", "a1 a2 a1 a2", "", "3 passed, 2 passed, 1 passed, 0 passed"},
		{"a removal is no revert", "a1 b1 b-", "", "2 passed, 1 passed, 0 passed"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			f := play(t, tt.steps)
			w := f.walk(tt.scope)
			var rows []string
			for r, err := range w.Releases(t.Context()) {
				f.check(err)
				reverted, err := w.Reverted(t.Context(), r)
				f.check(err)
				row := strconv.Itoa(f.stepOf(r.Commit.Revision()))
				if r.Passed {
					row += " passed"
				}
				if r.Rollback != nil {
					row += " rolled back"
				} else if reverted {
					row += " reverted"
				}
				rows = append(rows, row)
			}
			if got := strings.Join(rows, ", "); got != tt.want {
				t.Errorf("want %s, got %s", tt.want, got)
			}
		})
	}
}

func TestReleasesAreLazy(t *testing.T) {
	t.Parallel()
	f := play(t, "a1 a2 a3 a4")
	w := f.walk("")
	for _, err := range w.Releases(t.Context()) {
		if err != nil {
			t.Fatal(err)
		}
		break
	}
	if got := f.stepOf(w.last.Commit.Revision()); got != 2 {
		t.Errorf("want the walk to end at step 2, got %d", got)
	}
}

func TestPrevious(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, steps string
		want        int
	}{
		{"the first release has none", "a1", -1},
		{"it skips a failed release", "a1 a2! a3", 0},
		{"it skips a release that was rolled back", "a1 a2 a3 a2@1", 0},
		{"it takes a release that was reverted", "a1 a2 a1", 1},
	} {
		f := play(t, tt.steps)
		previous, err := f.walk("").Previous(t.Context(), false)
		revision := previous.Revision
		f.check(err)
		if got := f.stepOf(revision); got != tt.want {
			t.Errorf("%s: want step %d, got %d", tt.name, tt.want, got)
		}
	}
}
