package params

import (
	"maps"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/engine/hold"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/engine/unblock"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Fields maps option names to the variables that they set: a *string, *bool, *int, *time.Duration, *[]string or Not. The CLI and
// the Action each set only the options that they support for the operation. An empty input leaves the zero value.
type Fields map[string]any

// Not wraps a boolean field that stores the negation of its option, such as SkipRefresh for refresh.
type Not struct{ Field *bool }

// With adds more fields to f and returns it.
func (f Fields) With(more Fields) Fields {
	maps.Copy(f, more)
	return f
}

// TargetFields binds the environment and its branches.
func TargetFields(r *environment.Target) Fields {
	return Fields{
		"environment": &r.Environment, "desired-ref": &r.DesiredRef, "observed-ref": &r.ObservedRef,
		"candidate-ref": &r.CandidateRef,
	}
}

// ApplyFields binds the options of apply.
func ApplyFields(r *apply.Request) Fields {
	return TargetFields(&r.Target).With(Fields{
		"source-revision": &r.SourceRevision, "files": &r.Files, "authored": &r.Authored, "partition": &r.Partition,
		"dry": &r.Dry, "lift-hold": &r.LiftHold, "gate-covers": &r.GateCovers, "allow-older-source": &r.AllowOlderSource,
		"allow-empty": &r.AllowEmpty, "allow-unpushed": &r.AllowUnpushed,
	})
}

// ConvergeFields binds the options of converge.
func ConvergeFields(r *converge.Request) Fields {
	return ApplyFields(&r.ApplyRequest).With(Fields{
		"unit": &r.Units, "stacks": &r.Stacks, "services": &r.Stacks, "with-dependencies": Not{&r.WithoutDependencies}, "max-steps": &r.MaxSteps,
		"fail-on-repeat": &r.FailOnRepeat, "equal-inputs": (*string)(&r.EqualInputs), "repair-drift": &r.RepairDrift,
		"reapply": &r.Reapply, "accept-new-result": &r.AcceptNewResult,
	})
}

// PlanFields binds the options of plan.
func PlanFields(r *plan.Request) Fields {
	return ApplyFields(&r.ApplyRequest).With(Fields{
		"unit": &r.Units, "stacks": &r.Stacks, "with-dependencies": Not{&r.WithoutDependencies}, "documents-only": &r.Static,
		"replace": &r.Replace, "report": &r.ReportDir,
	})
}

// PromoteFields binds the options of promote.
func PromoteFields(r *promote.Request) Fields {
	return Fields{
		"from-environment": &r.From, "to-environment": &r.To, "source-desired-revision": &r.SourceDesiredRevision,
		"specification-revision": &r.SpecificationRevision, "require-proven-source": &r.RequireProvenSource,
		"unit": &r.Units, "stacks": &r.Stacks, "services": &r.Stacks, "plan": &r.Plan,
		"candidate-ref": &r.CandidateRef, "files": &r.Files, "authored": &r.Authored, "partition": &r.Partition, "dry": &r.Dry,
		"lift-hold": &r.LiftHold, "gate-covers": &r.GateCovers, "allow-older-source": &r.AllowOlderSource,
		"allow-empty": &r.AllowEmpty, "allow-unpushed": &r.AllowUnpushed,
	}
}

// ReconcileFields binds the options of reconcile.
func ReconcileFields(r *reconcile.Request) Fields {
	return TargetFields(&r.Target).With(Fields{
		"unit": &r.Unit, "desired-revision": &r.DesiredRevision, "plan": &r.Plan, "reapply": &r.Reapply,
		"accept-new-result": &r.AcceptNewResult, "rebuild": &r.Rebuild, "replace": &r.Replace, "report": &r.ReportDir,
	})
}

// RollbackFields binds the options of rollback.
func RollbackFields(r *rollback.Request) Fields {
	return TargetFields(&r.Target).With(Fields{
		"rollback-revision": &r.ToDesiredRevision, "reason": &r.Reason, "unit": &r.Units, "stacks": &r.Stacks, "dry": &r.Dry,
		"services": &r.Stacks, "plan": &r.Plan,
	})
}

// HoldFields binds the options of hold and lift-hold.
func HoldFields(r *hold.Request) Fields {
	return TargetFields(&r.Target).With(Fields{"unit": &r.Units, "stacks": &r.Stacks, "services": &r.Stacks,
		"reason": &r.Reason, "hold": &r.IDs})
}

// DeleteFields binds the options of delete.
func DeleteFields(r *deletion.Request) Fields {
	return TargetFields(&r.Target).With(Fields{
		"name": &r.Name, "uid": &r.UID, "dry": &r.Dry, "cancel": &r.Cancel, "keep-resources": &r.KeepResources,
		"torn-down-by-hand": &r.TornDownByHand,
	})
}

// VerifyFields binds the options of verify.
func VerifyFields(r *reconcile.VerifyRequest) Fields {
	return TargetFields(&r.Target).With(Fields{"unit": &r.Units, "stacks": &r.Stacks})
}

// RecoverFields binds the options of recover.
func RecoverFields(r *unblock.RecoverLeasesRequest) Fields {
	return TargetFields(&r.Target).With(Fields{
		"unit": &r.Units, "stacks": &r.Stacks, "confirm-stopped": &r.Stopped, "confirm-dealt-with": &r.StateRecovered,
		"lease-token": &r.Token,
	})
}

// StateFields binds the options of unlock-state and push-unsaved-state, apart from the Unit.
func StateFields(r *unblock.StateRequest) Fields {
	return TargetFields(&r.Target).With(Fields{"id": &r.ID})
}

// StatusFields binds the options of status.
func StatusFields(r *engine.StatusRequest) Fields {
	return TargetFields(&r.Target).With(Fields{"unit": &r.Units, "stacks": &r.Stacks, "services": &r.Stacks, "desired-revision": &r.DesiredRevision})
}

// GetFields binds the options of get.
func GetFields(r *inspect.Query) Fields {
	return Fields{
		"environment": &r.Environment, "name": &r.Name, "desired-revision": &r.DesiredRevision, "desired-ref": &r.DesiredRef,
		"observed-ref": &r.ObservedRef,
	}
}
