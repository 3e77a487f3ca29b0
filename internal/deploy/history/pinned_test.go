package history

import (
	"testing"
)

func TestWithdrawnSince(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		// A promotion of a as step 1 has it is planned after the step since.
		name, steps string
		since       int
		want        string
	}{
		{"nothing happened", "a1 a2", 1, ""},
		{"further releases", "a1 a2 a3 a4", 1, ""},
		{"a rollback", "a1 a2 a1@0", 1, "rolled back"},
		{"a revert", "a1 a2 a1", 1, "reverted"},
		{"a revert after a foreign setting", "a1:1 a1:2 a1:201 a1:101", 1, "reverted"},
		{"a foreign setting", "a1:1 a1:2 a1:201", 1, ""},
		{"a revert that failed", "a1 a2 a1!", 1, "reverted"},
		{"a revert of two releases", "a1 a2 a3 a1", 1, "reverted"},
		{"a fix after the revert", "a1 a2 a1 a3", 1, "reverted"},
		{"a revert of its shared build", "a1=x a1=y a1=x", 1, "reverted"},
		{"a revert with a new build", "a1=x a2=y a1=z", 1, "reverted"},
		{"a revert of a new Unit", "b1 a1 a-", 1, "reverted"},
		{"released again after a revert", "a1 a2 a1 a2", 1, ""},
		{"released again after a rollback", "a1 a2 a1@0 a2", 1, ""},
		{"a later release is reverted and tried again", "a1 a2 a3 a2 a3", 1, ""},
		{"a later release is rolled back", "a1 a2 a3 a4 a3@2", 1, ""},
		{"another service is reverted", "a1+b1 a2+b2 b1", 1, ""},
		{"planned after the revert", "a1 a2 a1 a1=x", 2, ""},
	} {
		f := play(t, tt.steps)
		withdrawals, err := f.historyAt(f.steps[1]).WithdrawnSince(t.Context(), digitFiles{}, f.steps[tt.since].Revision(), f.desired, []string{"a"})
		f.check(err)
		got := ""
		for _, w := range withdrawals {
			got = "reverted"
			if w.Rollback != nil {
				got = "rolled back"
			}
			if !w.In(f.steps[1]) || w.In(f.steps[0]) {
				t.Errorf("%s: want the withdrawn version in step 1, and not in step 0", tt.name)
			}
		}
		if got != tt.want {
			t.Errorf("%s: want %q, got %q", tt.name, tt.want, got)
		}
	}
}
