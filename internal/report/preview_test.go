package report

import "testing"

func TestQuestionNamesEverything(t *testing.T) {
	t.Parallel()
	act := func(v Verb, on string) PlannedAction { return PlannedAction{Verb: v, On: on} }
	for want, acts := range map[string][]PlannedAction{
		"Apply 1 unit in dev?":                                                 {act(WillApply, "a")},
		"DESTROY 1 unit in dev?":                                               {act(WillDestroy, "a")},
		"Publish and mark 2 units for deletion in dev?":                        {act(WillPublish, "ref"), act(WillMark, "a"), act(WillMark, "b")},
		"Publish, DESTROY 1 unit and apply up to 3 units in dev?":              {act(WillPublish, "ref"), act(WillDestroy, "x"), act(WillApply, "a"), act(MayApply, "b"), act(MayApply, "c")},
		"Propose, DESTROY 1 unit, finalize deletions and apply 1 unit in dev?": {act(WillPropose, "ref"), act(WillDestroy, "x"), act(WillFinalize, "Stack s"), act(WillApply, "a")},
		"Apply up to 1 unit in dev?":                                           {act(WillTakeOver, "a"), act(MayApply, "a")},
	} {
		if got := (Preview{Environment: "dev", Actions: acts}).Question(); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
