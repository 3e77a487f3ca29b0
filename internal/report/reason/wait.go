package reason

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// A Wait has the facts of the kind Unresolved: a reference whose value is not available.
type Wait struct {
	Cause expression.Cause
	// Producer and Detail are those of expression.Unavailable. Either may be "".
	Producer, Detail string
	// Pointer and Expression are the field and the reference in it, and File and Line its place. The desired branch does not store them.
	Pointer, Expression string
	File                string
	Line                int
	// Hint says what keeps the producer from running, or is "".
	Hint string
}

// WaitOf returns the facts of a wait that the desired branch stores.
func WaitOf(u *expression.Unavailable) Wait {
	return Wait{Cause: u.Cause, Producer: u.Producer, Detail: u.Detail}
}

// List returns the reason of the wait.
func (w Wait) List() List { return List{{Kind: Unresolved, Wait: &w}} }

// An awaited is the event that ends a wait.
type awaited int

const (
	somethingElse awaited = iota
	receipt               // the producer runs
	document              // the producer gets its final desired document
	promotion
)

//exhaustive:enforce
var awaitedFor = map[expression.Cause]awaited{
	expression.NoReceipt:             receipt,
	expression.StaleReceipt:          receipt,
	expression.DependencyNotReady:    document,
	expression.DependencyNotDeployed: receipt,
	expression.NotPromoted:           promotion,
	expression.NoPromotion:           promotion,
	expression.LapsedPromotion:       promotion,
	expression.BadArtifact:           somethingElse,
	expression.NoImport:              somethingElse,
	expression.NotDeployed:           somethingElse,
	expression.OutputRolledBack:      somethingElse,
	expression.OutputRemoved:         somethingElse,
	expression.OnHold:                somethingElse,
	expression.NotPlanned:            somethingElse,
}

// awaits reports whether one of the events ends the wait, which may be nil.
func (w *Wait) awaits(events ...awaited) bool {
	return w != nil && slices.Contains(events, awaitedFor[w.Cause])
}

func (w *Wait) needsOnlyProducer() bool { return w.awaits(receipt, document) && w.Producer != "" }

// WaitsForProducer reports whether readers are told that the Unit "waits for" another.
func (r Reason) WaitsForProducer() bool {
	return r.Kind == ProducerFailed || r.Kind == ProducerBlocked || r.Wait.needsOnlyProducer()
}

// WaitsForReceipt reports whether the first reason is a producer's missing or stale Receipt.
func (l List) WaitsForReceipt() bool { return len(l) > 0 && l[0].Wait.awaits(receipt) }

// WaitsForPromotion reports whether only a promotion can end the wait.
func (r Reason) WaitsForPromotion() bool { return r.Wait.awaits(promotion) }

// FirstWait ends the list with its first reference, and omits the place of that. It is for narrow tables.
func (l List) FirstWait() List {
	i := slices.IndexFunc(l, func(r Reason) bool { return r.Wait != nil && r.Wait.Pointer != "" })
	if i < 0 {
		return l
	}
	w := l[i].Wait
	return l[:i].And(Wait{Cause: w.Cause, Producer: w.Producer, Detail: w.Detail}.List())
}

func (w *Wait) String() string { return w.causeText(stored) }

// pageCauses has the words of a page for the causes whose stored text has internal terms.
var pageCauses = map[expression.Cause]expression.Cause{
	expression.NoReceipt:    "it reads a Unit that has never been deployed",
	expression.StaleReceipt: "it reads a Unit that must be deployed first",
	expression.NotDeployed:  "it reads a Unit that is not deployed",
	expression.BadArtifact:  "a build output does not match its record",
	expression.NoImport:     "an imported build output is not available",
}

// causeText states the cause of the wait and its details, such as "receipt is stale: db".
func (w *Wait) causeText(v voice) string {
	cause := w.Cause
	if v == onPage {
		cause = cmp.Or(pageCauses[cause], cause)
	}
	return (&expression.Unavailable{Cause: cause, Producer: w.Producer}).Error() + w.detailText(v)
}

// detailText returns the text that follows the producer: the detail, the reference with its position, and the hint.
func (w *Wait) detailText(v voice) (text string) {
	if w.Detail != "" {
		text += " (" + w.Detail + ")"
	}
	if w.Pointer != "" {
		text += " (" + w.Pointer + ", " + v.code(w.Expression) + ")"
	}
	if w.File != "" {
		text += " at " + v.code(fmt.Sprintf("%s:%d", w.File, w.Line))
	}
	if w.Hint != "" {
		text += ": " + w.Hint
	}
	return text
}

// A Stop is the cause for which a producer will not run. It completes "waits for db, which …".
type Stop string

// The stops.
const (
	StopFailed     Stop = "failed"
	StopBlocked    Stop = "is blocked"
	StopLocked     Stop = "is locked"
	StopUnfinished Stop = "did not finish"
)

// Stopped has the producers that will not run, by name.
type Stopped map[string]Stop

// producerText replaces causeText if the Unit needs only its producer, such as "waits for db, which failed".
func (w *Wait) producerText(v voice, stopped Stopped) string {
	text := "waits for " + w.Producer
	if stop := stopped[w.Producer]; stop != "" {
		text += ", which " + string(stop)
	}
	if w.Detail == "" && w.Hint == "" { // the reference needs no correction, so its place does not matter
		return text
	}
	return text + w.detailText(v)
}
