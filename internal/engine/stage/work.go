package stage

import (
	"cmp"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Work describes what a converge of one environment would do.
type Work struct {
	Environment string
	State       State
	// Reason says why the changed documents would not be applied. It is nil for UpToDate and Pending.
	Reason error
	// Plan is the documents-only plan that State is derived from.
	Plan report.Run
}

// A State says whether an environment needs a job, and whether later stages may start without it.
type State int

const (
	// UpToDate means that the converge would do nothing.
	UpToDate State = iota
	// Pending means that the converge would publish or run something. A failed plan counts, so that the converge reports the error.
	Pending
	// ServicesHeld means that only held, independent services have changes. Later stages may start, because they check each service.
	ServicesHeld
	// Held means that a hold stops the changes, and the later stages with them.
	Held
	// Refused is like Held for any other cause, such as a commit that is older than the applied one.
	Refused
)

// stops reports whether the environment keeps later stages from starting, although it has nothing to run.
func (s State) stops() bool { return s == Held || s == Refused }

// stateOf returns the State and Reason for a documents-only plan. anyReady reports whether a published Unit is ready to run.
func stateOf(plan operation.Outcome, independent bool, anyReady func() bool) (State, error) {
	held := Held
	if independent {
		held = ServicesHeld
	}
	run := plan.Run
	changes := run.WouldPublish || run.Result == report.RunPlanned || run.Result == report.RunFailed
	switch {
	case !changes && len(run.LeftOut) > 0:
		return held, cmp.Or(plan.Declined, errors.New(run.LeftOut[0].String()))
	case !changes:
		return UpToDate, nil
	case plan.Declined == nil, anyReady(): // a converge that refuses its documents still deploys published Units, such as a rollback's
		return Pending, nil
	case apply.Declined(plan.Declined) == report.RunHeld:
		return held, plan.Declined
	}
	return Refused, plan.Declined
}
