package report

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report/remedy"
)

// A LeftOut is a service whose documents a run did not apply. The service keeps its release and its settings.
type LeftOut struct {
	// Service is the name of a Stack or a declared service, or of the first of a group of direct Units.
	Service string `json:"service"`
	// Units are the qualified names of its Units, sorted.
	Units []string `json:"units"`
	// Reason completes the sentence "SERVICE is left out: ". Remedy removes the cause, and may be nil.
	Reason string         `json:"reason"`
	Remedy *remedy.Remedy `json:"remedy,omitempty"`
	// Because words the Reason for a page. It is nil if only the text is known, as in a saved plan.
	Because *Explanation `json:"-"`
	// Separation says how to release those of the Units that only share a producer with the cause, or is "".
	Separation string `json:"separation,omitempty"`
	// OnHold is set if a hold is the cause, in this environment or in an earlier one.
	OnHold bool `json:"-"`
}

// LeftOutWord labels a left-out service in logs and in JSON, whatever the cause. Brief output keeps that word for holds.
const LeftOutWord = "HELD"

// Note returns the log line for the service.
func (l LeftOut) Note() Note {
	note := Note{Word: LeftOutWord, Text: l.String()}
	if !l.OnHold {
		note.BriefWord = "WARN"
	}
	return note
}

// Problem returns the warning about the service.
func (l LeftOut) Problem() Problem {
	e := l.explanation().Folding(l.Separation).Concerning(l.Units...)
	if l.Remedy != nil {
		e = e.Offering(*l.Remedy)
	}
	return Problem{Severity: Warning, Message: l.String(), Explanation: e}
}

func (l LeftOut) explanation() *Explanation {
	switch {
	case l.Because != nil:
		return l.Because.After("`%s` is left out, because ", l.Service)
	case l.OnHold:
		return Explain("`%s` is left out because of a hold", l.Service).Folding(l.Reason)
	}
	return Explain("`%s` is left out", l.Service).Quoting(l.Reason)
}

func (l LeftOut) String() string {
	text := l.Service + " is left out: " + l.Reason
	if l.Remedy != nil {
		text += "; to release it: " + l.Remedy.Command()
	}
	if l.Separation != "" {
		text += "; " + l.Separation
	}
	return text
}

// MarkHeld sets the result of a run that left services out, unless it failed, is stale or has Units that still wait.
func (r *Run) MarkHeld() {
	if len(r.LeftOut) > 0 && !slices.Contains([]Result{RunFailed, RunStale, RunWaiting}, r.Result) {
		r.Result = RunHeld
	}
}

// HeldText says which documents a held run did not apply.
func (r *Run) HeldText() string {
	if r.Stopped || len(r.LeftOut) == 0 {
		return "no documents were applied"
	}
	return ServicesLeftOut(r.LeftOut) + " left out"
}

// ServicesLeftOut names the services for a message.
func ServicesLeftOut(services []LeftOut) string {
	names := make([]string, len(services))
	for i, service := range services {
		names[i] = service.Service
	}
	return wording.Some(names, 5)
}

// QuoteHold returns the clause that adds the description of a hold to a refusal. Brief output shortens it if it has shown that hold.
func QuoteHold(description string) string { return ", and " + description }
