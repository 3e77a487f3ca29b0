package resource

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A Policy holds the deployment rules of an Environment. A decoded Policy has the defaults of the fields that its document omits. Four stay
// empty: GateCovers and EqualInputs, so that an option can decide them, and ReviewedPlan and Promote, whose defaults no value names.
type Policy struct {
	ReviewedPlan, PlanCheck, Destroy, ChangesBy, Promote, GateCovers, EqualInputs, Adoption string
	// ServiceUnits are the declared services.
	ServiceUnits ServiceUnits
	// Disposable lists the Kubernetes kinds and Terraform resource types that neither Destroy nor ReviewDeletions guards.
	Disposable []string
	Execution
}

// DefaultPolicy returns the policy of an Environment that has none.
func DefaultPolicy() Policy { return policyOf(nil) }

// RefusesUntested reports whether only a hotfix may bring files that the source of a promotion deploys, and has not run.
func (p Policy) RefusesUntested() bool { return p.Promote == "" }

// ReviewsAdoption reports whether a first deployment is compared with the application that it finds, also without spec.existing.
func (p Policy) ReviewsAdoption() bool { return p.Adoption == AdoptionReview }

// Values of a Policy's fields.
const (
	ReviewWarn         = "warn"
	ReviewDeletions    = "deletions"
	ReviewRequire      = "require"
	DestroyData        = "data"
	DestroyApprove     = "approve"
	ChangesByPromotion = "promotion"
	PromoteHead        = "head"
	PromoteProven      = "proven"
	AdoptionReview     = "review"
)

// A policyRule describes a field of the Policy whose values can be ordered by strictness.
type policyRule struct {
	name string
	// of returns the rule's field in a Policy.
	of func(*Policy) *string
	// values are sorted from the loosest to the strictest. fallback is the one that applies if a document omits the field. It is "" for
	// a default that no document can name.
	values   []string
	fallback string
	doc      string
	// field makes its schema.
	field func(name string, s *shape.Shape, doc string) shape.Field
}

var destroyValues = []string{"allow", DestroyData, DestroyApprove}

var policyRules = []policyRule{
	{"reviewedPlan", func(p *Policy) *string { return &p.ReviewedPlan }, []string{"off", ReviewWarn, "", ReviewDeletions, ReviewRequire}, "",
		"require blocks a Unit whose plan does more than was reviewed; warn reports the difference. " +
			"deletions blocks a merge that destroys or replaces more, and reports other differences. " +
			"Default: block a Unit that destroys or replaces more than its posted plan, and report nothing else.", shape.Omitted},
	{"destroy", func(p *Policy) *string { return &p.Destroy }, destroyValues, DestroyData,
		"Blocks a Unit until an operator approves it, if it would destroy or replace something that holds data (data), or any resource (approve).", shape.Omitted},
	{"changesBy", func(p *Policy) *string { return &p.ChangesBy }, []string{"commit", ChangesByPromotion}, "commit",
		"promotion: only promote releases new documents and source files, and converge deploys the last promotion.", shape.Omitted},
	{"promote", func(p *Policy) *string { return &p.Promote }, []string{PromoteHead, "", PromoteProven}, "",
		"A promotion brings the files of its commit (head), or those that the source environment runs (proven, which implies changesBy: promotion). " +
			"Default: as head, but only a hotfix may bring files that the source environment deploys and has not run.", shape.Omitted},
	{"gateCovers", func(p *Policy) *string { return &p.GateCovers }, []string{"chain", "step"}, "step",
		"A merge behind the change gate approves one proposal (step), or also the resulting updates of consumers (chain).", shape.Omitted},
	{"equalInputs", func(p *Policy) *string { return &p.EqualInputs }, []string{"carry", "plan", "run"}, "run",
		"If only a producer's Receipt or another environment's var or values file has changed for a Unit: run it, run it only if its plan has changes, or carry its last result.", shape.Omitted},
	{"adoption", func(p *Policy) *string { return &p.Adoption }, []string{"allow", AdoptionReview}, AdoptionReview,
		"review blocks the first deployment of a chart or of manifests if it would change objects that another tool wrote, until that is reviewed or approved. " +
			"If a Terraform Unit has existing, its first deployment also needs an approval to delete a resource.",
		shape.Added},
}

func (r policyRule) value(p Policy) string   { return cmp.Or(*r.of(&p), r.fallback) }
func (r policyRule) strictness(p Policy) int { return slices.Index(r.values, r.value(p)) }

// takesOption reports whether an option decides the field where no document sets it.
func (r policyRule) takesOption() bool { return r.name == "gateCovers" || r.name == "equalInputs" }

// describe returns the value of the field for a message.
func (r policyRule) describe(p Policy) string { return cmp.Or(r.value(p), "the default") }

// Tighten returns p with each value of other that is at least as strict, and with the Disposable types that both list.
// PlanCheck, ServiceUnits and the Execution have no order, so p keeps its own.
func (p Policy) Tighten(other Policy) Policy {
	p.Disposable, _ = other.splitByDisposable(p.Disposable)
	for _, r := range policyRules {
		r.tighten(&p, other)
	}
	return p
}

