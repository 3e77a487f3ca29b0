package stack

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// values holds the variables of one Stack.
type values struct {
	template           *Template
	stack, environment string
	// parameters has an entry for each given value and each default that was expanded.
	parameters map[string]value
	// used and expanding are sets of parameters: those that were read, and those whose default is being expanded.
	used, expanding map[string]bool
	// inserted is the total weight of the inserted values.
	inserted int
	errs     *errorList
}

// A value holds the content of a variable, and its origin for messages. Its node is nil if an error was reported for it.
type value struct {
	node   *document.Node
	origin string
	// interpolated is set for a default with a ${{ }} expression.
	interpolated bool
}

func newValues(t *Template, stack, environment string, errs *errorList) *values {
	return &values{template: t, stack: stack, environment: environment, errs: errs,
		parameters: map[string]value{}, used: map[string]bool{}, expanding: map[string]bool{}}
}

// values checks the parameters of the Stack and the Environment against the template's declarations.
func (e Expansion) values(errs *errorList) *values {
	t := e.Template
	v := newValues(t, e.Name, e.Environment.Name, errs)
	for _, p := range t.Parameters.Items() {
		name := p.Get("name").Str()
		shared := e.Environment.Parameters()
		switch {
		case e.Parameters.Has(name):
			v.set(name, e.File, parameterPointer(name), e.Parameters.Get(name))
		case shared.Has(name):
			v.set(name, e.Environment.File, parameterPointer(name), shared.Get(name))
		case !p.Has("default"):
			v.parameters[name] = value{}
			errs.in(e.File, e.Parameters, "/spec/parameters", fmt.Sprintf("has no value for the parameter %q of StackTemplate %s", name, t.Name),
				fmt.Sprintf("add a value of type %s", p.Get("type").Str()))
		}
	}
	for _, f := range e.Parameters.Fields() {
		if t.parameter(f.Key) < 0 {
			errs.in(e.File, f.Value, parameterPointer(f.Key), fmt.Sprintf("StackTemplate %s has no parameter %q", t.Name, f.Key),
				"correct the name, or remove it")
		}
	}
	return v
}

func parameterPointer(name string) string { return "/spec/parameters/" + document.PointerToken(name) }

// set checks the value of a declared parameter against its type, and stores it. file and the JSON Pointer at locate the value.
func (v *values) set(name, file, at string, n *document.Node) {
	t := v.template
	v.parameters[name] = value{}
	switch kind := t.Parameters.Items()[t.parameter(name)].Get("type").Str(); {
	case !hasType(n, kind) && n.Has(string(expression.FromPromotion)):
		v.errs.in(file, n, at, fmt.Sprintf("is a reference, but StackTemplate %s declares the type %s", t.Name, kind),
			"to promote the value, set the field that uses it to {fromPromotion: {}} in the Stack's spec.overrides")
	case !hasType(n, kind):
		v.errs.in(file, n, at, fmt.Sprintf("is %s, but StackTemplate %s declares the type %s", n.Kind, t.Name, kind),
			"write a value of that type; nothing is converted")
	case !finite(n):
		v.errs.in(file, n, at, "holds a number that is not finite", "write a finite number")
	default:
		v.parameters[name] = value{node: n, origin: fmt.Sprintf("the parameter %s from %s", name, position(file, n))}
	}
}

// lookup returns the value of a variable. It expands the default of a parameter on first use.
func (v *values) lookup(variable string) value {
	switch variable {
	case "stack":
		return value{node: document.NewString(v.stack), origin: "the name of the Stack " + v.stack}
	case "environment":
		return value{node: document.NewString(v.environment), origin: "the name of the environment " + v.environment}
	}
	name := strings.TrimPrefix(variable, parameterPrefix)
	v.used[name] = true
	if _, known := v.parameters[name]; !known {
		v.expandDefault(name)
	}
	return v.parameters[name]
}

func (v *values) expandDefault(name string) {
	t := v.template
	i := t.parameter(name)
	at := fmt.Sprintf("/spec/parameters/%d/default", i)
	text := t.Parameters.Items()[i].Get("default")
	if v.expanding[name] {
		v.errs.in(t.File, text, at, fmt.Sprintf("the default of %q depends on itself", name), "remove one of the expressions")
		v.parameters[name] = value{}
		return
	}
	v.expanding[name] = true
	before := len(v.errs.all)
	s := substitution{values: v, file: t.File}
	expanded := s.node(at, text)
	if len(v.errs.all) > before {
		v.parameters[name] = value{}
		return
	}
	v.set(name, t.File, at, expanded)
	checked := v.parameters[name]
	checked.interpolated = s.interpolated
	v.parameters[name] = checked
}

// parameter returns the index of a declared parameter, or -1.
func (t *Template) parameter(name string) int {
	return slices.IndexFunc(t.Parameters.Items(), func(p *document.Node) bool { return p.Get("name").Str() == name })
}

// Declares reports whether the template has a parameter.
func (t *Template) Declares(name string) bool { return t.parameter(name) >= 0 }

// samples holds a value of each parameter type.
var samples = map[string]*document.Node{"integer": document.NewInt(0), "number": document.NewFloat(0),
	"boolean": document.NewBool(false), "object": document.NewMap(), "array": document.NewList()}

// Check expands the template with sample values, which finds the errors in its expressions and defaults without a Stack. It returns a
// warning for each unused parameter, and the specs of the sample Units.
func (t *Template) Check() (specs []*document.Node, warnings []*document.Error, err error) {
	errs := errorList{file: t.File}
	v := newValues(t, "STACK", "ENVIRONMENT", &errs)
	for _, p := range t.Parameters.Items() {
		if name := p.Get("name").Str(); !p.Has("default") {
			sample := cmp.Or(samples[p.Get("type").Str()], document.NewString(parameterPrefix+name))
			v.parameters[name] = value{node: sample, origin: "the parameter " + name}
		}
	}
	for _, f := range t.UnitTemplates.Fields() {
		s := substitution{values: v, file: t.File, spec: UnitTemplate(f.Key) + "/spec"}
		spec := s.node(s.spec, f.Value.Get("spec"))
		specs = append(specs, resource.AsWritten(f.Value.Get("kind").Str(), spec, nil))
	}
	unused := errorList{file: t.File}
	for i, p := range t.Parameters.Items() {
		if name := p.Get("name").Str(); !v.used[name] {
			unused.add(p, fmt.Sprintf("/spec/parameters/%d", i), fmt.Sprintf("no Unit uses the parameter %q", name), "use it, or remove it")
		}
	}
	for _, p := range t.Parameters.Items() {
		v.lookup(parameterPrefix + p.Get("name").Str())
	}
	return specs, unused.all, errs.err()
}

// position returns FILE:LINE:COLUMN.
func position(file string, n *document.Node) string {
	if n.Line == 0 {
		return file
	}
	return fmt.Sprintf("%s:%d:%d", file, n.Line, n.Column)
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
	return !n.Contains(func(value *document.Node) bool { return math.IsNaN(value.Float()) || math.IsInf(value.Float(), 0) })
}
