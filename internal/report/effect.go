package report

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// Effects describe what an operation will do, for the approver of its job.
type Effects struct {
	Units []Effect
	// Notes are sentences about the operation as a whole.
	Notes []string
	// Risks are sentences about the harm that the operation does if its user is mistaken.
	Risks []string
}

// An Effect is the action of an operation on one Unit.
type Effect struct {
	Unit   string
	Action EffectAction
	Reason reason.List
	// Document, DocumentLine, SourceDir and Release are those of a UnitResult. Only a converge sets them.
	Document, SourceDir string
	DocumentLine        int
	Release             ReleaseName
	// Retention says why a teardown leaves the resources in place, or is "". Recreated is set if a new Unit of this name follows it.
	Retention string
	Recreated bool
}

// Skipped returns the effect on a restored Unit whose commands do not run for a rollback, so that it keeps its release.
func (e Effect) Skipped() Effect {
	e.Action, e.Reason, e.Release = EffectSkip, reason.SkipsRollback.List(), ReleaseName{}
	return e
}

// An EffectAction names an Effect.
type EffectAction string

// The actions of Effects.
const (
	EffectNone            EffectAction = "none"
	EffectDeploy          EffectAction = "deploy"
	EffectDeployWhenReady EffectAction = "deploy when its inputs are ready"
	EffectDeployIfChanged EffectAction = "deploy if its inputs change"
	EffectSkip            EffectAction = "skip"
	EffectPropose         EffectAction = "propose"
	EffectFail            EffectAction = "fails"
	EffectTearDown        EffectAction = "destroy"
	EffectTearDownLater   EffectAction = "destroy later"
	EffectStopManaging    EffectAction = "stop managing"
	EffectKeep            EffectAction = "keep"
	EffectReplace         EffectAction = "replace resources"
	EffectRebuild         EffectAction = "rebuild"
	EffectHold            EffectAction = "hold"
	EffectLiftHold        EffectAction = "lift hold"
	EffectReleaseLease    EffectAction = "unlock"
	EffectUnlockState     EffectAction = "remove the state lock"
	EffectPushState       EffectAction = "store the unsaved state"
)

// Destroys reports whether the action is a teardown, by this job or a later one.
func (a EffectAction) Destroys() bool { return a == EffectTearDown || a == EffectTearDownLater }

// IsRisky reports whether the action destroys resources, or may create them twice.
func (a EffectAction) IsRisky() bool { return a.Destroys() || a == EffectReplace || a == EffectRebuild }

// Add appends the same Effect for each of the Units.
func (e *Effects) Add(action EffectAction, why reason.List, units ...string) {
	for _, unit := range units {
		e.Units = append(e.Units, Effect{Unit: unit, Action: action, Reason: why})
	}
}

// OnlyFail reports whether the effects say that the operation would fail as a whole. e may be nil.
func (e *Effects) OnlyFail() bool {
	return e != nil && len(e.Units) > 0 && !slices.ContainsFunc(e.Units, func(u Effect) bool { return u.Action != EffectFail })
}

// ByUnit joins the reasons of equal actions on a Unit, such as the lifts of its holds.
func (e Effects) ByUnit() (joined []Effect) {
	position := map[string]int{}
	for _, u := range e.Units {
		if i, listed := position[u.Unit]; listed && joined[i].Action == u.Action {
			joined[i].Reason = joined[i].Reason.And(u.Reason)
			continue
		}
		position[u.Unit] = len(joined)
		joined = append(joined, u)
	}
	return joined
}

// Then returns the effects together with those of the converge that follows the operation. That converge decides the action on a Unit
// that both have, and the operation supplies the reason.
func (e Effects) Then(converge Effects) Effects {
	e.Units = slices.Clone(e.Units)
	position := map[string]int{}
	for i, u := range e.Units {
		position[u.Unit] = i
	}
	for _, next := range converge.Units {
		if i, both := position[next.Unit]; both {
			e.Units[i].Action = next.Action
		} else {
			e.Units = append(e.Units, next)
		}
	}
	e.Notes = slices.Concat(e.Notes, converge.Notes)
	e.Risks = slices.Concat(e.Risks, converge.Risks)
	return e
}

// Masked redacts the effects with hide.
func (e Effects) Masked(hide func(string) string) Effects {
	e.Units = masked(e.Units, hide, func(u Effect, hide func(string) string) Effect {
		u.Reason = u.Reason.Masked(hide)
		u.Release = u.Release.Masked(hide)
		u.Retention = hide(u.Retention)
		return u
	})
	e.Notes = masked(e.Notes, hide, maskedText)
	return e
}

// A ServiceRollback is the rollback that restores a failed service.
type ServiceRollback struct {
	Environment, Service string
	// Units select the service. They are nil if it is a Stack.
	Units []string
	// Revision is the desired commit to restore.
	Revision string
	// AlreadyRuns is set if the failed release was undone, so that the rollback only lets other services continue.
	AlreadyRuns bool
}

// Remedy returns the operation that publishes and deploys the rollback.
func (r ServiceRollback) Remedy() remedy.Remedy {
	rollback := remedy.Remedy{Operation: remedy.Rollback, Environment: r.Environment, Units: r.Units, Revision: r.Revision,
		Reason: "failed deployment", Converges: true}
	if r.Units == nil {
		rollback.Services = []string{r.Service}
	}
	return rollback
}
