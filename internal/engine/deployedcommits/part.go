package deployedcommits

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A part is one file or one field of a Unit, or its existence, with the edits that it has had in the window.
type part struct {
	kind report.ChangePart
	// name is the path of the file, or the JSON Pointer of the field.
	name string
	// builder is set for a file of an Artifact that the Unit reads.
	builder *inputs.Unit
	// edits are oldest first, and never empty.
	edits []edit
}

// An edit is the change of a part by the commit at a position.
type edit struct {
	at            int
	before, after value
	// lines identifies the lines that it adds to a file and removes from it, or is 0; see window.weigh.
	lines uint64
}

// A value is the content of a part.
type value struct {
	// id is "" for a missing one.
	id string
	// reference is set for a field whose content is known only after a deployment.
	reference *expression.Reference
}

// upToLast marks the edits up to the last one that meets a condition.
func upToLast(edits []edit, condition func(edit) bool) []bool {
	marked := make([]bool, len(edits))
	found := false
	for i, e := range slices.Backward(edits) {
		found = found || condition(e)
		marked[i] = found
	}
	return marked
}

// states returns the state of each edit in a version that has some of them.
func (p part) states(has []bool) []report.ChangeState {
	states := make([]report.ChangeState, len(p.edits))
	for i := range p.edits {
		switch {
		case has[i] && !p.isUndone(i, has):
			states[i] = report.ChangeLive
		case p.isUndone(i, nil):
			states[i] = report.ChangeReverted
		default:
			states[i] = report.ChangeWaiting
		}
	}
	return states
}

// isUndone reports whether a later edit has reverted one, by restoring a content from before it or by making the opposite edit. A
// correction of the same lines is no revert. Only the marked edits count, or all for nil.
func (p part) isUndone(i int, marked []bool) bool {
	own := p.edits[i]
	for j := len(p.edits) - 1; j > i; j-- {
		later := p.edits[j]
		restores := func(earlier edit) bool { return earlier.before.id == later.after.id }
		switch {
		case marked != nil && !marked[j]:
		case later.after.id == own.after.id, own.lines != 0 && later.lines == own.lines: // the edit has returned since
			return false
		case slices.ContainsFunc(p.edits[:i+1], restores), own.lines != 0 && later.lines == -own.lines:
			return true
		}
	}
	return false
}
