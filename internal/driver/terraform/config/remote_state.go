package config

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/zclconf/go-cty/cty"
)

// An Evaluator finds out, without running Terraform, which remote states and which workspaces a root module uses. The adoption of
// existing modules needs that to propose Units and their dependencies. It evaluates expressions from the module's variables, its locals
// and the workspace.
//
// It runs functions and loops without limits, so use it only on the user's own repository. It is not safe for concurrent use.
type Evaluator struct {
	tree   Tree
	reader *Reader
	syntax map[string]*moduleSyntax
}

// NewEvaluator returns an Evaluator for the modules of a tree.
func NewEvaluator(tree Tree, reader *Reader) *Evaluator {
	return &Evaluator{tree: tree, reader: reader, syntax: map[string]*moduleSyntax{}}
}

// A StateRead is one instance of a terraform_remote_state or tfe_outputs data source. Its strings may be Unknown.
type StateRead struct {
	Name, Backend, Workspace string
	Settings                 map[string]string
	// Outputs are the outputs that must exist, because the module reads them unconditionally.
	Outputs []string
}

// StateReads returns the states that the root module in dir and its local modules read.
func (e *Evaluator) StateReads(dir, workspace string, variables Values) []StateRead {
	return e.stateReads(newScope(e.syntaxOf(dir), cty.StringVal(workspace), variables), []string{dir})
}

// stateReads returns the states that one module and its local modules read. stack holds the directories from the root module down
// to this one, so that a cycle of calls ends.
func (e *Evaluator) stateReads(s scope, stack []string) (reads []StateRead) {
	for _, key := range slices.Sorted(maps.Keys(s.states)) {
		for _, each := range s.repetitions(s.states[key]) {
			reads = append(reads, each.stateRead(key, s.states[key]))
		}
	}
	dir := stack[len(stack)-1]
	calls := e.reader.Module(e.tree, dir, true).Calls
	readsState := func(dir string) bool { return len(e.syntaxOf(dir).states) > 0 }
	for _, name := range slices.Sorted(maps.Keys(calls)) {
		child := path.Join(dir, calls[name])
		if slices.Contains(stack, child) {
			continue
		}
		if below := append(e.reader.LocalModules(e.tree, child, true), child); !slices.ContainsFunc(below, readsState) {
			continue // neither the child nor a module that it calls reads a state
		}
		for _, each := range s.repetitions(s.calls[name]) {
			arguments := Values{}
			for argument, attribute := range s.calls[name] {
				arguments[argument] = each.evaluate(attribute.Expr)
			}
			reads = append(reads, e.stateReads(newScope(e.syntaxOf(child), s.workspace, arguments), append(stack, child))...)
		}
	}
	return reads
}

// stateRead evaluates the arguments of one data source. key has the form TYPE.NAME.
func (s scope) stateRead(key string, block hcl.Attributes) StateRead {
	kind, name, _ := strings.Cut(key, ".")
	read := StateRead{Name: name, Workspace: stringOf(s.argument(block, "workspace")), Settings: map[string]string{}}
	if block["defaults"] == nil { // otherwise an output may be absent
		read.Outputs = s.outputs[key]
	}
	if kind == "tfe_outputs" {
		read.Backend = "remote"
		read.Settings["organization"] = cmp.Or(stringOf(s.argument(block, "organization")), Unknown)
		return read
	}
	read.Backend = stringOf(s.argument(block, "backend"))
	for name, value := range Fields(s.argument(block, "config")) {
		read.Settings[name] = stringOf(value)
		for field, nested := range Fields(value) {
			read.Settings[name+"."+field] = stringOf(nested)
		}
	}
	return read
}

// WorkspaceKeys guesses the workspaces of the module in dir from expressions such as local.sizes[terraform.workspace]. It returns the
// keys that all such maps have in common.
func (e *Evaluator) WorkspaceKeys(dir string, variables Values) (keys []string) {
	s := newScope(e.syntaxOf(dir), cty.DynamicVal, variables)
	for _, collection := range s.workspaceMaps {
		switch found := slices.Sorted(maps.Keys(Fields(s.evaluate(collection)))); {
		case keys == nil:
			keys = found
		case found != nil:
			keys = slices.DeleteFunc(keys, func(key string) bool { return !slices.Contains(found, key) })
		}
	}
	return keys
}
