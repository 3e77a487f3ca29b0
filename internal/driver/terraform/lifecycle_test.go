package terraform_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/mod/semver"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

func newTerraform(t *testing.T) string {
	t.Helper()
	tool := os.Getenv("GITOPSCTR_TEST_NEW_TERRAFORM")
	if tool == "" {
		hosttest.Missing(t, "GITOPSCTR_TEST_NEW_TERRAFORM")
	}
	return tool
}

// versionFinder is shared by all tests, because it asks each tool only once.
var versionFinder = tools.NewFinder(tools.Options{Env: baseEnv()})

func toolVersion(t *testing.T, tool string) string {
	t.Helper()
	version, err := versionFinder.Version(t.Context(), tools.At(nil, tool), "", "")
	if err != nil {
		t.Fatal(err)
	}
	return version
}

// since holds the first release of each tool that has a feature.
type since map[tools.Product]string

// run runs a test with each installed tool that has the feature. The nightly run with the newest tools reaches the later features.
func (s since) run(t *testing.T, name string, test func(t *testing.T, tool string)) {
	t.Helper()
	installed := map[tools.Product]string{tools.Terraform: newTerraform(t), tools.OpenTofu: hosttest.Tool(t, "tofu")}
	for product, first := range s {
		if semver.Compare("v"+toolVersion(t, installed[product]), "v"+first) < 0 {
			t.Logf("not tested: %s needs %s %s", name, product, first)
			continue
		}
		t.Run(name+" with "+string(product), func(t *testing.T) {
			t.Parallel()
			test(t, installed[product])
		})
	}
}

// names returns the names of the resources in the state.
func (f *fixture) names() string {
	f.t.Helper()
	state, err := document.DecodeLenient("state.json", []byte(f.stateText()))
	if err != nil {
		f.t.Fatal(err)
	}
	var names []string
	for _, r := range state.Get("resources").Items() {
		names = append(names, r.Get("name").Str())
	}
	return strings.Join(names, " ")
}

// runNatively runs a program in the module, without the driver.
func (f *fixture) runNatively(env []string, program string, args ...string) error {
	command := exec.CommandContext(f.t.Context(), program, args...)
	command.Dir = f.Module
	command.Env = tools.Environment(slices.Concat(realEnv(f.t), env))
	command.Stdout = f.Log
	command.Stderr = f.Log
	return command.Run()
}

// dataWith returns a resource with the given lifecycle arguments.
func dataWith(name, lifecycle string) string {
	return fmt.Sprintf("resource \"terraform_data\" %q {\nlifecycle {\n%s\n}\n}\n", name, lifecycle)
}

// touchAction creates the file "ran" in the module.
var touchAction = requireProvider("local") + `action "local_command" "touch" {
  config {
    command   = "touch"
    arguments = ["ran"]
  }
}
`

func trigger(event, condition string) string {
	return fmt.Sprintf("action_trigger {\nevents = [%s]\ncondition = %s\nactions = [action.local_command.touch]\n}", event, condition)
}

// A lifecycleResult is the effect of an apply or a teardown.
type lifecycleResult struct {
	Resources string
	// Ran reports that an action or a provisioner has created the file "ran".
	Ran, Failed bool
}

func (f *fixture) resultOf(err error) lifecycleResult {
	_, missing := os.Stat(filepath.Join(f.Module, "ran"))
	return lifecycleResult{Resources: f.names(), Ran: missing == nil, Failed: err != nil}
}

func TestLifecycleSettingsHaveTheirNativeResults(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	const onDestroy = "provisioner \"local-exec\" {\nwhen = destroy\ncommand = \"touch ran\"\n}\n"
	plain := dataWith("a", "")
	kept := dataWith("a", "destroy = false")
	for name, c := range map[string]struct {
		since since
		// before is deployed first. Then after is deployed or, if it is "", the Unit is torn down.
		before, after, destroyArgs string
		changes                    string
		want                       lifecycleResult
	}{
		"enabled": {since: since{tools.OpenTofu: "1.11"}, before: plain, after: dataWith("a", "enabled = false") + dataWith("b", "enabled = true"),
			changes: "1 to create, 1 to destroy", want: lifecycleResult{Resources: "b"}},
		"from count to enabled": {since: since{tools.OpenTofu: "1.11"}, before: `resource "terraform_data" "a" { count = 1 }`,
			after: dataWith("a", "enabled = true"), changes: "1 to move", want: lifecycleResult{Resources: "a"}},
		"removed and destroyed": {since: since{tools.OpenTofu: "1.10"}, before: plain, changes: "1 to destroy", want: lifecycleResult{Ran: true},
			after: "removed {\nfrom = terraform_data.a\nlifecycle { destroy = true }\n" + onDestroy + "}"},
		"an action": {since: since{tools.Terraform: "1.14"}, before: touchAction + plain, changes: "1 to create",
			after: touchAction + plain + dataWith("b", trigger("after_create", "true")), want: lifecycleResult{Resources: "a b", Ran: true}},
		"a variable in prevent_destroy": {since: since{tools.OpenTofu: "1.12"}, want: lifecycleResult{Resources: "a", Failed: true},
			before: "variable \"keep\" { default = true }\n" + dataWith("a", "prevent_destroy = var.keep")},
		"a kept resource that is removed": {since: since{tools.OpenTofu: "1.12"}, before: kept, after: "# empty", changes: "1 to forget"},
		"a kept resource that is replaced": {since: since{tools.OpenTofu: "1.12.4"}, before: kept, changes: "1 to replace",
			after: strings.Replace(kept, "{\n", "{\ntriggers_replace = 1\n", 1), want: lifecycleResult{Resources: "a"}},
		"a kept resource in a teardown": {since: since{tools.OpenTofu: "1.12"}, before: kept, want: lifecycleResult{Failed: true}},
		"-suppress-forget-errors":       {since: since{tools.OpenTofu: "1.12"}, before: kept, destroyArgs: "-suppress-forget-errors"},
	} {
		c.since.run(t, name, func(t *testing.T, tool string) {
			env := []string{mirrorSetting(t, scriptMirror(t)), "TF_CLI_ARGS_destroy=" + c.destroyArgs}
			native := newFixture(t, map[string]string{"main.tf": backendBlock + c.before})
			for _, args := range [][]string{{"init", "-backend-config=path=" + native.StateFile}, {"apply", "-auto-approve"}} {
				if err := native.runNatively(env, tool, args...); err != nil {
					t.Fatalf("%v:\n%s", err, native.Log)
				}
			}
			f := newFixture(t, map[string]string{"main.tf": backendBlock + c.before, "../../state/x.tfstate": native.stateText()})
			d := newDriver(t, func(o *terraform.Options) { o.Tool, o.Env = tool, append(o.Env, env...) })
			var nativeErr, err error
			if c.after == "" {
				nativeErr = native.runNatively(env, tool, "destroy", "-auto-approve")
				_, err = d.Destroy(t.Context(), f.with(plainSpec))
			} else {
				native.write(map[string]string{"main.tf": backendBlock + c.after})
				f.write(map[string]string{"main.tf": backendBlock + c.after})
				nativeErr = native.runNatively(env, tool, "apply", "-auto-approve")
				if got := mustReconcile(t, d, f.with(plainSpec)).Changes.String(); got != c.changes {
					t.Errorf("want %s, got %s", c.changes, got)
				}
			}
			if diff := cmp.Diff(c.want, native.resultOf(nativeErr)); diff != "" {
				t.Errorf("the tool (-want +got):\n%s\n%s", diff, native.Log)
			}
			if diff := cmp.Diff(c.want, f.resultOf(err)); diff != "" {
				t.Errorf("the driver (-want +got):\n%s\n%s", diff, f.Log)
			}
		})
	}
}

