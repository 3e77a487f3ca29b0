package terraform_test

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/base/install"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/relay"
)

func TestMain(m *testing.M) {
	if code, ok := relay.Forward(os.Args, os.Environ(), os.Stdout, os.Stderr); ok {
		os.Exit(code)
	}
	_ = os.Setenv("GORACE", "atexit_sleep_ms=0") // or each relayed call would sleep for a second
	m.Run()
}

const (
	terragruntSpec = "{terragrunt: {}, backend: {}, variables: {}, observeOutputs: []}"
	// netState has the outputs id and tags.
	netState = `{"version": 4, "terraform_version": "1.0.0", "serial": 1, "lineage": "net", "outputs": {
		"id": {"value": "real-id", "type": "string"}, "tags": {"value": {"team": "a"}, "type": ["map", "string"]}}}`
)

// needProgram returns the path of a program that CI must have.
func needProgram(t *testing.T, name string) string {
	t.Helper()
	path, err := driver.LookPath(baseEnv(), name)
	if err != nil {
		hosttest.Missing(t, "%v; hack/test.sh --all installs it", err)
	}
	return path
}

// newTerragruntFixture writes a Terragrunt unit that stores its input v, and beside it the units net, which is deployed, and new.
// STATES in the configuration is the directory of the states.
func newTerragruntFixture(t *testing.T, configuration string) *fixture {
	t.Helper()
	needProgram(t, "terragrunt")
	f := newFixture(t, nil)
	states := filepath.Dir(f.StateFile)
	remoteState := func(name string) string {
		return fmt.Sprintf("remote_state {\n  backend = \"local\"\n  config = { path = %q }\n}\n", filepath.Join(states, name+".tfstate"))
	}
	if !strings.Contains(configuration, "remote_state") {
		configuration += "\n" + remoteState("x")
	}
	f.write(map[string]string{
		"terragrunt.hcl": strings.ReplaceAll(configuration, "STATES", states),
		"main.tf":        backendBlock + `variable "v" { default = "default" }` + "\n" + `resource "terraform_data" "a" { input = var.v }`,
		"../net/main.tf": backendBlock, "../net/terragrunt.hcl": remoteState("net"), "../../state/net.tfstate": netState,
		"../new/main.tf": backendBlock, "../new/terragrunt.hcl": remoteState("new"),
	})
	return f
}

func (f *fixture) stateText() string {
	data, _ := os.ReadFile(f.StateFile)
	return string(data)
}

func dependencyOn(dir string, settings ...string) string {
	return fmt.Sprintf("dependency \"d\" {\nconfig_path = %q\n%s\n}\n", dir, strings.Join(settings, "\n"))
}

func TestTerragruntMockOutputsAreNeverApplied(t *testing.T) {
	t.Parallel()
	const mocks = `mock_outputs = { id = "mock-id-1", extra = "mock-extra", tags = { cost = "mock-cost" } }`
	use := func(output string) string { return "inputs = { v = dependency.d.outputs." + output + " }\n" }
	d := newDriver(t, nil)
	for name, c := range map[string]struct{ configuration, refused, applied string }{
		"dependency without outputs": {configuration: dependencyOn("../new", mocks) + use("id"), refused: "mock outputs of the dependency new"},
		"merged": {configuration: dependencyOn("../net", mocks, `mock_outputs_merge_strategy_with_state = "shallow"`) + use("extra"),
			refused: "of the dependency net (extra)"},
		"merged deeply": {configuration: dependencyOn("../net", mocks, `mock_outputs_merge_strategy_with_state = "deep_map_only"`) + use("tags.cost"),
			refused: "of the dependency net (extra, tags)"},
		"skip_outputs": {configuration: dependencyOn("../net", mocks, "skip_outputs = true") + use("id"), refused: "mock outputs of the dependency net"},
		"in a file that is read": {configuration: `locals { shared = read_terragrunt_config("shared.hcl") }` + "\ninputs = local.shared.inputs\n",
			refused: "mock outputs of the dependency new"},
		"unused, only for the order":        {configuration: dependencyOn("../new", mocks) + "inputs = { v = \"own ${uuid()}\" }\n", applied: `"own `},
		"unused, merged":                    {configuration: dependencyOn("../net", mocks, "mock_outputs_merge_with_state = true") + use("id"), applied: "real-id"},
		"defaults of a disabled dependency": {configuration: dependencyOn("../new", mocks, "enabled = false") + use("id"), applied: "mock-id-1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newTerragruntFixture(t, c.configuration)
			f.write(map[string]string{"shared.hcl": dependencyOn("../new", mocks) + use("id")})
			_, err := d.Reconcile(t.Context(), f.with(terragruntSpec))
			if c.refused != "" && (err == nil || !strings.Contains(err.Error(), c.refused) || f.state() != nil) {
				t.Errorf("want an error with %q and no state, got %v and %s", c.refused, err, f.stateText())
			}
			if c.applied != "" && (err != nil || !strings.Contains(f.stateText(), c.applied)) {
				t.Errorf("want %s applied, got %v and %s", c.applied, err, f.stateText())
			}
		})
	}
}

