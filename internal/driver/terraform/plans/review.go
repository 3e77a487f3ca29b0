package plans

import (
	"slices"
	"strings"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// resourcesOf converts one entry of resource_changes to the form in which a reviewed plan is compared with the plan of the later apply.
// One entry can give several results, such as a move and an update. r and entry are decoded from the same JSON object, but only entry
// has exact numbers.
func resourcesOf(r *tfjson.ResourceChange, entry *document.Node) []changeset.Resource {
	change := entry.Get("change")
	address := r.Address
	if r.DeposedKey != "" {
		address += " (deposed " + r.DeposedKey + ")"
	}
	var resources []changeset.Resource
	add := func(action changeset.Action, name string, value changeset.Value) {
		resources = append(resources, changeset.Resource{Address: address, Action: action, After: changeset.Value{}.With(name, value)})
	}
	if r.PreviousAddress != "" && r.PreviousAddress != r.Address {
		add(changeset.Move, "(moved from)", changeset.String(r.PreviousAddress))
	}
	if r.Change.Importing != nil {
		add(changeset.Import, "(import)", changeset.ValueOf(change.Get("importing")))
	}
	actions := r.Change.Actions
	if actions.NoOp() || actions.Read() || r.Mode == "ephemeral" {
		return resources
	}
	m := marks{wasSensitive: change.Get("before_sensitive"), sensitive: change.Get("after_sensitive")}
	object := changeset.Resource{Address: address, Action: changeset.Action(actionOf(r.Change)), Before: m.value(change.Get("before"))}
	m.unknown = change.Get("after_unknown")
	object.After = m.value(change.Get("after"))
	if r.DeposedKey != "" || entry.Get("action_reason").Str() == "replace_because_tainted" {
		object.LeftoverOf = r.Address
	}
	switch {
	case actions.CreateBeforeDestroy():
		object.Order = changeset.CreateFirst
	case actions.DestroyBeforeCreate():
		object.Order = changeset.DestroyFirst
	case object.Action == changeset.Replace && slices.Contains(actions, tfjson.ActionForget):
		// The old object is forgotten, not destroyed. Record that as two changes, because a reviewed "replace" would allow a deletion.
		resources = append(resources, changeset.Resource{Address: address, Action: changeset.Forget, LeftoverOf: object.LeftoverOf})
		object.Action = changeset.Create
		object.Before = changeset.Value{}
	case object.Action == "":
		// A newer tool has planned an action that is unknown here. Keep its own name, so that it matches only the same action.
		var names []string
		for _, action := range actions {
			names = append(names, string(action))
		}
		object.Action = changeset.Action(strings.Join(names, "+"))
	}
	return append(resources, typed(object, r.Type, change.Get("before")))
}

// invocationOf normalizes one entry of action_invocations.
func invocationOf(entry *document.Node) changeset.Resource {
	m := marks{unknown: entry.Get("config_unknown"), sensitive: entry.Get("config_sensitive")}
	return changeset.Resource{Address: entry.Get("address").Str(), Action: changeset.Run, After: changeset.Object(map[string]changeset.Value{
		"config": m.value(entry.Get("config_values")),
		// A list is compared as a whole, so the event of one invocation cannot be combined with the resource of another.
		"trigger": changeset.List(changeset.ValueOf(entry.Get("lifecycle_action_trigger")), changeset.ValueOf(entry.Get("invoke_action_trigger"))),
	})}
}

// OutputChange converts one entry of output_changes to the form that reviews compare. A remote run has no such entry.
// Only observed outputs include their value. Others, such as the caller's identity, may differ in every plan, and are compared in
// the plans of the Units that use them.
func (p *Plan) OutputChange(name string, observed bool) changeset.Resource {
	change := p.outputChanges[name]
	r := changeset.Resource{Address: changeset.OutputPrefix + name, Action: changeset.Update}
	if document.Equal(change.Get("actions"), document.NewStrings([]string{"delete"})) {
		r.After = r.After.With("(action)", changeset.String("remove"))
		return r
	}
	value := changeset.Unknown()
	if observed {
		m := marks{wasSensitive: change.Get("before_sensitive"), sensitive: change.Get("after_sensitive")}
		r.Before = r.Before.With("value", m.value(change.Get("before")))
		m.unknown = change.Get("after_unknown")
		value = m.value(change.Get("after"))
	}
	r.After = changeset.Object(map[string]changeset.Value{"(action)": changeset.String("set"), "value": value})
	return r
}

// marks hold the fields after_unknown, after_sensitive and before_sensitive of the JSON plan for one value. Each is a mask: either true
// for the whole value, or a structure like that of the value with true at the marked parts, as in {"password": true}.
type marks struct{ unknown, sensitive, wasSensitive *document.Node }

// value converts n and marks its unknown and sensitive parts. Empty values become null, because providers switch between
// empty and null from one plan to the next.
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
	all := slices.Concat(n.Fields(), m.unknown.Fields()) // unknown fields appear only in the mask
	if len(all) == 0 {
		return changeset.Value{}
	}
	values, unknown, sensitive, wasSensitive := byKey(n), byKey(m.unknown), byKey(m.sensitive), byKey(m.wasSensitive)
	fields := map[string]changeset.Value{}
	for _, f := range all {
		if _, done := fields[f.Key]; !done {
			fields[f.Key] = marks{unknown[f.Key], sensitive[f.Key], wasSensitive[f.Key]}.value(values[f.Key])
		}
	}
	return changeset.Object(fields)
}

// byKey indexes the fields of a map. Node.Get searches them, which is too slow for each key of a large one.
func byKey(n *document.Node) map[string]*document.Node {
	index := make(map[string]*document.Node, len(n.Fields()))
	for _, f := range n.Fields() {
		index[f.Key] = f.Value
	}
	return index
}

func (m marks) list(n *document.Node) changeset.Value {
	if len(n.Items()) == 0 {
		return changeset.Value{}
	}
	items := make([]changeset.Value, len(n.Items()))
	for i, item := range n.Items() {
		items[i] = marks{itemAt(m.unknown, i), itemAt(m.sensitive, i), itemAt(m.wasSensitive, i)}.value(item)
	}
	return changeset.List(items...)
}

// itemAt returns an item of a mask, or nil if the mask is shorter or no list.
func itemAt(mask *document.Node, i int) *document.Node {
	if i >= len(mask.Items()) {
		return nil
	}
	return mask.Items()[i]
}
