package terraform

import (
	"path"
	"strconv"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/ext/typeexpr"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// DeclaresString looks a pointer up in the variable types of the root module.
func (d *Driver) DeclaresString(s driver.Subject, pointer string) bool {
	keys, err := document.ParsePointer(pointer)
	if err != nil || len(keys) < 3 || keys[0] != "terraform" || keys[1] != "variables" {
		return false
	}
	dir := path.Clean(s.Spec.Path("source", "path").Str())
	variable, declared := d.modules.Module(s.Tree, dir, d.tools.expectsTofu(settingsOf(s.Spec), s.Tree, dir)).Variable(keys[2])
	return declared && isStringAt(variable.Type, keys[3:])
}

// isStringAt reports whether keys lead to a string in a type constraint such as list(object({id = string})).
func isStringAt(constraint string, keys []string) bool {
	expression, diagnostics := hclsyntax.ParseExpression([]byte(constraint), "", hcl.InitialPos)
	if diagnostics.HasErrors() {
		return false
	}
	at, _, diagnostics := typeexpr.TypeConstraintWithDefaults(expression)
	if diagnostics.HasErrors() {
		return false
	}
	for _, key := range keys {
		switch i, err := strconv.Atoi(key); {
		case at.IsCollectionType():
			at = at.ElementType()
		case at.IsObjectType() && at.HasAttribute(key):
			at = at.AttributeType(key)
		case at.IsTupleType() && err == nil && i >= 0 && i < at.Length():
			at = at.TupleElementType(i)
		default:
			return false
		}
	}
	return at.Equals(cty.String)
}
