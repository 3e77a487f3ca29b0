package adopt

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"
	ctyjson "github.com/zclconf/go-cty/cty/json"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

var environmentVariables = strings.Fields("environment env stage environment_name env_name")

// completeVariables adds the required variables that nothing sets, and notes the variables that need the user's attention.
func (in *instance) completeVariables() {
	values := in.values()
	var missing, secret []string
	for _, v := range in.module.Variables {
		switch _, set := values[v.Name]; {
		case set, !v.Required:
		case v.Secret:
			in.variables = append(in.variables, scaffold.Variable{Name: v.Name, Secret: true})
		case slices.Contains(environmentVariables, v.Name) && (v.Type == "" || v.Type == "string"):
			in.variables = append(in.variables, scaffold.Variable{Name: v.Name, IsEnvironment: true})
			in.remarks.add(noteEnvironmentVariable, in.place(v.Name))
		default:
			in.variables = append(in.variables, scaffold.Variable{Name: v.Name, Type: v.Type})
			missing = append(missing, v.Name)
		}
	}
	for _, v := range in.variables {
		if v.Secret {
			secret = append(secret, v.Name)
		}
	}
	if len(missing) > 0 {
		in.remarks.add(noteMissingVariable, in.place(missing...))
	}
	if len(secret) > 0 {
		in.remarks.add(noteSecretVariable, in.place(secret...))
	}
}

// values returns the variables that the instance sets, with Terraform's precedence.
func (in *instance) values() map[string]cty.Value {
	automatic := []string{"terraform.tfvars", "terraform.tfvars.json"}
	entries, _ := in.tree.ReadDir(in.dir) // the module was read from this directory
	for _, e := range entries {
		if autoLoaded(e.Name()) {
			automatic = append(automatic, e.Name())
		}
	}
	values := map[string]cty.Value{}
	for _, file := range append(in.resolve(automatic), in.varFiles...) {
		found, _ := in.readVarFile(file) // automatic files are optional, and configure checks the others
		maps.Copy(values, found)
	}
	for _, v := range in.variables {
		var value ctyjson.SimpleJSONValue
		switch {
		case v.IsEnvironment:
			values[v.Name] = cty.StringVal(in.environment)
		case v.Value != nil && value.UnmarshalJSON(document.CanonicalJSON(v.Value)) == nil:
			values[v.Name] = value.Value
		default:
			values[v.Name] = cty.DynamicVal
		}
	}
	return values
}

func (repo *repository) readVarFile(file string) (values map[string]cty.Value, ok bool) {
	body, ok := repo.parse(path.Clean(file))
	if !ok {
		return nil, false
	}
	attributes, diagnostics := body.JustAttributes()
	values = map[string]cty.Value{}
	for name, attribute := range attributes {
		values[name], _ = attribute.Expr.Value(nil) // unknown on failure
	}
	return values, !diagnostics.HasErrors()
}

// assign applies a NAME=VALUE argument, if the root declares the variable.
func (in *instance) assign(assignment string) {
	name, text, _ := strings.Cut(assignment, "=")
	v, declared := in.module.Variable(name)
	if !declared {
		return
	}
	if value := parseValue(v.Type, text); value != nil {
		in.setVariable(name, value, false)
	} else {
		in.skip("skipped, because the value does not match the variable's type. Write it as for terraform -var", in.place(name))
	}
}

// parseValue reads text as terraform -var does: literally for a primitive type, otherwise as an expression. It returns nil on failure.
func parseValue(typeName, text string) *document.Node {
	var value cty.Value
	primitives := map[string]cty.Type{"": cty.String, "string": cty.String, "number": cty.Number, "bool": cty.Bool}
	if t, primitive := primitives[typeName]; primitive {
		var err error
		if value, err = convert.Convert(cty.StringVal(text), t); err != nil {
			return nil
		}
	} else {
		e, diagnostics := hclsyntax.ParseExpression([]byte(text), "value", hcl.InitialPos)
		if diagnostics.HasErrors() {
			return nil
		}
		if value, diagnostics = e.Value(nil); diagnostics.HasErrors() || typeName != "any" && value.Type().IsPrimitiveType() {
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

// setVariable puts a value into the document. For a secret it records only the name, and returns false.
func (in *instance) setVariable(name string, value *document.Node, secret bool) bool {
	v := scaffold.Variable{Name: name, Value: value}
	if declared, _ := in.module.Variable(name); secret || declared.Secret || looksSecret(name, withoutReferences(value)) {
		v = scaffold.Variable{Name: name, Secret: true}
	}
	in.variables = append(filter(in.variables, func(other scaffold.Variable) bool { return other.Name != name }), v)
	return !v.Secret
}

// looksSecret reports whether a name suggests a secret, or the value contains one.
func looksSecret(name string, value *document.Node) bool {
	text := document.CanonicalJSON(document.NewMap(document.NewField(name, value)))
	return len(driver.SecretsFromEnv([]string{"VALUE=" + string(text)})) > 0
}

func withoutReferences(value *document.Node) *document.Node {
	if value.Has("fromReceipt") {
		return document.NewNull()
	}
	return rewritten(value, func(_ int, child *document.Node) *document.Node { return withoutReferences(child) })
}

func rewritten(value *document.Node, change func(i int, child *document.Node) *document.Node) *document.Node {
	out, _ := value.Rewritten(func(i int, child *document.Node) (*document.Node, error) { return change(i, child), nil }) // cannot fail
	return out
}
