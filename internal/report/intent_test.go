package report

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestQuestionNamesEverything(t *testing.T) {
	t.Parallel()
	act := func(v Verb, on string) Act { return Act{Verb: v, On: on} }
	for want, acts := range map[string][]Act{
		"Apply 1 unit in dev?":                                                 {act(WillApply, "a")},
		"DESTROY 1 unit in dev?":                                               {act(WillDestroy, "a")},
		"Publish and mark 2 units for deletion in dev?":                        {act(WillPublish, "ref"), act(WillMark, "a"), act(WillMark, "b")},
		"Publish, DESTROY 1 unit and apply up to 3 units in dev?":              {act(WillPublish, "ref"), act(WillDestroy, "x"), act(WillApply, "a"), act(MayApply, "b"), act(MayApply, "c")},
		"Propose, DESTROY 1 unit, finalize deletions and apply 1 unit in dev?": {act(WillPropose, "ref"), act(WillDestroy, "x"), act(WillFinalize, "Stack s"), act(WillApply, "a")},
		"Apply up to 1 unit in dev?":                                           {act(WillTakeOver, "a"), act(MayApply, "a")},
	} {
		if got := (Intent{Environment: "dev", Acts: acts}).Question(); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}

// The lines of an intent fit a terminal of 80 columns, as long as names do.
func TestIntentFitsATerminal(t *testing.T) {
	t.Parallel()
	i := Intent{Operation: "converge", Environment: "dev", Acts: []Act{{Verb: WillDestroy, On: "cache", Kind: "Terraform", Reason: "marked for deletion"}}}
	for _, name := range strings.Fields("frontend-1 frontend-2 frontend-3 frontend-4 frontend-5 frontend-6") {
		i.Acts = append(i.Acts, Act{Verb: MayApply, On: name})
	}
	var got []string
	for _, line := range (&Transcript{}).Lines(i) {
		got = append(got, strings.Split(line.String(), "\n")...)
	}
	want := []string{
		"", "==> What this converge will do in dev",
		"    DESTROY  cache (Terraform): marked for deletion",
		"    THEN     apply if their inputs change: frontend-1, frontend-2, frontend-3,",
		"             frontend-4, frontend-5, frontend-6",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("lines (-want +got):\n%s", diff)
	}
}