// An argument that needs a known value must not hide the other effects of an unknown one.
func TestArgumentsThatNeedKnownValuesKeepThePlan(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	const variable = "variable \"v\" {}\n"
	for name, c := range map[string]struct {
		since  since
		source string
	}{
		"for_each of a module": {since{tools.OpenTofu: "1.9"}, variable + "module \"m\" {\nsource = \"./m\"\nfor_each = toset([var.v])\n}"},
		"enabled":              {since{tools.OpenTofu: "1.11"}, variable + dataWith("a", `enabled = var.v != ""`)},
		"enabled of a module":  {since{tools.OpenTofu: "1.11"}, variable + "module \"m\" {\nsource = \"./m\"\nlifecycle { enabled = var.v != \"\" }\n}"},
		"prevent_destroy": {since{tools.OpenTofu: "1.12"}, variable +
			"resource \"terraform_data\" \"a\" {\ntriggers_replace = var.v\nlifecycle { prevent_destroy = var.v == \"prod\" }\n}"},
		"the condition of an action": {since{tools.Terraform: "1.14"}, variable + touchAction +
			"resource \"terraform_data\" \"a\" {\ninput = var.v\nlifecycle {\n" + trigger("after_update", `var.v != ""`) + "\n}\n}"},
		"the source of a module": {since{tools.Terraform: "1.15", tools.OpenTofu: "1.12"},
			"variable \"v\" { const = true }\nmodule \"m\" { source = \"./${var.v}\" }"},
	} {
		c.since.run(t, name, func(t *testing.T, tool string) {
			f := newFixture(t, map[string]string{"more.tf": c.source, "m/main.tf": "",
				"main.tf": backendBlock + `resource "terraform_data" "database" { triggers_replace = var.v }`})
			d := newDriver(t, func(o *terraform.Options) { o.Tool, o.Env = tool, append(o.Env, mirrorSetting(t, scriptMirror(t))) })
			const spec = "{backend: BACKEND, variables: {v: m}, observeOutputs: []}"
			mustReconcile(t, d, f.with(spec))
			f.unit.Unknown = []string{"/terraform/variables/v"}
			plan, err := d.Plan(t.Context(), f.with(spec))
			if err != nil || !strings.Contains(plan.Text, "terraform_data.database must be replaced") || plan.Inexact == "" {
				t.Errorf("want an inexact plan that replaces the database, got %v and %q:\n%s", err, plan.Warnings, plan.Text)
			}
		})
	}
}

func TestOptionalRemoteStatesGetPlannedOutputs(t *testing.T) {
	t.Parallel()
	d := newDriver(t, func(o *terraform.Options) { o.Tool = hosttest.Tool(t, "tofu") })
	producer := newFixture(t, map[string]string{"main.tf": backendBlock + `output "id" { value = "planned-id" }`})
	produced, err := d.Plan(t.Context(), producer.with(plainSpec))
	if err != nil {
		t.Fatal(err)
	}
	const state = "data \"terraform_remote_state\" %q {\nbackend = \"local\"\nconfig = { path = %q }\nlifecycle { enabled = %t }\n}\n"
	f := newFixture(t, map[string]string{"main.tf": backendBlock +
		fmt.Sprintf(state, "on", producer.StateFile, true) + fmt.Sprintf(state, "off", producer.StateFile, false) +
		`output "o" { value = "${data.terraform_remote_state.on.outputs.id} ${data.terraform_remote_state.off == null}" }`})
	f.unit.Upstream.States = []driver.PlannedState{produced.State}
	if plan, err := d.Plan(t.Context(), f.with(plainSpec)); err != nil || !strings.Contains(plan.Text, "planned-id true") {
		t.Errorf("want the planned output and a disabled state, got %v:\n%s", err, plan.Text)
	}
}
