package config

import (
	"fmt"
	"slices"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/ext/typeexpr"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// A PlannedVariable is a variable whose value is not fully known.
type PlannedVariable struct {
	Variable
	// Value has placeholders for all unknown parts. Given, which the tool receives, has them only where no last value exists.
	Value, Given *document.Node
}

func (r *rewriter) substituteVariable(v PlannedVariable) error {
	unknown, err := r.gen.variable(v.Variable, v.Value)
	last := "var." + v.Name
	if err == nil && len(expression.Placeholders(v.Given)) > 0 {
		r.dropConstraints(v.Name)
		last, err = r.gen.variable(v.Variable, v.Given)
	}
	r.substitute("var."+v.Name, unknown, last)
	return err
}

// dropConstraints removes the type and the validations that would reject a placeholder.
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
			if slices.ContainsFunc(usesIn(validation), func(u use) bool { return u.address == "var."+name }) {
				drop(validation.Range())
			}
		}
	}
}

// variable returns an expression for a value after the conversion to a variable's type.
func (g *generator) variable(v Variable, n *document.Node) (string, error) {
	value := valueOf(n)
	constraint, defaults := v.constraint()
	if defaults != nil {
		value = defaults.Apply(value)
	}
	value, err := convert.Convert(value, constraint)
	switch {
	case err != nil: // not wrapped: it may quote a sensitive key
		return "", fmt.Errorf("the planned value of variable %q does not have the type %s", v.Name, typeexpr.TypeString(constraint))
	case v.Secret:
		return "sensitive(" + g.value(value) + ")", nil
	}
	return g.value(value), nil
}

// constraint returns the variable's type, which is any if it is missing or invalid.
func (v Variable) constraint() (cty.Type, *typeexpr.Defaults) {
	if e, diagnostics := hclsyntax.ParseExpression([]byte(v.Type), "", hcl.InitialPos); !diagnostics.HasErrors() {
		if t, defaults, diagnostics := typeexpr.TypeConstraintWithDefaults(e); !diagnostics.HasErrors() {
			return t, defaults
		}
	}
	return cty.DynamicPseudoType, nil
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
