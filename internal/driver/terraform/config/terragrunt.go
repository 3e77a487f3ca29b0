package config

import (
	"io/fs"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"
)

// An Expression describes the structure of one of the inputs in a Terragrunt file and the references in it, without evaluating it.
type Expression struct {
	// Fields is set for an object constructor, and Items for a list constructor.
	Fields map[string]Expression
	Items  []Expression
	// References lists the references in an expression that is neither an object nor a list. Each is split into its steps, so
	// dependency.vpc.outputs.id becomes ["dependency", "vpc", "outputs", "id"].
	References [][]string
	// Plain reports that the whole expression is a single reference.
	Plain bool
}

// TerragruntInputs returns the expressions of a Terragrunt file's inputs by name.
func TerragruntInputs(tree fs.FS, file string) map[string]Expression {
	found := map[string]Expression{}
	if inputs := nativeBody(tree, file).Attributes["inputs"]; inputs != nil {
		collectFields(inputs.Expr, found)
	}
	return found
}

// outline describes an expression as an Expression.
func outline(expression hclsyntax.Expression) (out Expression) {
	switch e := expression.(type) {
	case *hclsyntax.TemplateWrapExpr:
		return outline(e.Wrapped)
	case *hclsyntax.ParenthesesExpr:
		return outline(e.Expression)
	case *hclsyntax.ObjectConsExpr:
		out.Fields = map[string]Expression{}
		collectFields(e, out.Fields)
	case *hclsyntax.TupleConsExpr:
		for _, item := range e.Exprs {
			out.Items = append(out.Items, outline(item))
		}
	default:
		_, out.Plain = e.(*hclsyntax.ScopeTraversalExpr)
		for _, t := range e.Variables() {
			out.References = append(out.References, stepsOf(t))
		}
	}
	return out
}

// collectFields collects the fields of an object, or of the arguments of merge.
func collectFields(expression hclsyntax.Expression, found map[string]Expression) {
	switch e := expression.(type) {
	case *hclsyntax.ObjectConsExpr:
		for _, item := range e.Items {
			key, diagnostics := item.KeyExpr.Value(nil)
			if diagnostics.HasErrors() || key.Type() != cty.String {
				continue
			}
			if key.IsKnown() && !key.IsNull() {
				found[key.AsString()] = outline(item.ValueExpr)
			}
		}
	case *hclsyntax.FunctionCallExpr:
		if e.Name == "merge" {
			for _, arg := range e.Args {
				collectFields(arg, found)
			}
		}
	}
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
