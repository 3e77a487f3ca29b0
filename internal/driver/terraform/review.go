package terraform

import (
	"context"
	"io"
	"slices"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// review passes a plan to the Unit's reviewer.
func (pl *planner) review(ctx context.Context, p *plan) error {
	if pl.unit.Reviewer == nil {
		return nil
	}
	proposal := driver.Proposal{Resources: p.resources, Changes: p.changes, Text: p.actions(),
		JSON: func(ctx context.Context, w io.Writer) error { return pl.writePlanJSON(ctx, p, w) }}
	for _, name := range p.changes.OutputNames { // their values are compared where a consumer uses them
		proposal.Resources = append(proposal.Resources, changeset.Resource{Address: "output." + name, Action: changeset.Update})
	}
	if p.origin == fromText && !p.settled {
		proposal.Incomparable = "the remote run has no saved plan"
		for _, r := range p.changes.Resources {
			proposal.Resources = append(proposal.Resources, changeset.Resource{Address: r.Address, Action: changeset.Action(r.Action)})
		}
	}
	return pl.unit.Reviewer.Review(ctx, proposal)
}

func (pl *planner) writePlanJSON(ctx context.Context, p *plan, w io.Writer) error {
	switch {
	case p.origin == fromText && p.settled:
		return driver.PlanJSON()(ctx, w)
	case !p.saved:
		return &driver.Error{Op: pl.cli.tool.Name + " show", Detail: "the remote run has no plan JSON",
			Fix: "use local execution for the workspace, or HCP Terraform's own policy checks"}
	}
	_, err := pl.readPlan(ctx, w) // also learns the secrets that a check might print
	return err
}

// resourcesOf normalizes one entry of resource_changes. change is its "change" field with exact numbers.
func resourcesOf(r *tfjson.ResourceChange, change *document.Node) []changeset.Resource {
	address := r.Address
	if r.DeposedKey != "" {
		address += " (deposed " + r.DeposedKey + ")"
	}
	var resources []changeset.Resource
	add := func(action changeset.Action, before, after changeset.Value) {
		resources = append(resources, changeset.Resource{Address: address, Action: action, Before: before, After: after})
	}
	var none changeset.Value
	if r.PreviousAddress != "" && r.PreviousAddress != r.Address {
		add(changeset.Move, none, changeset.Object(map[string]changeset.Value{"(moved from)": changeset.String(r.PreviousAddress)}))
	}
	if r.Change.Importing != nil {
		add(changeset.Import, none, changeset.Object(map[string]changeset.Value{"(import)": changeset.ValueOf(change.Get("importing"))}))
	}
	action := changeset.Action(actionOf(r.Change))
	if action == "" {
		return resources
	}
	m := marks{wasSensitive: change.Get("before_sensitive"), sensitive: change.Get("after_sensitive")}
	before := m.value(change.Get("before"))
	m.unknown = change.Get("after_unknown")
	if action == changeset.Replace && slices.Contains(r.Change.Actions, tfjson.ActionForget) { // must not allow a deletion
		add(changeset.Forget, before, none)
		action, before = changeset.Create, none
	}
	add(action, before, m.value(change.Get("after")))
	return resources
}

// marks are the masks of the plan JSON for one value. Each is true, or has the shape of the value.
type marks struct{ unknown, sensitive, wasSensitive *document.Node }

func (m marks) below(part func(*document.Node) *document.Node) marks {
	return marks{part(m.unknown), part(m.sensitive), part(m.wasSensitive)}
}

// value applies the marks. Empty values become null, because providers switch between the two from one plan to the next.
func (m marks) value(n *document.Node) changeset.Value {
	set := func(mask *document.Node) bool { return mask != nil && mask.Bool }
	switch {
	case set(m.unknown):
		return changeset.Unknown()
	case n.IsNull(), n.Kind == document.String && n.Text == "":
		return changeset.Value{}
	case set(m.sensitive) || set(m.wasSensitive):
		return marks{unknown: m.unknown}.value(n).Sensitive()
	case n.Kind == document.Map:
		return m.object(n)
	case n.Kind == document.List:
		return m.list(n)
	}
	return changeset.ValueOf(n)
}

func (m marks) object(n *document.Node) changeset.Value {
	all := n.Fields()
	if m.unknown != nil { // unknown fields appear only in the mask
		all = slices.Concat(all, m.unknown.Fields())
	}
	if len(all) == 0 {
		return changeset.Value{}
	}
	fields := map[string]changeset.Value{}
	for _, f := range all {
		if _, done := fields[f.Key]; !done {
			fields[f.Key] = m.below(func(mask *document.Node) *document.Node { return mask.Get(f.Key) }).value(n.Get(f.Key))
		}
	}
	return changeset.Object(fields)
}

func (m marks) list(n *document.Node) changeset.Value {
	if len(n.Items()) == 0 {
		return changeset.Value{}
	}
	items := make([]changeset.Value, len(n.Items()))
	for i, item := range n.Items() {
		items[i] = m.below(func(mask *document.Node) *document.Node {
			if mask == nil || i >= len(mask.Items()) {
				return nil
			}
			return mask.Items()[i]
		}).value(item)
	}
	return changeset.List(items...)
}