func TestTerragruntPlanReportsMissingLinksAndServesItsHooks(t *testing.T) {
	t.Parallel()
	f := newTerragruntFixture(t, dependencyOn("../net")+`dependencies { paths = ["../new"] }
download_dir = "STATES/cache"
inputs = { v = dependency.d.outputs.id }
terraform {
  extra_arguments "out" {
    commands  = ["plan"]
    arguments = ["-out", "tfplan"]
  }
  after_hook "policy" {
    commands = ["plan"]
    execute  = ["sh", "-c", "$TG_CTX_TF_PATH show -json tfplan | grep -q real-id && echo policy $(echo passed)"]
  }
}`)
	u := f.with(terragruntSpec + "\n  inputs: {net: net}")
	plan, err := newDriver(t, nil).Plan(t.Context(), u)
	if err != nil || plan.Changes.Create != 1 || plan.Inexact != "" {
		t.Fatalf("want an exact plan, got %+v and %v", plan, err)
	}
	if len(plan.Warnings) != 1 || !strings.Contains(plan.Warnings[0], "new: {fromReceipt: {unit: NAME, pointer: /applied/path, dryFallback: new}}") {
		t.Errorf("want one warning, about new; got %q", plan.Warnings)
	}
	if !strings.Contains(f.Log.String(), "policy passed") {
		t.Errorf("the hook did not read the plan:\n%s", f.Log)
	}
}

func TestTerragruntDependencyThatOnlyOrdersNeedsNoLink(t *testing.T) {
	t.Parallel()
	d := newDriver(t, nil)
	for setting, warnings := range map[string]int{"skip_outputs = true": 0, "skip_outputs = false": 1} {
		t.Run(setting, func(t *testing.T) {
			t.Parallel()
			f := newTerragruntFixture(t, dependencyOn("../net", setting))
			plan, err := d.Plan(t.Context(), f.with(terragruntSpec+"\n  dependsOn: [net]"))
			if err != nil || len(plan.Warnings) != warnings {
				t.Errorf("want %d warnings, got %q and %v", warnings, plan.Warnings, err)
			}
		})
	}
}

