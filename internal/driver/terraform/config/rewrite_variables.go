package config

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/ext/typeexpr"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// ErrPlannedType is wrapped by Rewrite if the known parts of a value do not fit the type of its variable.
var ErrPlannedType = errors.New("a planned value has the wrong type")

// A PlannedVariable is a variable whose value is not fully known.
type PlannedVariable struct {
	Variable
	// Value is the planned value, with placeholders for all its unknown parts.
	Value *document.Node
	// Given is the value that the tool receives. It has last applied values in place of the unknown parts, and placeholders only where
	// no last value exists.
	Given *document.Node
}

// substituteVariable defines the expressions that replace the references to a variable.
func (r *rewriter) substituteVariable(v PlannedVariable) error {
	unknown, err := r.gen.variable(v.Variable, v.Value)
	if err != nil {
		return err
	}
	last := "var." + v.Name
	if len(expression.Placeholders(v.Given)) > 0 {
		r.dropConstraints(v.Name)
		last, err = r.gen.variable(v.Variable, v.Given)
		if err != nil {
			return err
		}
	}
	r.substitute("var."+v.Name, unknown, last)
	return nil
}

// dropConstraints removes the type of a variable, and the validations that read it. It is for a variable that the tool receives with a
// placeholder. A placeholder is an arbitrary string, which those constraints might reject.
func (r *rewriter) dropConstraints(name string) {
	drop := func(at hcl.Range) { r.edits[at.Filename] = append(r.edits[at.Filename], edit{at: at}) }
	for _, block := range r.blocks {
		if block.Type != "variable" {
			continue
		}
		if constraint := block.Body.Attributes["type"]; constraint != nil && slices.Contains(block.Labels, name) {
			drop(constraint.SrcRange)
		}
		for _, validation := range block.Body.Blocks {
			if slices.ContainsFunc(r.usesIn(validation), func(u use) bool { return u.address == "var."+name }) {
				drop(validation.Range())
			}
		}
	}
}

// variable returns an expression for the value n, converted to the type of the variable and completed with that type's defaults.
func (g *generator) variable(v Variable, n *document.Node) (string, error) {
	value := valueOf(n)
	constraint, defaults := v.constraint()
	if defaults != nil {
		value = defaults.Apply(value)
	}
	value, err := convert.Convert(value, constraint)
	switch {
	case err != nil: // not wrapped: it may quote a sensitive key
		return "", fmt.Errorf("%w: the variable %q needs %s", ErrPlannedType, v.Name, typeexpr.TypeString(constraint))
	case v.Secret:
		return "sensitive(" + g.value(value) + ")", nil
	}
	return g.value(value), nil
}

// constraint returns the variable's type and the defaults of its optional attributes. A missing or invalid type counts as any.
func (v Variable) constraint() (cty.Type, *typeexpr.Defaults) {
	parsed, diagnostics := nativeExpression.Parse([]byte(v.Type), "", hcl.InitialPos)
	if diagnostics.HasErrors() {
		return cty.DynamicPseudoType, nil
	}
	t, defaults, diagnostics := typeexpr.TypeConstraintWithDefaults(parsed)
	if diagnostics.HasErrors() {
		return cty.DynamicPseudoType, nil
	}
	return t, defaults
}

// valueOf converts a JSON value as a var file does. Placeholders become unknown.
func valueOf(n *document.Node) cty.Value {
	switch {
	case n.IsNull():
		return cty.NullVal(cty.DynamicPseudoType)
	case n.Str() == expression.Placeholder:
		return cty.DynamicVal
	case n.Kind == document.Map:
		fields := map[string]cty.Value{}
		for _, f := range n.Fields() {
			fields[f.Key] = valueOf(f.Value)
		}
		return cty.ObjectVal(fields)
	case n.Kind == document.List:
		var items []cty.Value
		for _, item := range n.Items() {
			items = append(items, valueOf(item))
		}
		return cty.TupleVal(items)
	}
	scalar := Values{}
	scalar.Set("", n)
	return scalar[""]
}
