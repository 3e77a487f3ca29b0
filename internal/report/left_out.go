package report

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// A LeftOut is a service whose documents a run did not apply. The service keeps its release and its settings.
type LeftOut struct {
	// Service is the name of a Stack or a declared service, or of the first of the direct Units that form any other service.
	Service string `json:"service"`
	// Units are the qualified names of its Units, sorted.
	Units []string `json:"units"`
	// Reason completes the sentence "SERVICE is left out: ". Remedy removes the cause, and may be nil.
	Reason string         `json:"reason"`
	Remedy *remedy.Remedy `json:"remedy,omitempty"`
	// Because is the source of the Reason. It is nil if only the text is known, as in a saved plan.
	Because *Explanation `json:"-"`
	// OnHold is set if a hold is the cause, in this environment or in an earlier one.
	OnHold bool `json:"-"`
}

// Note returns the log line for the service.
func (l LeftOut) Note() Note {
	if l.OnHold {
		return l.explain().Note(LabelHeld)
	}
	return l.explain().Note(LabelWarn)
}

// Problem returns the warning about the service.
func (l LeftOut) Problem() Problem { return l.explain().Problem(Warning) }

func (l LeftOut) String() string { return l.explain().String() }

func (l LeftOut) explain() *Explanation {
	e := Explain("`%s` is left out", l.Service).Quoting(l.Reason)
	if l.Because != nil && len(l.Because.Fact) > 0 {
		e = l.Because.After("`%s` is left out: ", l.Service)
	}
	if l.Remedy != nil {
		e = e.Offering(*l.Remedy)
	}
	return e.Concerning(l.Units...)
}

// AddLeftOut adds the left-out services that the run does not list yet, each with its finding. It returns those services.
func (r *Run) AddLeftOut(services []LeftOut) (added []LeftOut) {
	for _, service := range services {
		if slices.ContainsFunc(r.LeftOut, func(known LeftOut) bool { return known.Service == service.Service }) {
			continue
		}
		r.LeftOut = append(r.LeftOut, service)
		r.Problems = append(r.Problems, service.Problem())
		added = append(added, service)
	}
	return added
}

// MarkStopped records that the holds on some services have refused all documents of the run.
func (r *Run) MarkStopped(services []LeftOut) { r.Stopped, r.LeftOut = true, services }

// MarkHeld sets the result of a run that left services out, unless it failed, is stale or has Units that still wait.
func (r *Run) MarkHeld() {
	if len(r.LeftOut) > 0 && !slices.Contains([]Result{RunFailed, RunStale, RunWaiting}, r.Result) {
		r.Result = RunHeld
	}
}

// IsHeldByHold reports whether a hold is a cause of the result RunHeld, which a run also has if it leaves out a service for another cause.
func (r *Run) IsHeldByHold() bool {
	return r.Stopped || len(r.LeftOut) == 0 || slices.ContainsFunc(r.LeftOut, func(l LeftOut) bool { return l.OnHold })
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