// tighten gives p the value of other, if that is at least as strict and not left to an option.
func (r policyRule) tighten(p *Policy, other Policy) {
	isOpen := r.takesOption() && *r.of(&other) == ""
	if !isOpen && r.strictness(other) >= r.strictness(*p) {
		*r.of(p) = *r.of(&other)
	}
}

// TightenDestroy returns p with a value of destroy, unless that is empty or looser.
func (p Policy) TightenDestroy(destroy string) Policy {
	if slices.Index(destroyValues, destroy) > slices.Index(destroyValues, p.Destroy) {
		p.Destroy = destroy
	}
	return p
}

// splitByDisposable separates the types that p lists as disposable from the others.
func (p Policy) splitByDisposable(types []string) (listed, others []string) {
	for _, name := range types {
		if slices.Contains(p.Disposable, name) {
			listed = append(listed, name)
		} else {
			others = append(others, name)
		}
	}
	return listed, others
}

// WithOptions returns the policy for a run with the given GateCovers and EqualInputs of flags or Action inputs. An option can only tighten
// a field that p sets. It decides a field that p leaves unset, even if it is looser than the default.
func (p Policy) WithOptions(options Policy) Policy {
	for _, r := range policyRules {
		if r.takesOption() {
			*r.of(&p) = cmp.Or(*r.of(&p), *r.of(&options))
			r.tighten(&p, options)
		}
	}
	return p
}

// LoosenedBy describes each field in which next may allow more than p.
func (p Policy) LoosenedBy(next Policy) (changes []string) {
	for _, r := range policyRules {
		if r.strictness(next) < r.strictness(p) {
			changes = append(changes, fmt.Sprintf("%s changes from %s to %s", r.name, r.describe(p), r.describe(next)))
		}
	}
	if _, added := p.splitByDisposable(next.Disposable); len(added) > 0 {
		changes = append(changes, "disposable gains "+wording.All(added))
	}
	switch {
	case p.PlanCheck == "" || p.PlanCheck == next.PlanCheck:
		return changes
	case next.PlanCheck == "":
		return append(changes, "planCheck is removed")
	}
	return append(changes, "planCheck is replaced")
}

// policyOf decodes spec.policy, which may be nil, and fills in the defaults.
func policyOf(n *document.Node) Policy {
	p := Policy{PlanCheck: n.Get("planCheck").Str(), ServiceUnits: serviceUnitsOf(n.Get("serviceUnits"))}
	p.Execution = executionOf(n)
	if types := n.Get("disposable").Strs(); len(types) > 0 {
		p.Disposable = types
	}
	for _, r := range policyRules {
		*r.of(&p) = n.Get(r.name).Str()
	}
	if p.Promote == PromoteProven {
		p.ChangesBy = cmp.Or(p.ChangesBy, ChangesByPromotion)
	}
	for _, r := range policyRules {
		if !r.takesOption() {
			*r.of(&p) = r.value(p)
		}
	}
	return p
}

// DestroyOfInvalid returns policy.destroy of an Environment that DecodeEnvironment may refuse. An unknown value counts
// as the strictest. It fails only for a syntax error.
func DestroyOfInvalid(file string, data []byte) (string, error) {
	n, err := document.DecodeLenient(file, data)
	switch value := n.Path("spec", "policy", "destroy"); {
	case value == nil:
		return DestroyData, err
	case slices.Contains(destroyValues, value.Str()):
		return value.Str(), nil
	}
	return DestroyApprove, nil
}

// acceptUnquotedOff changes "reviewedPlan: false" in an Environment to the string "off", in place. YAML 1.1 reads an unquoted off as
// false.
func acceptUnquotedOff(environment *document.Node) {
	fields := environment.Path("spec", "policy").Fields()
	for i, f := range fields {
		if f.Key == "reviewedPlan" && document.Equal(f.Value, document.NewBool(false)) {
			fields[i].Value = document.NewString("off")
		}
	}
}

var disposableType = shape.Pattern(`^[A-Za-z][A-Za-z0-9_-]*$`,
	"a Kubernetes kind such as Job, or a Terraform resource type such as aws_ecs_task_definition")

func policyField() shape.Field {
	const doc = "Rules for every deployment to this environment. Flags and Action inputs can only tighten them."
	var fields []shape.Field
	for _, r := range policyRules {
		values, text := slices.DeleteFunc(slices.Clone(r.values), func(value string) bool { return value == "" }), r.doc
		if r.fallback != "" {
			text += " Default: " + r.fallback + "."
		}
		fields = append(fields, r.field(r.name, shape.OneOf(values...), text))
	}
	fields = append(fields,
		shape.Omitted("services", shape.OneOf("together", "independent", "named"), "Has no effect. Services always behave as under named."),
		shape.Added("promoteService", shape.OneOf("connected", "named"), "Has no effect."),
		shape.Added("serviceUnits", ServiceUnitsShape, "The direct Units of each declared service."),
		shape.Added("disposable", shape.List(shape.Text(disposableType)),
			"Kubernetes kinds and Terraform resource types whose deletion or replacement needs no approval under destroy or reviewedPlan: deletions."),
		shape.Omitted("planCheck", shape.Text(NonEmptyRule), "Shell command that must accept each Unit's plan JSON."))
	fields = append(fields, executionFields()...)
	return shape.Added("policy", shape.Object(doc, fields...), doc)
}
