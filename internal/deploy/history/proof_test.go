package history

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

func TestAllEvidenceAgrees(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		// The question is whether a and its test passed as step 1 has them.
		name, steps string
		want        bool
	}{
		{"it is live", "a1+t1 a2+t2", true},
		{"it was replaced", "a1+t1 a2+t2 a3+t3", true},
		{"it was rolled back", "a1+t1 a2+t2 a1+t1@0", true},
		{"another service failed", "a1+t1 a2+t2+b1! a3", true},
		{"it failed", "a1+t1 a2!+t2! a3+t3", false},
		{"its test failed", "a1+t1 a2+t2! a3+t3", false},
		{"its test ran only with the next version", "a1+t1 a2+t2! a3+t2", false},
	} {
		f := play(t, tt.steps)
		h := f.historyAt(f.desired)
		for _, e := range []Evidence{Receipts, Artifacts, Clean, CleanOrPublished} {
			proof, err := h.Prove(t.Context(), observed.PlaneOf("desired", f.steps[1]), []string{"a", "t"}, e)
			f.check(err)
			if got := proof.Commit != nil; got != tt.want {
				t.Errorf("%s: want a proof with evidence %d to be %t, got %t", tt.name, e, tt.want, got)
			}
		}
		version := f.historyAt(f.steps[1]).Current("a")
		got, err := h.Passed(t.Context(), "a", func(v Version) bool { return Comparer{}.Same(t.Context(), version, v) })
		f.check(err)
		if got != tt.want {
			t.Errorf("%s: want passed %t, got %t", tt.name, tt.want, got)
		}
	}
}
