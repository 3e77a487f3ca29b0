package report

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Masked returns the event with every text passed through hide. Names of refs, files and commits stay as they are.
func Masked(e Event, hide func(string) string) Event {
	switch e := e.(type) {
	case RefRead:
		e.Subject = hide(e.Subject)
		return e
	case Intent:
		e.Acts = slices.Clone(e.Acts)
		for i := range e.Acts {
			e.Acts[i].Reason = hide(e.Acts[i].Reason)
		}
		return e
	case UnitState:
		e.Reason, e.Details = hide(e.Reason), maskedNotes(e.Details, hide)
		return e
	case RefUpdated:
		e.Message = hide(e.Message)
		return e
	case UnitStarted:
		e.Reason = hide(e.Reason)
		return e
	case UnitOutput:
		e.Line = hide(e.Line)
		return e
	case UnitFinished:
		e.Result = MaskedResult(e.Result, hide)
		return e
	case Problem:
		return maskedProblem(e, hide)
	case LogEvent: // secrets are found in text, so it is worded first
		return Masked(e.note(), hide)
	case Note:
		e.Text = hide(e.Text)
		return e
	case RunFinished:
		e.Run = MaskedRun(e.Run, hide)
		return e
	}
	return e
}

// MaskedRun returns the run with every text passed through hide.
func MaskedRun(run Run, hide func(string) string) Run {
	run.Units = masked(run.Units, hide, MaskedResult)
	run.Problems = masked(run.Problems, hide, maskedProblem)
	run.Leases = slices.Clone(run.Leases)
	for i := range run.Leases {
		run.Leases[i].Owner = hide(run.Leases[i].Owner)
	}
	return run
}

// masked is a list with every element masked: the list itself where that changes nothing, as for ten thousand Units with nothing to hide.
func masked[E any](list []E, hide func(string) string, mask func(E, func(string) string) E) []E {
	hidden := false
	noting := func(text string) string {
		out := hide(text)
		hidden = hidden || out != text
		return out
	}
	out, copied := list, false
	for i := range list {
		hidden = false
		e := mask(list[i], noting)
		if !hidden {
			continue
		}
		if !copied {
			out, copied = slices.Clone(list), true
		}
		out[i] = e
	}
	return out
}

// MaskedResult returns a Unit's result with every text passed through hide: the addresses of resources too, which hold the
// keys of a for_each.
func MaskedResult(u UnitResult, hide func(string) string) UnitResult {
	u.Reason, u.PlanText, u.Err = hide(u.Reason), hide(u.PlanText), hide(u.Err)
	u.Details, u.CheckOutput = maskedNotes(u.Details, hide), hide(u.CheckOutput)
	u.Tool, u.LastFailure = hide(u.Tool), u.LastFailure.masked(hide)
	u.Approval = hide(u.Approval)
	u.Changes.OutputNames = slices.Clone(u.Changes.OutputNames)
	for i, name := range u.Changes.OutputNames {
		u.Changes.OutputNames[i] = hide(name)
	}
	u.Changes.Resources = slices.Clone(u.Changes.Resources)
	for i, r := range u.Changes.Resources {
		u.Changes.Resources[i] = driver.ResourceChange{Address: hide(r.Address), Action: r.Action, ForcedBy: hide(r.ForcedBy)}
	}
	u.Changes.External = slices.Clone(u.Changes.External)
	for i, r := range u.Changes.External {
		u.Changes.External[i].Address, u.Changes.External[i].ForcedBy = hide(r.Address), hide(r.ForcedBy)
	}
	u.Warnings = slices.Clone(u.Warnings)
	for i, w := range u.Warnings {
		u.Warnings[i] = hide(w)
	}
	if u.Forecast != nil {
		f := *u.Forecast
		f.Diff = hide(f.Diff)
		f.Awaited = slices.Clone(f.Awaited)
		for i := range f.Awaited {
			f.Awaited[i].Value, f.Awaited[i].Cause = hide(f.Awaited[i].Value), hide(f.Awaited[i].Cause)
		}
		f.Fallbacks = slices.Clone(f.Fallbacks)
		for i := range f.Fallbacks {
			f.Fallbacks[i].Reference = hide(f.Fallbacks[i].Reference)
		}
		u.Forecast = &f
	}
	return u
}

func maskedProblem(p Problem, hide func(string) string) Problem {
	p.Message, p.Fix = hide(p.Message), hide(p.Fix)
	return p
}

func maskedNotes(notes []Note, hide func(string) string) []Note {
	notes = slices.Clone(notes)
	for i := range notes {
		notes[i].Text = hide(notes[i].Text)
	}
	return notes
}