func TestTerragruntDeploymentUsesTheSettingsOfPlan(t *testing.T) {
	t.Parallel()
	block := func(kind, name, commands, settings string) string {
		return fmt.Sprintf("%s %q {\ncommands = [%s]\n%s\n}\n", kind, name, commands, settings)
	}
	const plan, apply = `"plan"`, `"apply"`
	saved := block("extra_arguments", "out", plan, `arguments = ["-out=tfplan", "-var", "v=of-plan"]`)
	policy := func(allowed string) string {
		return block("after_hook", "policy", plan, `execute = ["sh", "-c", "$TG_CTX_TF_PATH show -json tfplan | grep -q `+allowed+`"]`)
	}
	d := newDriver(t, nil)
	for name, c := range map[string]struct{ blocks, applied string }{
		"arguments and a policy that passes": {saved + policy("of-plan"), "of-plan"},
		"a policy that fails":                {saved + policy("something-else"), ""},
		"environment variables":              {block("extra_arguments", "e", plan, `env_vars = { TF_VAR_v = "of-env" }`), "of-env"},
		"the arguments of apply still win":   {saved + block("extra_arguments", "a", apply, `arguments = ["-var=v=of-apply"]`), "of-apply"},
		"hooks of both commands": {block("before_hook", "a", apply, `execute = ["sh", "-c", "printf 'v = \"first' > part"]`) +
			block("before_hook", "p", plan, `execute = ["sh", "-c", "(cat part; echo '-second\"') > built.auto.tfvars"]`), "first-second"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newTerragruntFixture(t, "terraform {\n"+c.blocks+"}")
			_, err := d.Reconcile(t.Context(), f.with(terragruntSpec))
			if c.applied == "" && (err == nil || f.state() != nil) || c.applied != "" && (err != nil || !strings.Contains(f.stateText(), c.applied)) {
				t.Errorf("want %q applied, got %v and %s\n%s", c.applied, err, f.stateText(), f.Log)
			}
		})
	}
}

func TestOverriddenVariablesOfTheJobAreWarnedOf(t *testing.T) {
	t.Parallel()
	f := newFixture(t, map[string]string{"main.tf": backendBlock +
		"variable \"size\" {}\nvariable \"zone\" {}\nvariable \"same\" {}\nvariable \"job\" {}\nvariable \"tags\" { type = list(string) }\n"})
	u := f.with("{backend: BACKEND, variables: {size: tiny, same: 3, tags: [a]}, observeOutputs: []}")
	u.Env = driver.Overrides{"TF_VAR_zone=b"}
	plan, err := newDriver(t, func(o *terraform.Options) {
		o.Env = append(o.Env, "TF_VAR_size=large", "TF_VAR_zone=a", "TF_VAR_same=3", "TF_VAR_job=x", `TF_VAR_tags=[ "a" ]`)
	}).Plan(t.Context(), u)
	got := strings.Join(plan.Warnings, "\n")
	if err != nil || len(plan.Warnings) != 2 || !strings.Contains(got, "TF_VAR_size") || !strings.Contains(got, "TF_VAR_zone") {
		t.Errorf("want warnings about size and zone, got %v and:\n%s", err, got)
	}
}

func TestTerragruntFailures(t *testing.T) {
	t.Parallel()
	const failsOnce = `resource "terraform_data" "flaky" {
  provisioner "local-exec" { command = "test -e tried || { touch tried; echo temporary outage; exit 1; }" }
}`
	const retries = "errors {\nretry \"r\" {\nretryable_errors = [\".*temporary outage.*\"]\nmax_attempts = 2\nsleep_interval_sec = 1\n}\n}\n"
	const failingHook = "terraform {\nafter_hook \"h\" {\ncommands = [\"apply\"]\nexecute = [\"false\"]\n}\n}"
	suppressed := strings.Replace(failsOnce, "temporary outage", `${sensitive("temporary")} outage ${upper("canary")}`, 1)
	d := newDriver(t, nil)
	for name, c := range map[string]struct {
		configuration, module, want string
		destroy                     bool
	}{
		"its retry rules apply":      {module: failsOnce, configuration: retries},
		"also to suppressed output":  {module: suppressed, configuration: retries},
		"a hook fails after a retry": {module: suppressed, configuration: retries + failingHook, want: "terragrunt apply"},
		"an ignored error still fails": {module: failsOnce, want: "temporary outage",
			configuration: "errors {\nignore \"i\" {\nignorable_errors = [\".*temporary outage.*\"]\n}\n}"},
		"a failed after hook fails":        {want: "terragrunt apply", configuration: failingHook},
		"an excluded unit is not deployed": {configuration: "exclude {\nif = true\nno_run = true\nactions = [\"all\"]\n}", want: "Terragrunt skipped infra"},
		"prevent_destroy":                  {configuration: "prevent_destroy = true", destroy: true, want: "prevent_destroy"},
		"a state in the checkout": {want: "has the path infra/x.tfstate in the checkout",
			configuration: "remote_state {\nbackend = \"local\"\nconfig = { path = \"${get_terragrunt_dir()}/x.tfstate\" }\n}"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newTerragruntFixture(t, c.configuration)
			f.write(map[string]string{"more.tf": c.module})
			var err error
			if c.destroy {
				_, err = d.Destroy(t.Context(), f.with(terragruntSpec))
			} else {
				_, err = d.Reconcile(t.Context(), f.with(terragruntSpec))
			}
			if err != nil && strings.Contains(err.Error(), "CANARY") {
				t.Errorf("the error has suppressed output: %v", err)
			}
			if c.want == "" && (err != nil || f.resources() != 2) || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
				t.Errorf("want %q, got %v\n%s", c.want, err, f.Log)
			}
			if strings.Contains(f.Log.String(), "relayed-by") {
				t.Errorf("the log shows the relay's command line:\n%s", f.Log)
			}
		})
	}
}

