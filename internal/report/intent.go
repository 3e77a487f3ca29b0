package report

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// An Intent is what a run is about to do, told before it moves a ref or starts a driver, so that a person can say no.
type Intent struct {
	Operation, Environment string
	// Acts are in the order in which they are told: publications, then what is destroyed, applied, and what may follow.
	Acts []Act
	// Further tells that the run told an Intent before, and that this is what has come up since.
	Further bool
}

// An Act is one thing that a run is about to do.
type Act struct {
	Verb Verb
	// On is the qualified name of a Unit, "Stack NAME" or "StackTemplate NAME", or a ref.
	On string
	// Kind is the Unit's kind, "" for what is no Unit.
	Kind string
	// Reason says why; one line.
	Reason string
}

// A Verb is what an Act does.
type Verb string

// The verbs.
const (
	WillPublish  Verb = "PUBLISH"  // a commit on the desired ref
	WillPropose  Verb = "PROPOSE"  // a candidate behind a change gate
	WillTakeOver Verb = "TAKEOVER" // a lease that another run left behind
	WillMark     Verb = "MARK"     // a deletion mark; converge tears down later
	WillDestroy  Verb = "DESTROY"
	WillApply    Verb = "APPLY"
	MayApply     Verb = "THEN" // applies when what it reads changes, or is there at last
	WillFinalize Verb = "FINALIZE"
)

func (Intent) event() {}

// Key identifies what an approval covers: a Unit that may follow is covered when it does.
func (a Act) Key() string {
	if a.Verb == MayApply {
		return string(WillApply) + " " + a.On
	}
	return string(a.Verb) + " " + a.On
}

// Question asks for everything that the Intent tells, in one sentence without an answer.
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
