package report

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// An Intent lists a run's next actions before it moves a ref or starts a driver, so that the user can decline.
type Intent struct {
	Operation, Environment string
	// Acts are ordered: publications, teardowns, applies, and Units that may follow.
	Acts []Act
	// Further marks an addition to an earlier preview.
	Further bool
}

// An Act is one action that a run is about to take.
type Act struct {
	Verb Verb
	// On is the qualified name of a Unit, "Stack NAME" or "StackTemplate NAME", or a ref.
	On string
	// Kind is set only for a Unit.
	Kind string
	// Reason is a single line.
	Reason string
}

// A Verb is the type of an action.
type Verb string

// The verbs.
const (
	WillPublish  Verb = "PUBLISH"  // a commit on the desired ref
	WillPropose  Verb = "PROPOSE"  // a candidate behind a change gate
	WillTakeOver Verb = "TAKEOVER" // a lease that another run left behind
	WillMark     Verb = "MARK"     // a deletion mark; converge tears down later
	WillDestroy  Verb = "DESTROY"
	WillApply    Verb = "APPLY"
	MayApply     Verb = "THEN" // applies if its inputs change or become available
	WillFinalize Verb = "FINALIZE"
)

func (Intent) event() {}

// Key identifies the action for confirmation. Confirming MayApply also covers WillApply.
func (a Act) Key() string {
	if a.Verb == MayApply {
		return string(WillApply) + " " + a.On
	}
	return string(a.Verb) + " " + a.On
}

// Question returns the confirmation prompt.
func (i Intent) Question() string {
	n := map[Verb]int{}
	for _, a := range i.Acts {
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
	return wording.Capitalize(wording.All(parts)) + " in " + i.Environment + "?"
}