// Terragrunt must not retry after the backend rejected a state: the next attempt would create the resources again.
func TestTerragruntUnsavedStateIsKept(t *testing.T) {
	t.Parallel()
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(map[bool]int{true: http.StatusNotFound, false: http.StatusForbidden}[r.Method == http.MethodGet])
	}))
	defer backend.Close()
	f := newTerragruntFixture(t, fmt.Sprintf("remote_state {\nbackend = \"http\"\nconfig = { address = %q }\n}\n", backend.URL)+
		"errors {\nretry \"r\" {\nretryable_errors = [\".*\"]\nmax_attempts = 2\nsleep_interval_sec = 1\n}\n}")
	f.write(map[string]string{"main.tf": "terraform {\n  backend \"http\" {}\n}\nresource \"terraform_data\" \"a\" {}\n"})
	u := f.with(terragruntSpec)
	u.KeepDir = t.TempDir()
	_, err := newDriver(t, nil).Reconcile(t.Context(), u)
	left := driver.LeftoverOf(err)
	if left == nil || !left.Blocks || !strings.Contains(left.Next, " infra -- state push "+filepath.Join(u.KeepDir, "errored.tfstate")) {
		t.Fatalf("want a saved state, got %+v from %v", left, err)
	}
	if n := strings.Count(f.Log.String(), "terraform_data.a: Creation complete"); n != 1 {
		t.Errorf("want the resource created once, got %d times", n)
	}
}

func TestTerragruntIsInstalledByVersion(t *testing.T) {
	t.Parallel()
	asset := "terragrunt_" + runtime.GOOS + "_" + runtime.GOARCH
	program := fmt.Sprintf("#!/bin/sh\necho downloaded terragrunt\nexec %q \"$@\"\n", needProgram(t, "terragrunt"))
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch dir, name := path.Split(r.URL.Path); {
		case name == "SHA256SUMS":
			_, _ = fmt.Fprintf(w, "%x  %s\n", sha256.Sum256([]byte(program)), asset)
		case name == asset && dir == "/gruntwork-io/terragrunt/releases/download/v9.0.1/":
			_, _ = io.WriteString(w, program)
		default:
			_, _ = io.WriteString(w, program+"# damaged\n")
		}
	}))
	defer site.Close()
	d := newDriver(t, func(o *terraform.Options) { o.Releases = install.NewInstaller(t.TempDir(), site.URL) })
	f := newTerragruntFixture(t, "")
	f.write(map[string]string{"../.terragrunt-version": "9.0.1\n"})
	if _, err := d.Reconcile(t.Context(), f.with(terragruntSpec)); err != nil || f.resources() != 1 || !strings.Contains(f.Log.String(), "downloaded terragrunt") {
		t.Errorf("want a deployment by the downloaded program, got %v\n%s", err, f.Log)
	}
	_, err := d.Plan(t.Context(), f.with(strings.Replace(terragruntSpec, "{}", "{version: 9.0.2}", 1)))
	if err == nil || !strings.Contains(err.Error(), "but SHA256SUMS lists") {
		t.Errorf("want the damaged download refused, got %v", err)
	}
}
