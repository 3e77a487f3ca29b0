package report

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// A Preview lists a run's next actions before it moves a ref or starts a driver, so that the user can decline.
type Preview struct {
	Operation   Operation
	Environment string
	// Actions are ordered: publications, teardowns, applies, and Units that may follow.
	Actions []PlannedAction
	// Plans are the results of AsPreviewed for the Units that have something to do. They are nil if nothing was planned.
	Plans []UnitResult
	// Stopped is set if the Plans are the real ones of Unconfirmed Units, so that no other question about them follows.
	Stopped bool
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
	Kind   string
	Reason reason.List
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

// Declined reports that the user has answered a question with no.
type Declined struct{}

func (Preview) event()  {}
func (Declined) event() {}

// Key identifies the action for confirmation. Confirming MayApply also covers WillApply.
func (a PlannedAction) Key() string {
	if a.Verb == MayApply {
		return string(WillApply) + " " + a.On
	}
	return string(a.Verb) + " " + a.On
}

// RunsDriver reports whether the action applies or destroys a Unit.
func (a PlannedAction) RunsDriver() bool {
	return a.Verb == WillApply || a.Verb == MayApply || a.Verb == WillDestroy
}

// DriverUnits returns the Units that some actions apply or destroy, in order and without duplicates.
func DriverUnits(acts []PlannedAction) (units []string) {
	for _, a := range acts {
		if a.RunsDriver() && !slices.Contains(units, a.On) {
			units = append(units, a.On)
		}
	}
	return units
}

// Destroys reports whether the actions include the teardown of a Unit.
func (p Preview) Destroys(unit string) bool {
	return slices.ContainsFunc(p.Actions, func(a PlannedAction) bool { return a.Verb == WillDestroy && a.On == unit })
}

// AsPreviewed returns the result of a plan, or of an unconfirmed Unit, as a Preview lists it: as planned or not planned. Nothing has failed
// before the question, so Err only explains a missing plan or a failed plan check.
func (u UnitResult) AsPreviewed() UnitResult {
	switch {
	case u.Err != "" && !u.Is(Blocked):
		if u.Is(Failed, Unconfirmed) {
			u.Reason = reason.PlanFailed.List()
		}
	case u.Is(Waiting) && !u.Is(Unconfirmed) && !u.Teardown(): // it lacks a value
	default:
		return u.WithOutcome(Planned, u.Reason)
	}
	u.Forecast = &Forecast{Certainty: Deferred}
	return u.WithOutcome(Waiting, u.Reason)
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
