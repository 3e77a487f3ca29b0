package config

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	ctyjson "github.com/zclconf/go-cty/cty/json"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

const remoteState = "terraform_remote_state"

// A PlannedState describes how a producer's apply will change the outputs in its state.
type PlannedState struct {
	// Addresses are the ways in which a data source can name the state.
	Addresses []StateAddress
	// New reports that the state has no outputs yet, and so may not exist.
	New     bool
	Changes []OutputChange
}

// A StateAddress matches the arguments of a terraform_remote_state data source.
type StateAddress struct {
	Backend, Workspace string
	// Settings holds the accepted values of each setting, without surrounding slashes. The value "" accepts a setting that is not set.
	Settings map[string][]string
}

// An OutputChange is the planned change of one output of a state.
type OutputChange struct {
	Name string
	// After has placeholders for its unknown parts. It is null if the output is removed.
	Before, After *document.Node
	// Type is the JSON type of After, or nil.
	Type      []byte
	Sensitive bool
}

// substituteStates makes the terraform_remote_state data sources return the planned outputs. It returns an override file that
// redirects the data sources of states that may not exist yet. The generated expressions compare the addresses of the states during
// the plan, so it does not matter how the module computes them.
func (r *rewriter) substituteStates(in PlannedInputs) (overrides []byte) {
	if len(in.States) == 0 {
		return nil
	}
	sources := map[string]hclsyntax.Attributes{}
	for _, block := range r.blocks {
		if block.Type == "data" && len(block.Labels) == 2 && block.Labels[0] == remoteState {
			if sources[block.Labels[1]] == nil {
				sources[block.Labels[1]] = hclsyntax.Attributes{}
			}
			maps.Copy(sources[block.Labels[1]], block.Body.Attributes)
		}
	}
	names := slices.Sorted(maps.Keys(sources))
	for _, name := range names {
		address := "data." + remoteState + "." + name
		// format binds d to each instance of the data source.
		format := "[for d in [%s] : %s][0]"
		if sources[name]["count"] != nil {
			format = "[for d in %s : %s]"
		} else if sources[name]["for_each"] != nil {
			format = "{for key, d in %s : key => %s}"
		}
		unknown := fmt.Sprintf(format, address, r.gen.overlay(in.States, true))
		last := fmt.Sprintf(format, address, r.gen.overlay(in.States, false))
		r.substitute(address, unknown, last)
	}
	if slices.ContainsFunc(in.States, func(s PlannedState) bool { return s.New }) {
		for _, name := range names {
			overrides = fmt.Appendf(overrides, "data %q %q {\n%s}\n", remoteState, name, r.redirect(sources[name], in))
		}
	}
	return overrides
}

// redirect returns the arguments that make a data source read the empty state file if it addresses a state that is New. Any other
// address stays as it is.
func (r *rewriter) redirect(block hclsyntax.Attributes, in PlannedInputs) (arguments string) {
	names := []string{"backend", "config", "workspace"}
	choices := []string{"d"} // by stateNumber; d stands for the original arguments
	var original []string
	for _, name := range names {
		text := "null"
		if block[name] != nil {
			text = r.source(block[name].Expr, true)
		}
		original = append(original, name+" = (\n"+text+"\n)")
	}
	for i, s := range in.States {
		choice := "d"
		if s.New {
			choice = fmt.Sprintf(`{backend = "local", workspace = null, config = {path = %s, workspace_dir = %q}}`, r.gen.text(in.EmptyState), redirectTag(i))
		}
		choices = append(choices, choice)
	}
	for _, name := range names {
		arguments += fmt.Sprintf("%s = [for d in [%s] : %s[%s]][0].%[1]s\n", name, objectOf(original), tupleOf(choices), r.gen.stateNumber(in.States))
	}
	return arguments
}

// redirectTag returns the workspace_dir that marks a data source as redirected from state i. The default workspace ignores that
// setting.
func redirectTag(i int) string { return fmt.Sprint("gitopsctr-state-", i) }

