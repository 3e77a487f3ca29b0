package config

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/hcl/v2"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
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

// substituteStates makes the module's terraform_remote_state data sources return planned outputs in place of the stored ones.
//
// It cannot know which state a data source reads, because the module may compute the address. It therefore generates HCL that finds
// this out during the plan. In that HCL, d stands for the data source, and three generated parts work together:
//
//   - stateNumber compares the address of d with those of the planned states.
//   - overlay replaces the outputs of d with the planned outputs of the state that matched.
//   - redirect points d to an empty state file if its state may not exist yet, because reading a missing state fails.
//
// The result is an override file with the redirections, or nil if none is needed.
func (r *rewriter) substituteStates(in PlannedInputs) (overrides []byte) {
	if len(in.States) == 0 {
		return nil
	}
	sources := map[string]hcl.Attributes{}
	for _, block := range r.blocks {
		if block.Type == "data" && len(block.Labels) == 2 && block.Labels[0] == remoteState {
			if sources[block.Labels[1]] == nil {
				sources[block.Labels[1]] = hcl.Attributes{}
			}
			maps.Copy(sources[block.Labels[1]], argumentsOf(block.Body))
		}
	}
	names := slices.Sorted(maps.Keys(sources))
	for _, name := range names {
		address := "data." + remoteState + "." + name
		// HCL has no way to name a value inside an expression, except with a for loop. format is a loop that evaluates an
		// expression with d set to each instance of the data source.
		format := "[for d in [%s] : %s][0]"
		switch {
		case sources[name]["count"] != nil:
			format = "[for d in %s : %s]"
		case sources[name]["for_each"] != nil:
			format = "{for key, d in %s : key => %s}"
		case sources[name][enabledKey] != nil:
			// A disabled data source is null. Comparing d with null would make all outputs sensitive if one setting is.
			format = "one([for d in [%s] : %s if can(d.backend)])"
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
func (r *rewriter) redirect(block hcl.Attributes, in PlannedInputs) (arguments string) {
	names := []string{"backend", "config", "workspace"}
	// The result of stateNumber is an index into choices. The choice d keeps the original arguments.
	choices := []string{"d"}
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

// redirectTag returns the workspace_dir of a data source that was redirected from state i to the empty state file. The setting has no
// effect in the default workspace. It is only a mark, by which stateNumber still recognizes the original state.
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
