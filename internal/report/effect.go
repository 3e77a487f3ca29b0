package report

import "github.com/gitopsctr/gitopsctr/internal/report/reason"

// Effects describe what an operation will do, for the approver of its job.
type Effects struct {
	Units []Effect
	// Notes are sentences about the operation as a whole.
	Notes []string
}

// An Effect is the action of an operation on one Unit.
type Effect struct {
	Unit   string
	Action EffectAction
	Reason reason.List
}

// An EffectAction names an Effect.
type EffectAction string

// The actions of Effects.
const (
	EffectNone         EffectAction = "none"
	EffectDeploy       EffectAction = "deploy"
	EffectTearDown     EffectAction = "tear down"
	EffectStopManaging EffectAction = "stop managing"
	EffectHold         EffectAction = "hold"
	EffectLiftHold     EffectAction = "lift hold"
	EffectReleaseLease EffectAction = "release lease"
)

// Add appends the same Effect for each of the Units.
func (e *Effects) Add(action EffectAction, why reason.List, units ...string) {
	for _, unit := range units {
		e.Units = append(e.Units, Effect{unit, action, why})
	}
}

// Masked redacts the effects with hide.
func (e Effects) Masked(hide func(string) string) Effects {
	e.Units = masked(e.Units, hide, func(u Effect, hide func(string) string) Effect {
		u.Reason = u.Reason.Masked(hide)
		return u
	})
	e.Notes = masked(e.Notes, hide, func(note string, hide func(string) string) string { return hide(note) })
	return e
}

// A ServiceRollback is the rollback that restores a failed service.
type ServiceRollback struct {
	Environment, Service string
	// Units select the service. They are nil if it is a Stack.
	Units []string
	// Revision is the desired commit to restore.
	Revision string
	// Separation says how to spare the Units that only share a producer with the failed ones, or is "".
	Separation string
}
