package stack

import (
	"fmt"
	"math"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// CheckValues checks the parameter values of a Stack against what the template declares (chapter E, section 6): exactly the
// declared names, exactly the declared types, finite numbers. All faults come joined, with their places in the Stack's file.
func (t *Template) CheckValues(file string, values *document.Node) error {
	faults := faultList{file: file}
	types := map[string]string{}
	for _, p := range t.Parameters.Items() {
		name, kind := p.Get("name").Str(), p.Get("type").Str()
		types[name] = kind
		if !values.Has(name) {
			faults.add(values, "/spec/parameters", fmt.Sprintf("has no value for the parameter %q of StackTemplate %s", name,
				t.Name), fmt.Sprintf("add a value of type %s", kind))
		}
	}
	for _, f := range values.Fields() {
		pointer := "/spec/parameters/" + document.PointerToken(f.Key)
		kind, declared := types[f.Key]
		switch {
		case !declared:
			faults.add(f.Value, pointer, fmt.Sprintf("StackTemplate %s has no parameter %q", t.Name, f.Key), "correct the name, or remove it")
		case !hasType(f.Value, kind):
			faults.add(f.Value, pointer, fmt.Sprintf("is %s, but StackTemplate %s declares the type %s", f.Value.Kind, t.Name,
				kind), "write a value of that type; nothing is converted")
		case !finite(f.Value):
			faults.add(f.Value, pointer, "holds a number that is not finite", "write a finite number")
		}
	}
	return faults.err()
}

func hasType(n *document.Node, kind string) bool {
	switch kind {
	case "string":
		return n.Kind == document.String
	case "integer":
		return n.Kind == document.Int
	case "number":
		return n.Kind == document.Int || n.Kind == document.Float
	case "boolean":
		return n.Kind == document.Bool
	case "object":
		return n.Kind == document.Map
	case "array":
		return n.Kind == document.List
	}
	return false
}

func finite(n *document.Node) bool {
	switch n.Kind {
	case document.Float:
		return !math.IsNaN(n.Float()) && !math.IsInf(n.Float(), 0)
	case document.List:
		for _, item := range n.Items() {
			if !finite(item) {
				return false
			}
		}
	case document.Map:
		for _, f := range n.Fields() {
			if !finite(f.Value) {
				return false
			}
		}
	}
	return true
}

// parameterName is the parameter that a node stands for, "" for any other node.
func parameterName(n *document.Node) string {
	if n == nil || n.Kind != document.Map || len(n.Fields()) != 1 {
		return ""
	}
	return n.Get(string(expression.FromParameter)).Get("name").Str()
}

// CheckUses finds parameters that Units of the template use and that it does not declare, at any depth and in fallbacks too: a Stack
// of it would be refused.
func (t *Template) CheckUses() error {
	faults := faultList{file: t.File}
	for _, f := range t.UnitTemplates.Fields() {
		e := Expansion{Template: t, Parameters: document.NewMap()}
		replaceParameters(f.Value.Get("spec"), e.Parameters, func(n *document.Node, name string) { e.undeclared(&faults, f.Key, n, name) })
	}
	return faults.err()
}

// shareParameters substitutes values without copying them, so that an expansion can be measured before it is built.
func shareParameters(n, values *document.Node) *document.Node {
	if name := parameterName(n); name != "" {
		return values.Get(name)
	}
	return n.Mapped(func(child *document.Node) *document.Node { return shareParameters(child, values) })
}

// replaceParameters puts the values in the places of the fromParameter expressions, at any depth and in fallbacks too. What a
// value holds is not looked into. The copy has the expression's position: a fault of what came of it lies in the template.
func replaceParameters(n *document.Node, values *document.Node, missing func(at *document.Node, name string)) *document.Node {
	if n == nil {
		return nil
	}
	if name := parameterName(n); name != "" {
		if value := values.Get(name); value != nil {
			return value.PlacedAt(n.Line, n.Column)
		}
		missing(n, name)
		return n
	}
	return n.Mapped(func(child *document.Node) *document.Node { return replaceParameters(child, values, missing) })
}
