package tgconfig

import (
	"slices"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// parseJSON converts a configuration in JSON syntax to native syntax. It makes blocks only of the members that the evaluation looks
// for as blocks. The others become attributes, which yield the same values.
func parseJSON(name string, data []byte) (*hclsyntax.Body, hcl.Diagnostics) {
	root, diagnostics := config.JSONExpression.Parse(data, name, hcl.InitialPos)
	if diagnostics.HasErrors() {
		return nil, diagnostics
	}
	body := bodyOf(root)
	for _, member := range membersOf(root) {
		kind := keyOf(member)
		if !slices.Contains([]string{"locals", "include", "feature", "dependency", "terraform", "generate"}, kind) {
			continue
		}
		delete(body.Attributes, kind)
		settings := bodyOf(member.Value)
		isBareInclude := kind == "include" && settings.Attributes["path"] != nil
		if kind == "locals" || kind == "terraform" || isBareInclude { // blocks without a label
			body.Blocks = append(body.Blocks, &hclsyntax.Block{Type: kind, Body: settings, TypeRange: member.Key.Range()})
			continue
		}
		for _, labelled := range membersOf(member.Value) {
			body.Blocks = append(body.Blocks, &hclsyntax.Block{Type: kind, Labels: []string{keyOf(labelled)}, Body: bodyOf(labelled.Value),
				TypeRange: labelled.Key.Range()})
		}
	}
	return body, nil
}

// membersOf returns the members of an object, or of all objects in a list, which is how JSON repeats a block.
func membersOf(expression hcl.Expression) []hcl.KeyValuePair {
	members, _ := hcl.ExprMap(expression) // none unless it is an object
	objects, _ := hcl.ExprList(expression)
	for _, object := range objects {
		members = append(members, membersOf(object)...)
	}
	return members
}

func keyOf(member hcl.KeyValuePair) string {
	key, _ := member.Key.Value(nil) // without a context, a string is literal
	return text(key)
}

func bodyOf(object hcl.Expression) *hclsyntax.Body {
	body := &hclsyntax.Body{Attributes: hclsyntax.Attributes{}}
	for _, member := range membersOf(object) {
		if name := keyOf(member); name != "//" { // a member of this name is a comment
			body.Attributes[name] = &hclsyntax.Attribute{Name: name, Expr: native(member.Value)}
		}
	}
	return body
}

// native converts a JSON expression to native syntax. Its strings are parsed as templates.
func native(expression hcl.Expression) hclsyntax.Expression {
	if members, diagnostics := hcl.ExprMap(expression); !diagnostics.HasErrors() {
		object := &hclsyntax.ObjectConsExpr{}
		for _, member := range members {
			object.Items = append(object.Items, hclsyntax.ObjectConsItem{KeyExpr: native(member.Key), ValueExpr: native(member.Value)})
		}
		return object
	}
	if elements, diagnostics := hcl.ExprList(expression); !diagnostics.HasErrors() {
		tuple := &hclsyntax.TupleConsExpr{}
		for _, element := range elements {
			tuple.Exprs = append(tuple.Exprs, native(element))
		}
		return tuple
	}
	value, _ := expression.Value(nil) // a literal
	if value.Type() == cty.String {
		template, diagnostics := config.Template.Parse([]byte(value.AsString()), expression.Range().Filename, expression.Range().Start)
		if !diagnostics.HasErrors() {
			return template
		}
		value = cty.DynamicVal
	}
	return &hclsyntax.LiteralValueExpr{Val: value}
}
