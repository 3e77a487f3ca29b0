package phrase

import (
	"cmp"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Place words the state of a change in one place, with its cause and its next step. when words a time, as in "3m ago". The Style must
// have Run.
func (s Style) Place(p report.Place, when func(time.Time) string) string {
	by := ""
	if p.By != "" {
		by = " by " + s.Code(clip(p.By, longestReason))
	}
	text := ""
	//exhaustive:enforce
	switch p.State {
	case report.ChangeLive, report.ChangePublished, report.ChangeReverted:
		return string(p.State)
	case report.ChangeUnknown:
		return "unknown, because its history cannot be read"
	case report.ChangeRolledBack, report.ChangeHeld:
		event := "rolled back"
		if p.State == report.ChangeHeld {
			event = "put on hold"
		}
		return event + by + " " + when(p.Time) + ": " + s.Text(clip(cmp.Or(p.Reason, "no reason given"), longestReason))
	case report.ChangeFailed:
		verb, _ := p.Failure.Ending()
		text = s.Text(verb) + " " + when(p.Time) + " in " + s.name(p.Units[0])
	case report.ChangeWaiting:
		text = "waits"
		if p.WaitsFor != "" {
			return "waits for " + s.name(p.WaitsFor)
		}
	}
	reason := s.Marked(clip(p.Reason, longestStep))
	if p.Remedy == nil {
		return detailed(text, reason)
	}
	if reason != "" {
		text += " (" + reason + ")"
	}
	return detailed(text, s.RunDespiteRisk(*p.Remedy))
}

// Next returns the most urgent advice of an environment, with the remarks of a page.
func Next(e report.EnvironmentStatus) report.Instruction { return e.NextWith(stepRemarks) }
