package report

import (
	"cmp"
	"strings"
)

// WouldStop reports that a converge would decline the planned documents.
type WouldStop struct{ Cause error }

func (WouldStop) event() {}
func (e WouldStop) note() Note {
	return notef("STALE", "converge would stop here: %s", e.Cause)
}

// WouldPublish describes the publication that a dry run skipped.
type WouldPublish struct {
	Ref     string
	Changes bool
	Units   []UnitEdit
}

func (WouldPublish) event() {}
func (e WouldPublish) note() Note {
	if !e.Changes {
		return notef("DRY", "%s would not change", e.Ref)
	}
	parts := make([]string, len(e.Units))
	for i, u := range e.Units {
		switch parts[i] = u.Unit; {
		case u.Marked:
			parts[i] += " (marked for deletion)"
		case len(u.Causes) > 0:
			parts[i] += " (" + strings.Join(u.Causes, ", ") + ")"
		}
	}
	return notef("DRY", "%s would change: %s", e.Ref, cmp.Or(strings.Join(parts, "; "), "records beside the Units"))
}

// A UnitEdit is a change to a desired Unit.
type UnitEdit struct {
	Unit   string
	Marked bool // for deletion
	Causes []string
}
