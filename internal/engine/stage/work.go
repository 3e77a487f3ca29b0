package stage

import (
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Work describes what a converge of one environment would do.
type Work struct {
	Environment string
	State       State
	// Reason says why the changed documents would not be applied. It is nil for UpToDate and Pending.
	Reason error
	// Effects are the rows of the converge, and Run has its commit and its problems.
	Effects []report.Effect
	Run     report.Run
	// EffectIDs identify the Effects of a manual run. Err is set if the converge cannot be predicted.
	EffectIDs []operation.EffectID
	Err       error
	// Objections are the findings because of which the job would deploy none of that.
	Objections []Finding
}

// deploys reports whether the job is known to do something.
func (w Work) deploys() bool { return len(w.Effects) > 0 && len(w.Objections) == 0 }

// A State says whether an environment needs a job, and whether later stages may start without it.
type State int

const (
	// UpToDate means that the converge would do nothing.
	UpToDate State = iota
	// Pending means that the converge would publish or run something. A failed prediction counts, so that the converge reports the error.
	Pending
	// ServicesHeld means that only held services have changes. Later stages may start, because they check each service.
	ServicesHeld
	// Held means that a hold stops the changes, and the later stages with them; see Verdict.PassesHolds.
	Held
	// Refused is like Held for any other cause, such as a commit that is older than the applied one.
	Refused
)

// Stops reports whether the environment keeps later stages from starting, although it has nothing to run.
func (s State) Stops() bool { return s == Held || s == Refused }

// workOf returns the work of a predicted converge.
func workOf(environment string, predicted operation.Outcome, passesHolds bool) Work {
	held := Held
	if passesHolds {
		held = ServicesHeld
	}
	w := Work{Environment: environment, Effects: predicted.Effects.Units, Run: predicted.Run, EffectIDs: predicted.EffectIDs}
	switch {
	case len(w.Effects) > 0, w.Run.WouldPublish: // a converge that sets its documents aside still deploys published Units, such as a rollback's
		w.State = Pending
	case predicted.OnHold:
		w.State, w.Reason = held, predicted.Declined
	case predicted.Declined != nil:
		w.State, w.Reason = Refused, predicted.Declined
	case len(w.Run.LeftOut) > 0:
		w.State, w.Reason = held, errors.New(w.Run.LeftOut[0].String())
	}
	return w
}
