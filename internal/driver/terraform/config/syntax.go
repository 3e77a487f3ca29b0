package config

import (
	"maps"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"
)

// moduleSyntax holds the expressions of a module that determine which states it reads.
type moduleSyntax struct {
	defaults, locals hcl.Attributes
	// calls are the arguments of module blocks, by name.
	calls map[string]hcl.Attributes
	// states are the arguments of the data sources that read a state, by TYPE.NAME.
	states map[string]hcl.Attributes
	// outputs are the outputs that the module reads unconditionally, by TYPE.NAME. Names may repeat.
	outputs map[string][]string
	// workspaceMaps are the collections that are indexed by terraform.workspace unconditionally.
	workspaceMaps []hcl.Expression
}

var moduleSchema = &hcl.BodySchema{Blocks: []hcl.BlockHeaderSchema{
	{Type: "locals"},
	{Type: "variable", LabelNames: []string{"name"}},
	{Type: "module", LabelNames: []string{"name"}},
	{Type: "data", LabelNames: []string{"type", "name"}},
}}

// syntaxOf parses a module on first use. It prefers OpenTofu's files where they exist.
func (e *Evaluator) syntaxOf(dir string) *moduleSyntax {
	if m := e.syntax[dir]; m != nil {
		return m
	}
	m := &moduleSyntax{defaults: hcl.Attributes{}, locals: hcl.Attributes{}, calls: map[string]hcl.Attributes{},
		states: map[string]hcl.Attributes{}, outputs: map[string][]string{}}
	e.syntax[dir] = m
	for _, f := range listFiles(e.tree, dir, true) {
		body, err := parseFile(e.tree, f.path)
		if err != nil {
			continue // Terraform reports a malformed file
		}
		m.add(body)
	}
	return m
}

func (m *moduleSyntax) add(body hcl.Body) {
	content, _, _ := body.PartialContent(moduleSchema) // Terraform reports malformed blocks
	for _, block := range content.Blocks {
		attributes, _ := block.Body.JustAttributes() // nested blocks are irrelevant here
		switch name := strings.Join(block.Labels, "."); {
		case block.Type == "locals":
			maps.Copy(m.locals, attributes)
		case block.Type == "variable" && attributes["default"] != nil:
			m.defaults[name] = attributes["default"]
		case block.Type == "module":
			m.calls[name] = argumentsOf(block.Body)
		case block.Type == "data" && isStateSource(block.Labels[0]):
			m.states[name] = argumentsOf(block.Body)
		}
	}
	if native, ok := body.(*hclsyntax.Body); ok {
		_ = hclsyntax.Walk(native, &readFinder{module: m}) // the walker returns no diagnostics
	}
}

// isStateSource reports whether a type of data source reads the outputs of another state.
func isStateSource(sourceType string) bool {
	return sourceType == remoteState || sourceType == "tfe_outputs"
}

// A readFinder collects the outputs of remote states that a module reads unconditionally, and the maps that it indexes by
// workspace. It skips conditional reads, because they may name an output that is null, and a null output cannot be observed.
type readFinder struct {
	module *moduleSyntax
	// guards counts the enclosing nodes for which isGuard is true.
	guards int
}

func (f *readFinder) Enter(node hclsyntax.Node) hcl.Diagnostics {
	if isGuard(node) {
		f.guards++
	}
	if f.guards > 0 {
		return nil
	}
	switch e := node.(type) {
	case *hclsyntax.ScopeTraversalExpr:
		if steps := stepsOf(e.Traversal); isOutputRead(steps) {
			name := steps[1] + "." + steps[2]
			f.module.outputs[name] = append(f.module.outputs[name], steps[4])
		}
	case *hclsyntax.IndexExpr:
		if isWorkspace(e.Key) {
			f.module.workspaceMaps = append(f.module.workspaceMaps, e.Collection)
		}
	}
	return nil
}

func (f *readFinder) Exit(node hclsyntax.Node) hcl.Diagnostics {
	if isGuard(node) {
		f.guards--
	}
	return nil
}

// isOutputRead reports whether a reference has the form data.TYPE.NAME.outputs.OUTPUT. In place of outputs, tfe_outputs has values
// and nonsensitive_values.
func isOutputRead(steps []string) bool {
	if len(steps) < 5 || steps[0] != "data" {
		return false
	}
	return steps[3] == "outputs" || strings.HasSuffix(steps[3], "values")
}

// isGuard reports whether the expressions inside a node may never be evaluated, or may fail without an error.
func isGuard(node hclsyntax.Node) bool {
	switch n := node.(type) {
	case *hclsyntax.ConditionalExpr:
		return true
	case *hclsyntax.FunctionCallExpr:
		return n.Name == "try" || n.Name == "can"
	case *hclsyntax.Block:
		arguments := argumentsOf(n.Body)
		return arguments["count"] != nil || arguments["for_each"] != nil || arguments[enabledKey] != nil
	}
	return false
}

// stepsOf returns the names and indexes of a traversal.
func stepsOf(t hcl.Traversal) (steps []string) {
	for _, step := range t {
		switch s := step.(type) {
		case hcl.TraverseRoot:
			steps = append(steps, s.Name)
		case hcl.TraverseAttr:
			steps = append(steps, s.Name)
		case hcl.TraverseIndex:
			key, err := convert.Convert(s.Key, cty.String)
			if err != nil || key.IsNull() || !key.IsKnown() {
				return nil
			}
			steps = append(steps, key.AsString())
		}
	}
	return steps
}
