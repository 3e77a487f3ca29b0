package workflowfile

import (
	"maps"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const tokenVariables = "ACTIONS_ID_TOKEN_REQUEST_URL, ACTIONS_ID_TOKEN_REQUEST_TOKEN"

// azureWorkflow uses Azure in production alone.
func azureWorkflow(secrets ...string) Workflow {
	w := exampleWorkflow()
	w.Needs["production"] = Needs{Host: true, Clouds: []*cloud{azure}, Secrets: secrets}
	return w
}

// actionStep returns the step of a job that runs gitopsctr.
func actionStep(t *testing.T, workflow, id string) (found step) {
	t.Helper()
	if err := generatedStep(field(parseNode(workflow), "jobs", id)).Decode(&found); err != nil {
		t.Fatal(err)
	}
	return found
}

// evaluate computes an expression with the operators ||, && and !, and comparisons with the empty string.
func evaluate(expression string, context map[string]string) (value string) {
	isTrue := false
	for alternative := range strings.SplitSeq(strings.Trim(expression, "${} "), " || ") {
		for term := range strings.SplitSeq(alternative, " && ") {
			name, compared := strings.CutSuffix(term, " != ''")
			name, negated := strings.CutPrefix(name, "!")
			value = context[name]
			isTrue = (value != "") != negated
			if compared || negated {
				value = strconv.FormatBool(isTrue)
			}
			if !isTrue {
				break
			}
		}
		if isTrue {
			break
		}
	}
	return value
}

func TestOnlyJobsWithTheAzureLoginPassTheToken(t *testing.T) {
	t.Parallel()
	aws := exampleWorkflow()
	aws.Needs["production"] = Needs{Clouds: clouds[:1]}
	gitea := azureWorkflow()
	gitea.SelfHosted, gitea.Gitea = true, true
	for name, test := range map[string]struct {
		workflow Workflow
		want     []string
	}{
		"Azure":                      {azureWorkflow(), []string{"check", "plan-promotion", "deploy-production"}},
		"a secret of the same name":  {azureWorkflow("ARM_TENANT_ID"), []string{"check", "plan-promotion", "deploy-production"}},
		"Units with their own login": {azureWorkflow("ARM_CLIENT_ID", "ARM_CLIENT_SECRET"), nil},
		"another cloud":              {aws, nil},
		"a forge without OIDC":       {gitea, nil},
	} {
		text, _ := updated(t, test.workflow, "")
		var got []string
		for _, id := range keys(field(parseNode(text), "jobs")) {
			s := actionStep(t, text, id)
			passesToken := s.With["driver-env"] == tokenVariables
			if passesToken != (s.Env["ARM_USE_OIDC"] != "") {
				t.Errorf("%s: want both the token and ARM_USE_OIDC in %s, or neither, got %v", name, id, s)
			}
			if passesToken {
				got = append(got, id)
			}
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestTerraformUsesTheAzureLoginUnlessTheTeamHasItsOwn(t *testing.T) {
	t.Parallel()
	text, _ := updated(t, azureWorkflow(), "")
	login := map[string]string{"vars.AZURE_CLIENT_ID": "job", "vars.AZURE_TENANT_ID": "tenant", "vars.AZURE_SUBSCRIPTION_ID": "subscription"}
	own := map[string]string{"env.ARM_CLIENT_ID": "own", "env.ARM_TENANT_ID": "t", "env.ARM_SUBSCRIPTION_ID": "s"}
	for name, test := range map[string]struct {
		login, env map[string]string
		// want is ARM_USE_OIDC, and the client, the tenant and the subscription.
		want string
	}{
		"the generated login":       {login, nil, "true job tenant subscription"},
		"no login":                  {nil, nil, "false   "},
		"own credentials":           {nil, own, "false own t s"},
		"own beside the login":      {login, own, "false own t s"},
		"a managed identity":        {login, map[string]string{"env.ARM_USE_MSI": "true"}, "false  tenant subscription"},
		"another subscription":      {login, map[string]string{"env.ARM_SUBSCRIPTION_ID": "s"}, "true job tenant s"},
		"OIDC with an own identity": {nil, map[string]string{"env.ARM_USE_OIDC": "true", "env.ARM_CLIENT_ID": "own"}, "true own  "},
	} {
		context := map[string]string{}
		maps.Copy(context, test.login)
		maps.Copy(context, test.env)
		var got []string
		for _, variable := range []string{"ARM_USE_OIDC", "ARM_CLIENT_ID", "ARM_TENANT_ID", "ARM_SUBSCRIPTION_ID"} {
			got = append(got, evaluate(actionStep(t, text, "deploy-production").Env[variable], context))
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%s: want %q, got %q", name, test.want, got)
		}
	}
}

func TestUpdateAddsTheAzureSettingsOnce(t *testing.T) {
	t.Parallel()
	plain, _ := updated(t, exampleWorkflow(), "")
	fresh, _ := updated(t, azureWorkflow(), "")
	const inputs = "        with:\n          operation: deliver\n          environment: production\n"
	for name, test := range map[string]struct {
		existing  string
		driverEnv any
		usesOIDC  bool
	}{
		"the first Azure Unit": {plain, tokenVariables, true},
		"the team's driver-env": {edit(t, plain, inputs, inputs+"          driver-env: GITHUB_TOKEN\n"),
			"GITHUB_TOKEN, " + tokenVariables, true},
		"the team passes the token": {edit(t, plain, inputs, inputs+"          driver-env: "+tokenVariables+"\n"),
			tokenVariables, true},
		"credentials in the step":     {edit(t, plain, inputs, "        env: {ARM_USE_MSI: 'true'}\n"+inputs), nil, false},
		"credentials in the job":      {edit(t, plain, "  deploy-production:\n", "  deploy-production:\n    env: {ARM_CLIENT_ID: own}\n"), nil, false},
		"credentials in the workflow": {edit(t, plain, "\nenv:\n", "\nenv:\n  ARM_CLIENT_ID: own\n"), nil, false},
		"the team withheld the token": {strings.ReplaceAll(fresh, "          driver-env: "+tokenVariables+"\n", ""), nil, true},
	} {
		text, _ := updated(t, azureWorkflow(), test.existing)
		got := actionStep(t, text, "deploy-production")
		if got.With["driver-env"] != test.driverEnv || (got.Env["ARM_USE_OIDC"] != "") != test.usesOIDC || strings.Contains(text, "env: {}") {
			t.Errorf("%s: want driver-env %v and OIDC %t, got %v", name, test.driverEnv, test.usesOIDC, got)
		}
	}
}

func TestANewSecretReplacesTheAzureSetting(t *testing.T) {
	t.Parallel()
	existing, _ := updated(t, azureWorkflow(), "")
	text, _ := updated(t, azureWorkflow("ARM_CLIENT_ID"), existing)
	if got := actionStep(t, text, "check").Env["ARM_CLIENT_ID"]; !strings.Contains(got, "secrets.ARM_CLIENT_ID") {
		t.Errorf("want plans to get the secret, got %q", got)
	}
}
