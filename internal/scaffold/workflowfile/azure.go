package workflowfile

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// The step azure/login signs the Azure CLI in as a service principal, which the azurerm backend of Terraform 1.10 and older refuses.
// The jobs with that step therefore let Terraform request the OIDC token itself.

// A variable is an entry of a step's env.
type variable struct {
	Name  string
	Value expression
}

// azureVariables give Terraform the identity of the login. They read the context env first, because a step's variables hide those
// that the team sets in the workflow, the job or an earlier step.
var azureVariables = []variable{
	{"ARM_USE_OIDC", expression{"env.ARM_USE_OIDC || vars.AZURE_CLIENT_ID != '' && !env.ARM_CLIENT_ID && !env.ARM_USE_MSI"}},
	{"ARM_CLIENT_ID", expression{"env.ARM_CLIENT_ID || !env.ARM_USE_MSI && vars.AZURE_CLIENT_ID || ''"}},
	{"ARM_TENANT_ID", expression{"env.ARM_TENANT_ID || vars.AZURE_TENANT_ID"}},
	{"ARM_SUBSCRIPTION_ID", expression{"env.ARM_SUBSCRIPTION_ID || vars.AZURE_SUBSCRIPTION_ID"}},
}

// tokenRequestVariables let a tool request the job's OIDC token. Tools get them only if the input driver-env lists them.
var tokenRequestVariables = []string{"ACTIONS_ID_TOKEN_REQUEST_URL", "ACTIONS_ID_TOKEN_REQUEST_TOKEN"}

// choosesAzureIdentity reports whether a variable selects the identity with which Terraform logs in to Azure.
func choosesAzureIdentity(name string) bool { return name == "ARM_CLIENT_ID" || name == "ARM_USE_MSI" }

// passAzureLogin lets the job's tools use the identity of its Azure login, unless the Units name their own in a secret.
func (j *job) passAzureLogin(secrets []string) {
	if slices.ContainsFunc(secrets, choosesAzureIdentity) {
		return
	}
	j.DriverEnv = tokenRequestVariables
	j.Azure = slices.DeleteFunc(slices.Clone(azureVariables), func(v variable) bool { return slices.Contains(secrets, v.Name) })
}

// mergeAzureLogin prepares a fresh step that runs gitopsctr, and its old counterpart, for their merge. scopes are the old step's job and
// workflow. If the existing file chooses an identity, as it also does after an earlier update, the old step gains no setting.
func mergeAzureLogin(step, old *yaml.Node, scopes ...*yaml.Node) {
	if field(step, "with", "driver-env") == nil {
		return
	}
	hasIdentity := func(scope *yaml.Node) bool {
		return slices.ContainsFunc(keys(field(scope, "env")), choosesAzureIdentity)
	}
	if hasIdentity(old) || slices.ContainsFunc(scopes, hasIdentity) {
		remove(field(step, "with"), "driver-env")
		for _, v := range azureVariables {
			removeAzureVariable(field(step, "env"), v.Name)
		}
		if len(keys(field(step, "env"))) == 0 {
			remove(step, "env")
		}
		return
	}
	if passed := field(old, "with", "driver-env"); passed != nil { // the team's list replaces the generated one
		for _, name := range tokenRequestVariables {
			if !strings.Contains(passed.Value, name) {
				passed.Value = strings.TrimLeft(strings.TrimSpace(passed.Value)+", "+name, ", ")
			}
		}
	}
}

// removeAzureVariable removes a variable from an env mapping if it is one of azureVariables, with the generated value.
func removeAzureVariable(env *yaml.Node, name string) {
	isGenerated := func(v variable) bool {
		return v.Name == name && textOf(field(env, name)) == "${{ "+strings.Join(v.Value, " ")+" }}"
	}
	if slices.ContainsFunc(azureVariables, isGenerated) {
		remove(env, name)
	}
}
