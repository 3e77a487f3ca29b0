package report

import (
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// HoldPlaced reports that a rollback froze Units.
type HoldPlaced struct {
	Environment string
	Units       []string
	AfterMerge  bool
}

func (HoldPlaced) event() {}
func (e HoldPlaced) note() Note {
	when := ""
	if e.AfterMerge {
		when = "when the rollback is merged, "
	}
	return notef("HOLD", "%sno run applies documents that change %s until it is lifted (gitopsctr lift-hold --environment %s)",
		when, wording.Some(e.Units, 5), e.Environment)
}

// HoldLifted reports that the hold of a rollback was removed.
type HoldLifted struct{ Environment, Reason string }

func (HoldLifted) event() {}
func (e HoldLifted) note() Note {
	return notef("LIFTED", "the hold on %s (%s)", e.Environment, e.Reason)
}

// DocumentsHeld reports documents that were not applied because they would undo a rollback.
type DocumentsHeld struct{ Cause error }

func (DocumentsHeld) event() {}
func (e DocumentsHeld) note() Note {
	return notef("HELD", "%s", e.Cause)
}

// ChangeLocked reports a Unit that was omitted of a publication because of its lease.
type ChangeLocked struct{ Unit, Holder string }

func (ChangeLocked) event() {}
func (e ChangeLocked) note() Note {
	return notef("HELD", "%s: it is locked by a lease, so the next run publishes its change: %s", e.Unit, e.Holder)
}

// HoldInForce reports the hold of an environment.
type HoldInForce struct{ Description string }

func (HoldInForce) event() {}
func (e HoldInForce) note() Note {
	return notef("HELD", "%s", e.Description)
}

// NoHold reports that there is no hold to lift.
type NoHold struct{ Environment string }

func (NoHold) event() {}
func (e NoHold) note() Note {
	return notef("NONE", "nothing holds %s", e.Environment)
}

// HoldRemains reports documents that were reverted to the state that a rollback restored.
type HoldRemains struct {
	Environment string
	Units       []string
}

func (HoldRemains) event() {}
func (e HoldRemains) note() Note {
	return notef("NOTE", "the documents match the rollback, but its hold remains and will stop the next change to %s; "+
		"to lift it: gitopsctr lift-hold --environment %s (the operation lift-hold)", wording.Some(e.Units, 5), e.Environment)
}