// stateNumber returns an expression for the position in states, counted from 1, of the state that a data source reads. The
// expression refers to the data source as d, and is 0 if it reads none of the states.
func (g *generator) stateNumber(states []PlannedState) string {
	table := document.NewList()
	for i, s := range states {
		redirected := StateAddress{"local", "default", map[string][]string{"workspace_dir": {redirectTag(i)}}}
		for _, a := range append([]StateAddress{redirected}, s.Addresses...) {
			settings := document.NewMap()
			for _, name := range slices.Sorted(maps.Keys(a.Settings)) {
				digests := document.NewList() // an address may contain credentials, and saved plans include the configuration
				for _, value := range a.Settings[name] {
					digests.Append(document.NewString(document.SHA256Hex([]byte(value))))
				}
				settings.Add(document.NewField(name, digests))
			}
			table.Append(document.NewMap(document.NewField("number", document.NewInt(int64(i+1))), document.NewField("settings", settings),
				document.NewField("backend", document.NewString(a.Backend)), document.NewField("workspace", document.NewString(a.Workspace))))
		}
	}
	const matches = `a.backend == d.backend && a.workspace == coalesce(d.workspace, "default") && alltrue([for name, values in a.settings : ` +
		`contains(values, sha256(try(trim(d.config[name], "/"), trim(d.config.workspaces[trimprefix(name, "workspaces.")], "/"), "")))])`
	return fmt.Sprintf("nonsensitive(sensitive(max([for a in %s : %s ? a.number : 0]...)))", g.literal(table), matches)
}

// overlay returns an expression for a data source, named d, whose outputs are replaced with the planned outputs of its state.
func (g *generator) overlay(states []PlannedState, showUnknown bool) string {
	choices := []string{"d.outputs"}
	for _, s := range states {
		var changed, fields []string
		for _, c := range s.Changes {
			changed = append(changed, c.Name)
			if !c.After.IsNull() {
				fields = append(fields, g.field(c.Name, outputPatch{g, c.Sensitive, showUnknown}.output(c)))
			}
		}
		choices = append(choices, fmt.Sprintf("merge(d.defaults, {for name, value in d.outputs : name => value if !contains(%s, name)}, %s)",
			g.literal(document.NewStrings(changed)), objectOf(fields)))
	}
	return fmt.Sprintf("merge(d, {outputs = %s[%s]})", tupleOf(choices), g.stateNumber(states))
}

// An outputPatch writes the expression for a changed output. Unchanged parts are read from the stored state, which preserves their
// types. Changed parts of a sensitive output are unknown, so no secret is passed on.
type outputPatch struct {
	g                      *generator
	sensitive, showUnknown bool
}

// output returns the expression for the planned value of an output.
func (p outputPatch) output(c OutputChange) string {
	if value, ok := c.knownValue(); ok {
		return p.g.value(value)
	}
	return p.part(c.Before, c.After, "d.outputs["+p.g.text(c.Name)+"]")
}

// knownValue returns After with its exact type. It returns false if the value is sensitive or partly unknown, or if it has no type
// that fits.
func (c OutputChange) knownValue() (cty.Value, bool) {
	t, err := ctyjson.UnmarshalType(c.Type)
	if err != nil || c.Sensitive || len(expression.Placeholders(c.After)) > 0 {
		return cty.NilVal, false
	}
	value, err := ctyjson.Unmarshal(document.CanonicalJSON(c.After), t)
	if err != nil {
		return cty.NilVal, false
	}
	return value, true
}

// part returns the expression for a part of an output that changes from before to after. stored is the expression that reads that
// part from the current state.
func (p outputPatch) part(before, after *document.Node, stored string) string {
	sameKeys := after.Kind == document.Map && slices.EqualFunc(before.Fields(), after.Fields(), func(a, b document.Field) bool { return a.Key == b.Key })
	unknown := after.Str() == expression.Placeholder || (p.sensitive && !sameKeys)
	unchanged := before != nil && document.Equal(before, after)
	usesLastValue := unknown && !p.showUnknown && !before.IsNull()
	keep := unchanged || usesLastValue
	var parts []string
	switch {
	case keep && p.sensitive:
		return "try(" + stored + ", null)" // it is evaluated for other states too
	case keep:
		return "try(" + stored + ", " + p.g.literal(before) + ")" // the elements of a set have no index
	case unknown && p.sensitive:
		return "sensitive(" + unknownValue + ")"
	case after.Kind == document.Map:
		for _, f := range after.Fields() {
			parts = append(parts, p.g.field(f.Key, p.part(before.Get(f.Key), f.Value, stored+"["+p.g.text(f.Key)+"]")))
		}
		return objectOf(parts)
	case after.Kind == document.List:
		old := slices.Concat(before.Items(), make([]*document.Node, len(after.Items())))
		for i, item := range after.Items() {
			parts = append(parts, p.part(old[i], item, fmt.Sprintf("%s[%d]", stored, i)))
		}
		return tupleOf(parts)
	}
	return p.g.value(valueOf(after))
}
