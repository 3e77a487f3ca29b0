package adopt

import (
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// environmentVariables are the names of Terraform variables that are assumed to hold the name of the environment.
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
			in.remarks.Add(noteEnvironmentVariable, in.place(v.Name))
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
		in.remarks.Add(noteMissingVariable, in.place(missing...))
	}
	if len(secret) > 0 {
		in.remarks.Add(noteSecretVariable, in.place(secret...))
	}
}

// values returns the variables that the instance sets, with Terraform's precedence.
func (in *instance) values() config.Values {
	values := config.Values{}
	if in.inPlace() {
		values = in.inPlaceValues()
	}
	for _, file := range append(in.resolve(config.AutoVarFiles(in.tree, in.dir)), in.varFiles...) {
		found, _ := config.ReadVarFile(in.tree, file) // automatic files are optional, and configure checks the others
		maps.Copy(values, found)
	}
	for _, v := range in.variables {
		if v.IsEnvironment {
			v.Value = document.NewString(in.environment)
		}
		values.Set(v.Name, v.Value)
	}
	return values
}

// assign applies a NAME=VALUE argument.
func (in *instance) assign(assignment string) {
	name, text, _ := strings.Cut(assignment, "=")
	v, _ := in.module.Variable(name) // one of a remote module has no type, and so is a string
	if value := v.Parse(text); value != nil {
		in.setVariable(name, value)
	} else {
		in.skip("skipped, because the value does not match the variable's type. Write it as for terraform -var", in.place(name))
	}
}

// setVariable puts a value into the document. For a secret it records only the name.
func (in *instance) setVariable(name string, value *document.Node) {
	v := scaffold.Variable{Name: name, Value: value}
	if declared, _ := in.module.Variable(name); declared.Secret || looksSecret(name, value) {
		v = scaffold.Variable{Name: name, Secret: true}
	}
	in.variables = append(filter(in.variables, func(other scaffold.Variable) bool { return other.Name != name }), v)
}

// looksSecret reports whether a name suggests a secret, or the value contains one.
func looksSecret(name string, value *document.Node) bool {
	text := document.CanonicalJSON(document.NewMap(document.NewField(name, value)))
	return len(driver.SecretsFromEnv([]string{"VALUE=" + string(text)})) > 0
}
