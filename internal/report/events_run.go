package report

import (
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// UnitsRestamped reports Units whose last result was recorded for an equivalent new document.
type UnitsRestamped struct{ Units []string }

func (UnitsRestamped) event() {}
func (e UnitsRestamped) note() Note {
	return notef("SAME", "%s re-stamped, as the values are the same: %s", wording.Count(len(e.Units), "Unit"), wording.List(e.Units))
}

// PlansSkipped reports Units that need no plan, because a converge will record their last result for the new document.
type PlansSkipped struct{ Units []string }

func (PlansSkipped) event() {}
func (e PlansSkipped) note() Note {
	return notef("SAME", "%s will be re-stamped, as the values are the same: %s", wording.Count(len(e.Units), "Unit"), wording.List(e.Units))
}

// CleanupFailed reports a failure after the work of a run was done. It does not fail the run.
type CleanupFailed struct {
	Task  CleanupTask
	Cause error
}

func (CleanupFailed) event() {}
func (e CleanupFailed) note() Note {
	return notef("WARN", "could not %s; the next run tries again: %s", e.Task, e.Cause)
}

// A CleanupTask is a step at the end of a run.
type CleanupTask string

// The cleanup tasks.
const (
	CheckIdleLeases  CleanupTask = "check the leases of clean Units"
	ReleaseHold      CleanupTask = "remove deleted Units from the hold"
	RemoveCandidates CleanupTask = "remove merged and outdated candidates"
	UpdatePins       CleanupTask = "update the pins of source commits"
)

// ResultReplaced reports a new result for an unchanged document.
type ResultReplaced struct {
	Unit    string
	Changed []string
}

func (ResultReplaced) event() {}
func (e ResultReplaced) note() Note {
	return notef("RECORDED", "%s has a new result, which replaces the recorded one: %s; Units that read it get it with the next converge",
		e.Unit, wording.List(e.Changed))
}

// NoUnits reports an empty environment.
type NoUnits struct{ Verb, Environment string }

func (NoUnits) event() {}
func (e NoUnits) note() Note {
	return notef("NONE", "nothing to %s: environment %s has no Units", e.Verb, e.Environment)
}

// DocumentsNotRead reports that a converge ignored the authored documents.
type DocumentsNotRead struct{ Ref string }

func (DocumentsNotRead) event() {}
func (e DocumentsNotRead) note() Note {
	return notef("NOTE", "no documents were read, only %s; to deploy edits, pass --authored or --file (the input authored or files)", e.Ref)
}

// UnitWarned logs a warning of a Unit's result.
type UnitWarned struct{ Unit, Warning string }

func (UnitWarned) event() {}
func (e UnitWarned) note() Note {
	return notef("WARN", "%s: %s", e.Unit, e.Warning)
}

// UnitUnauthored reports a deployed Unit that has no document.
type UnitUnauthored struct{ Result UnitResult }

func (UnitUnauthored) event() {}
func (e UnitUnauthored) note() Note {
	return notef("STAYS", "%s: %s", e.Result.Unit, e.Result.Unauthored())
}

// PublishRetried reports a lost compare-and-swap.
type PublishRetried struct{ Ref string }

func (PublishRetried) event() {}
func (e PublishRetried) note() Note {
	return notef("RETRY", "%s moved; building the desired state again on its new head", e.Ref)
}

// TeardownRetried reports a teardown with the fallback source.
type TeardownRetried struct{ Unit, Pinned, Fallback string }

func (TeardownRetried) event() {}
func (e TeardownRetried) note() Note {
	return notef("MENDED", "%s: its teardown failed with the source of %s and is retried with the source of %s",
		e.Unit, Abbreviate(e.Pinned), Abbreviate(e.Fallback))
}

// NotMarked reports that there is no deletion to cancel.
type NotMarked struct{ Name string }

func (NotMarked) event() {}
func (e NotMarked) note() Note {
	return notef("KEEP", "%s is not marked for deletion", e.Name)
}
