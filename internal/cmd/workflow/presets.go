package workflow

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/form"
)

// The form's operations and fields differ from those of the Action, so this file translates a form.Run into presets. The operation
// reapply, for example, becomes a reconcile with the input reapply.

// promotionRecord is the file that the plan of a promotion passes to its deployment.
const promotionRecord = "gitopsctr-promotion.json"

// holdsToLift returns the IDs that a lift names. The forms of all releases have the field revision, and newer ones also id.
func holdsToLift(f form.Run) []string { return slices.Concat(f.Words(form.Revision), f.Words(form.ID)) }

// A Preset is one operation that route or deliver runs, described as inputs of the Action. Its values override the step's own inputs.
type Preset map[string]string

// deploymentPresets returns the operations of the job that changes an environment.
func deploymentPresets(f form.Run, environment string) []Preset {
	p := Preset{"operation": string(f.Operation()), "environment": environment, "units": f.Get(form.Unit), "approve": f.Get(form.Approve)}
	//exhaustive:enforce
	switch f.Operation() {
	case "":
		p["operation"] = string(params.Converge)
	case form.Converge, form.Status:
		p["services"] = f.Service()
	case form.Promote:
		// Publish the recorded promotion, and then converge. The approvers have seen only that plan, so the converge must not do more,
		// whatever the environment's policy says.
		p["operation"] = string(params.Converge)
		p["units"] = ""
		p["reviewed-plan"] = "require"
		return []Preset{{"operation": string(params.Promote), "to-environment": environment, "reviewed": promotionRecord}, p}
	case form.Rollback:
		p["stacks"] = f.Service()
		p["rollback-revision"] = f.Get(form.Revision)
		p["reason"] = f.Get(form.Reason)
	case form.LiftHold:
		p["stacks"] = f.Service()
		p["hold"] = strings.Join(holdsToLift(f), ",")
	case form.Hold:
		p["stacks"] = f.Service()
		p["reason"] = f.Get(form.Reason)
	case form.Reapply:
		p["operation"] = string(params.Reconcile)
		p["services"] = f.Service()
		p["reapply"] = "true"
		p["accept-new-result"] = "true"
	case form.ReplaceResource:
		p["operation"] = string(params.Reconcile)
		p["replace"] = f.Get(form.ID)
	case form.RebuildWithoutState:
		p["operation"] = string(params.Reconcile)
		p["rebuild"] = "true"
	case form.ReleaseLease:
		p["operation"] = string(params.Recover)
		p["confirm-stopped"] = "true"
		p["lease-token"] = f.Get(form.ID)
	case form.ConfirmStateStored:
		p["operation"] = string(params.Recover)
		p["confirm-dealt-with"] = "true"
		p["lease-token"] = f.Get(form.ID)
	case form.CancelDelete:
		p = deletionPreset(f, environment)
		p["cancel"] = "true"
	case form.ConfirmDestroyed:
		p = deletionPreset(f, environment)
		p["torn-down-by-hand"] = "true"
	case form.Delete:
		p = deletionPreset(f, environment)
		if f.KeepsResources() {
			p["approve"] = ""
			p["keep-resources"] = "true"
		}
	case form.UnlockState:
		p["id"] = f.Get(form.ID)
	case form.DeleteRemoved:
		p["operation"] = string(params.Delete)
		p["kind"] = "removed"
	case form.PlanPromotion, form.Recover, form.PushUnsavedState:
	}
	return []Preset{p}
}

// deletionPreset returns the operation delete for the form's Unit or Stack.
func deletionPreset(f form.Run, environment string) Preset {
	p := Preset{"operation": string(params.Delete), "environment": environment, "units": "", "name": f.Get(form.Unit), "approve": f.Get(form.Approve)}
	if f.Service() != "" {
		p["kind"] = "stack"
		p["name"] = f.Service()
	}
	return p
}

// dryPreset returns the operation of the Dry Task that previews a form.
func dryPreset(f form.Run, environment string) Preset {
	p := deploymentPresets(f, environment)[0]
	if p.hasDryInput() {
		p["dry"] = "true"
	}
	return p
}

func (p Preset) hasDryInput() bool {
	return p.operation() == params.Rollback || p.operation() == params.Delete
}

func (p Preset) operation() params.Operation { return params.Operation(p["operation"]) }

// promotionPlanPresets returns the operation that plans a promotion and records it.
func promotionPlanPresets(f form.Run) []Preset {
	from := f.Source()
	return []Preset{{"operation": string(params.Promote), "plan": "true", "plan-out": promotionRecord, "to-environment": f.Environment(),
		"from-environment": from.Environment, "source-desired-revision": from.Release, "specification-revision": f.Get(form.Revision),
		"units": f.Get(form.Unit), "stacks": f.Service()}}
}

// Over returns an input lookup that prefers the Preset's values. It falls back to get for the other inputs that its operation uses.
func (p Preset) Over(get func(string) string) func(string) string {
	return func(name string) string {
		if value, set := p[name]; set || !params.Named(name).InputOf(p.operation()) {
			return value
		}
		return get(name)
	}
}
