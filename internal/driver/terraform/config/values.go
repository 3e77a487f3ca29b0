package config

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"
	ctyjson "github.com/zclconf/go-cty/cty/json"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// Values are the values of input variables, by name.
type Values map[string]cty.Value

// Strings returns the text of each value, or Unknown if it is no known string.
func (v Values) Strings() map[string]string {
	texts := map[string]string{}
	for name, value := range v {
		texts[name] = Unknown
		if value, _ := value.Unmark(); value.IsKnown() && !value.IsNull() && value.Type() == cty.String {
			texts[name] = value.AsString()
		}
	}
	return texts
}

// Set assigns a variable. A nil value is unknown.
func (v Values) Set(name string, value *document.Node) {
	v[name] = cty.DynamicVal
	if value == nil {
		return
	}
	var decoded ctyjson.SimpleJSONValue
	if err := decoded.UnmarshalJSON(document.CanonicalJSON(value)); err != nil {
		return // the variable stays unknown
	}
	v[name] = decoded.Value
}

// ReadVarFile evaluates a var file, and reports whether it is valid.
func ReadVarFile(tree fs.FS, name string) (values Values, ok bool) {
	body, err := parseFile(tree, path.Clean(name))
	if err != nil {
		return nil, false
	}
	attributes, diagnostics := body.JustAttributes()
	values = Values{}
	for name, attribute := range attributes {
		values[name], _ = attribute.Expr.Value(nil) // unknown on failure
	}
	return values, !diagnostics.HasErrors()
}

// VariableNames returns the sorted names that a var file assigns, even if it has errors.
func VariableNames(name string, data []byte) []string {
	file, _ := parse(name, data) // the tool reports the errors
	attributes, _ := file.Body.JustAttributes()
	return slices.Sorted(maps.Keys(attributes))
}

// IsAutoVarFile reports whether the tool loads a var file of this name without a flag.
func IsAutoVarFile(name string) bool {
	name = strings.TrimSuffix(name, ".json")
	return name == "terraform.tfvars" || strings.HasSuffix(name, ".auto.tfvars")
}

// AutoVarFiles returns the names of the var files that the tool looks for in dir, in order of increasing precedence.
func AutoVarFiles(tree fs.FS, dir string) []string {
	names := []string{"terraform.tfvars", "terraform.tfvars.json"}
	entries, _ := fs.ReadDir(tree, dir) // a missing directory has none
	for _, e := range entries {
		if IsAutoVarFile(e.Name()) && !slices.Contains(names, e.Name()) {
			names = append(names, e.Name())
		}
	}
	return names
}

// Parse reads text as terraform -var does: literally for a primitive type, otherwise as an expression. It returns nil on failure.
func (v Variable) Parse(text string) *document.Node {
	var value cty.Value
	primitives := map[string]cty.Type{"": cty.String, "string": cty.String, "number": cty.Number, "bool": cty.Bool}
	if t, primitive := primitives[v.Type]; primitive {
		var err error
		if value, err = convert.Convert(cty.StringVal(text), t); err != nil {
			return nil
		}
	} else {
		e, diagnostics := nativeExpression.Parse([]byte(text), "value", hcl.InitialPos)
		if diagnostics.HasErrors() {
			return nil
		}
		value, diagnostics = e.Value(nil)
		if diagnostics.HasErrors() {
			return nil
		}
		if v.Type != "any" && value.Type().IsPrimitiveType() {
			return nil
		}
	}
	data, err := ctyjson.SimpleJSONValue{Value: cty.ObjectVal(map[string]cty.Value{"value": value})}.MarshalJSON()
	if err != nil {
		return nil
	}
	n, err := document.Decode("value.json", data)
	if err != nil {
		return nil
	}
	return n.Get("value")
}

// IsStringAt reports whether keys lead to a string in a type constraint such as list(object({id = string})).
func (v Variable) IsStringAt(keys []string) bool {
	at, _ := v.constraint()
	for _, key := range keys {
		switch {
		case at.IsCollectionType():
			at = at.ElementType()
		case at.IsObjectType() && at.HasAttribute(key):
			at = at.AttributeType(key)
		case at.IsTupleType():
			i, err := strconv.Atoi(key)
			if err != nil || i < 0 || i >= at.Length() {
				return false
			}
			at = at.TupleElementType(i)
		default:
			return false
		}
	}
	return at.Equals(cty.String)
}
