package config

import (
	"io/fs"

	"github.com/hashicorp/hcl/v2"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"
)

// ComputedConstraint stands for a version constraint that is taken from a variable or a local value, as OpenTofu and recent releases of
// Terraform allow.
const ComputedConstraint = "(computed)"

// Constraints returns the argument version of each call in the module at the top of a tree, by the name of the call. It is "" for a call
// without one.
func Constraints(tree fs.FS, tofu bool) map[string]string {
	constraints := map[string]string{}
	for _, f := range listFiles(tree, ".", tofu) { // override files come last
		body, err := parseFile(tree, f.path)
		if err != nil {
			continue // the tool reports it
		}
		top, _, _ := body.PartialContent(&hcl.BodySchema{Blocks: []hcl.BlockHeaderSchema{{Type: "module", LabelNames: []string{"name"}}}})
		for _, call := range top.Blocks {
			name := call.Labels[0]
			constraint := constraints[name]
			content, _, _ := call.Body.PartialContent(&hcl.BodySchema{Attributes: []hcl.AttributeSchema{{Name: "version"}}})
			if argument := content.Attributes["version"]; argument != nil {
				constraint = constraintOf(argument.Expr)
			}
			constraints[name] = constraint
		}
	}
	return constraints
}

func constraintOf(expression hcl.Expression) string {
	value, diagnostics := expression.Value(&hcl.EvalContext{})
	text, err := convert.Convert(value, cty.String)
	if diagnostics.HasErrors() || err != nil || text.IsNull() || !text.IsKnown() {
		return ComputedConstraint
	}
	return text.AsString()
}
