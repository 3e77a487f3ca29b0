package report

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A Preview lists a run's next actions before it moves a ref or starts a driver, so that the user can decline.
type Preview struct {
	Operation, Environment string
	// Actions are ordered: publications, teardowns, applies, and Units that may follow.
	Actions []PlannedAction
	// Further marks an addition to an earlier preview.
	Further bool
	// Unasked is set if no question follows, as with --yes.
	Unasked bool
}

// A PlannedAction is one action that a run is about to take.
type PlannedAction struct {
	Verb Verb
	// On is the qualified name of a Unit, "Stack NAME" or "StackTemplate NAME", or a ref.
	On string
	// Kind is set only for a Unit.
	Kind string
	// Reason is a single line.
	Reason string
	// Brief, if set, replaces Reason in a brief report and in a summary.
	Brief string
}

// A Verb is the type of an action.
type Verb string

// The verbs.
const (
	WillPublish  Verb = "PUBLISH"  // a commit on the desired ref
	WillPropose  Verb = "PROPOSE"  // a candidate behind a change gate
	WillTakeOver Verb = "TAKEOVER" // a lease that another run left behind
	WillMark     Verb = "MARK"     // a deletion mark; converge tears down later
	WillRestore  Verb = "RESTORE"  // an earlier document; converge deploys it later
	WillDestroy  Verb = "DESTROY"
	WillApply    Verb = "APPLY"
	MayApply     Verb = "THEN" // applies if its inputs change or become available
	WillFinalize Verb = "FINALIZE"
)

func (Preview) event() {}

// Key identifies the action for confirmation. Confirming MayApply also covers WillApply.
func (a PlannedAction) Key() string {
	if a.Verb == MayApply {
		return string(WillApply) + " " + a.On
	}
	return string(a.Verb) + " " + a.On
}

// Question returns the confirmation prompt.
func (p Preview) Question() string {
	n := map[Verb]int{}
	for _, a := range p.Actions {
		n[a.Verb]++
	}
	var parts []string
	add := func(verb Verb, format string) {
		if n[verb] > 0 {
			parts = append(parts, fmt.Sprintf(format, wording.Count(n[verb], "unit")))
		}
	}
	if n[WillPublish] > 0 {
		parts = append(parts, "publish")
	}
	if n[WillPropose] > 0 {
		parts = append(parts, "propose")
	}
	add(WillMark, "mark %s for deletion")
	add(WillDestroy, "DESTROY %s")
	if n[WillFinalize] > 0 {
		parts = append(parts, "finalize deletions")
	}
	if n[MayApply] > 0 {
		parts = append(parts, "apply up to "+wording.Count(n[WillApply]+n[MayApply], "unit"))
	} else {
		add(WillApply, "apply %s")
	}
	if len(parts) == 0 {
		parts = []string{"go on"}
	}
	return wording.Capitalize(wording.All(parts)) + " in " + p.Environment + "?"
}
