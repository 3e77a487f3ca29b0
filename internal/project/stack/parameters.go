package stack

import (
	"fmt"
	"math"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// CheckValues checks a Stack's parameters against the template's declarations (docs/spec/e-stacks.md, section 6), and returns
// all errors.
func (t *Template) CheckValues(file string, values *document.Node) error {
	errs := errorList{file: file}
	types := map[string]string{}
	for _, p := range t.Parameters.Items() {
		name, kind := p.Get("name").Str(), p.Get("type").Str()
		types[name] = kind
		if !values.Has(name) {
			errs.add(values, "/spec/parameters", fmt.Sprintf("has no value for the parameter %q of StackTemplate %s", name,
				t.Name), fmt.Sprintf("add a value of type %s", kind))
		}
	}
	for _, f := range values.Fields() {
		pointer := "/spec/parameters/" + document.PointerToken(f.Key)
		kind, declared := types[f.Key]
		switch {
		case !declared:
			errs.add(f.Value, pointer, fmt.Sprintf("StackTemplate %s has no parameter %q", t.Name, f.Key), "correct the name, or remove it")
		case !hasType(f.Value, kind):
			errs.add(f.Value, pointer, fmt.Sprintf("is %s, but StackTemplate %s declares the type %s", f.Value.Kind, t.Name,
				kind), "write a value of that type; nothing is converted")
		case !finite(f.Value):
			errs.add(f.Value, pointer, "holds a number that is not finite", "write a finite number")
		}
	}
	return errs.err()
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

// parameterName returns the name in a fromParameter expression, or "" for other nodes.
func parameterName(n *document.Node) string {
	if n == nil || n.Kind != document.Map || len(n.Fields()) != 1 {
		return ""
	}
	return n.Get(string(expression.FromParameter)).Get("name").Str()
}

// CheckUses reports uses of undeclared parameters, including those in fallbacks.
func (t *Template) CheckUses() error {
	errs := errorList{file: t.File}
	for _, f := range t.UnitTemplates.Fields() {
		e := Expansion{Template: t, Parameters: document.NewMap()}
		replaceParameters(f.Value.Get("spec"), e.Parameters, func(n *document.Node, name string) { e.undeclared(&errs, f.Key, n, name) })
	}
	return errs.err()
}

// shareParameters substitutes values without copying them, so that an expansion can be measured before it is built.
func shareParameters(n, values *document.Node) *document.Node {
	if name := parameterName(n); name != "" {
		return values.Get(name)
	}
	return n.Mapped(func(child *document.Node) *document.Node { return shareParameters(child, values) })
}

// replaceParameters substitutes fromParameter expressions, but not those inside the values. A value gets the position of its
// expression, so errors point into the template.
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
