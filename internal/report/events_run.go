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
