package console

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// shows reports whether an event is written at the Terminal's level of detail.
func (t *Terminal) shows(event report.Event) bool {
	switch {
	case t.Verbose:
		return true
	case t.isDetail(event):
		return false
	case t.Quiet:
		return t.isEssential(event)
	}
	return true
}

// branchOperations print their branches and commits by default, because those are their result. Operations on a single lease start no
// run, so their name is empty.
var branchOperations = []report.Operation{"", report.OpStatus, report.OpRecoverOpaque, report.OpResolveOpaque}

// isDetail reports whether an event is written only with Verbose: branches, commits, and lines that another line repeats.
func (t *Terminal) isDetail(event report.Event) bool {
	if slices.Contains(branchOperations, t.transcript.operation) {
		return false
	}
	switch e := event.(type) {
	case report.RefRead, report.RefUpdated, report.RefKept:
		return true
	case report.Note:
		return e.Detail || (e.Previewed && t.listedConsumers)
	case report.RunFinished:
		return t.ThenConverges && isDeployable(e.Run)
	}
	return false
}

// isDeployable reports whether a run is a promotion or rollback that has left its changes on the desired branch, so that --converge
// goes on to deploy them.
func isDeployable(run report.Run) bool {
	if run.Operation != report.OpPromote && run.Operation != report.OpRollback {
		return false
	}
	publishedOthers := run.Result == report.RunHeld && !run.Stopped && !run.Proposed
	return run.Result == report.RunPublished || run.Result == report.RunUnchanged || publishedOthers
}

// isEssential reports whether an event is written despite Quiet.
func (t *Terminal) isEssential(event report.Event) bool {
	switch e := event.(type) {
	case report.Problem:
		return e.Severity != report.Notice
	case report.Note:
		return isProblem(e) || e.Warning
	case report.Preview:
		return !t.Confirmed
	case report.RunFinished, report.UnitState, report.StatusTable:
		return true
	}
	return false
}
