package action

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
)

// A form holds the values that the user entered to start a manual run of the generated workflow (its workflow_dispatch inputs), by name.
// Other events have an empty form. The form's operations and fields differ from those of the Action, so its methods translate it into
// presets: the operation reapply, for example, becomes a reconcile with the input reapply.
type form map[string]string

const (
	// allStages is the form's environment for a run through all stages. No environment can have this name.
	allStages = "all stages"
	// promotionRecord is the file that the plan of a promotion passes to its deployment.
	promotionRecord = "gitopsctr-promotion.json"
)

// formFields lists the fields that each operation of the form uses, apart from the environment.
var formFields = map[string][]string{
	"converge":       {"unit", "approve"},
	"plan-promotion": {"unit", "stack", "from", "revision"},
	"promote":        {"unit", "stack", "from", "revision", "approve"},
	"rollback":       {"unit", "stack", "revision", "reason", "approve"},
	"hold":           {"unit", "stack", "reason"},
	"lift-hold":      {"unit", "stack", "revision"},
	"reapply":        {"unit", "approve"},
	"delete":         {"unit", "stack", "approve"},
	"delete-removed": {"approve"},
	"recover":        {"unit"},
	"status":         {"unit"},
}

func formOf(payload map[string]any) form {
	f := form{}
	fields, _ := valueAt(payload, "inputs").(map[string]any)
	for name, value := range fields {
		text, _ := value.(string)
		f[name] = strings.TrimSpace(text)
	}
	return f
}

// followsStages reports whether the run deploys all stages in order, as a push does.
func (f form) followsStages() bool {
	return len(f) == 0 || (f["operation"] == "converge" && f["environment"] == allStages)
}

// deploysCommit reports whether the run applies the documents of its commit.
func (f form) deploysCommit() bool { return len(f) == 0 || f["operation"] == "converge" }

// check refuses a form with a field that its operation would ignore.
func (f form) check() error {
	op := f["operation"]
	all := f["environment"] == allStages
	used, known := formFields[op]
	switch {
	case len(f) == 0:
		return nil
	case !known:
		return &InputError{"operation", fmt.Sprintf("is %q", op), "use " + wording.Either(slices.Sorted(maps.Keys(formFields)))}
	case f["environment"] == "", all && op != "converge" && op != "status":
		return &InputError{"environment", "must name one environment for the operation " + op, "select it"}
	case op == "delete" && (f["unit"] == "") == (f["stack"] == ""):
		return &InputError{"unit", "or stack must name the resource to delete", "set exactly one of them"}
	}
	for _, name := range []string{"unit", "stack", "from", "revision", "reason", "approve"} {
		if f[name] != "" && (all || !slices.Contains(used, name)) {
			return &InputError{name, fmt.Sprintf("is not used by the operation %s on %s", op, f["environment"]), "leave it empty"}
		}
	}
	return nil
}

// A preset is one operation that route or deliver runs, described as inputs of the Action. Its values override the step's own inputs.
type preset map[string]string

// deployment returns the operations of the job that changes an environment.
func (f form) deployment(environment string) []preset {
	p := preset{"operation": f["operation"], "environment": environment, "units": f["unit"], "approve": f["approve"]}
	switch f["operation"] {
	case "":
		p["operation"] = string(params.Converge)
	case "promote":
		// Publish the recorded promotion, and then converge. The approvers have seen only that plan, so the converge must not do more,
		// whatever the environment's policy says.
		p["operation"] = string(params.Converge)
		p["units"] = ""
		p["reviewed-plan"] = "require"
		return []preset{{"operation": string(params.Promote), "to-environment": environment, "reviewed": promotionRecord}, p}
	case "rollback":
		p["stacks"] = f["stack"]
		p["rollback-revision"] = f["revision"]
		p["reason"] = f["reason"]
	case "lift-hold":
		p["stacks"] = f["stack"]
		p["hold"] = f["revision"] // the forms of all releases have this field
	case "hold":
		p["stacks"] = f["stack"]
		p["reason"] = f["reason"]
	case "reapply":
		p["operation"] = string(params.Reconcile)
		p["reapply"] = "true"
		p["accept-new-result"] = "true"
	case "delete":
		p["units"] = ""
		p["name"] = f["unit"]
		if f["stack"] != "" {
			p["kind"] = "stack"
			p["name"] = f["stack"]
		}
		if f["approve"] == "keep-resources" { // the forms of all releases have this field
			p["approve"] = ""
			p["keep-resources"] = "true"
		}
	case "delete-removed":
		p["operation"] = string(params.Delete)
		p["kind"] = "removed"
	}
	return []preset{p}
}

// preview returns the read-only operations that run before anyone is asked to approve the deployment.
func (f form) preview() []preset {
	environment := strings.TrimSuffix(f["environment"], allStages) // for status, an empty name selects all environments
	p := f.deployment(environment)[0]
	switch params.Operation(p["operation"]) {
	case params.Rollback, params.Delete:
		p["dry"] = "true"
	case params.Status:
	default:
		return nil
	}
	return []preset{p}
}

// promotionPlan returns the operation that plans a promotion and records it.
func (f form) promotionPlan() []preset {
	from, fromRevision, _ := strings.Cut(f["from"], "@")
	return []preset{{"operation": string(params.Promote), "plan": "true", "plan-out": promotionRecord, "to-environment": f["environment"],
		"from-environment": from, "source-desired-revision": fromRevision, "specification-revision": f["revision"],
		"units": f["unit"], "stacks": f["stack"]}}
}

// over returns an input lookup that prefers the preset's values. It falls back to get for the other inputs that the preset's
// operation uses.
func (p preset) over(get func(string) string) func(string) string {
	return func(name string) string {
		if value, set := p[name]; set || !params.Named(name).InputOf(params.Operation(p["operation"])) {
			return value
		}
		return get(name)
	}
}
