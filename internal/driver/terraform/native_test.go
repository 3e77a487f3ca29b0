package terraform_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

const plainSpec = "{backend: BACKEND, variables: {}, observeOutputs: []}"

func readFile(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func mustReconcile(t *testing.T, d *terraform.Driver, u driver.Unit) driver.Result {
	t.Helper()
	result, err := d.Reconcile(t.Context(), u)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// The tool runs behind a wrapper that records subcommands and turns exit code 2 into 0.
func TestOnlyNecessaryCommandsRun(t *testing.T) {
	t.Parallel()
	withEachTool(t, func(t *testing.T, tool string) {
		wrapper := filepath.Join(t.TempDir(), filepath.Base(tool))
		gittest.Program(t, wrapper, fmt.Sprintf("#!/bin/sh\n[ $1 != init ] || : > \"$0.calls\"\necho $1 >> \"$0.calls\"\n%q \"$@\" || [ $? = 2 ]\n", tool))
		f := newFixture(t, map[string]string{"main.tf": backendBlock + `resource "terraform_data" "a" { input = sensitive("` + canary + `") }`})
		const dependent = "depends_on = [terraform_data.a]"
		for _, step := range []struct{ name, body, output, want, inState string }{
			{"create", "", "1", "init plan show apply", canary},
			{"no change", "", "1", "init plan", canary},
			{"only an output changes", "", "12345", "init plan show apply", "12345"},
			{"only the state changes", dependent, "12345", "init plan apply", "dependencies"},
		} {
			f.write(map[string]string{"b.tf": fmt.Sprintf("resource \"terraform_data\" \"b\" { %s }\noutput \"o\" { value = %s }\n", step.body, step.output)})
			mask := driver.NewMasker()
			d := newDriver(t, func(o *terraform.Options) { o.Tool, o.Mask = wrapper, mask })
			result := mustReconcile(t, d, f.with("{backend: BACKEND, variables: {}, observeOutputs: [o]}"))
			if diff := cmp.Diff(strings.Fields(step.want), strings.Fields(readFile(t, wrapper+".calls"))); diff != "" {
				t.Errorf("%s: commands (-want +got):\n%s", step.name, diff)
			}
			if got := jsonOf(result.Result.Path("outputs", "o")); got != step.output {
				t.Errorf("%s: want output %s, got %s", step.name, step.output, got)
			}
			if !strings.Contains(readFile(t, f.StateFile), step.inState) {
				t.Errorf("%s: the state lacks %q", step.name, step.inState)
			}
			if mask.String(canary) == canary {
				t.Errorf("%s: the sensitive attribute is not redacted", step.name)
			}
		}
	})
}

func TestVariablesReachEveryCommand(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ tool, value, source string }{
		"ephemeral":     {"terraform", "x", `variable "v" { ephemeral = true }`},
		"module source": {"tofu", "../m", "variable \"v\" {}\nmodule \"m\" { source = var.v }"},
		"encryption": {"tofu", "a-passphrase-for-the-test", `variable "v" {}
terraform {
  encryption {` + strings.ReplaceAll(keyOfPassphrase, "var.passphrase", "var.v") + `
    state { method = method.aes_gcm.m }
    plan { method = method.aes_gcm.m }
  }
}`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, map[string]string{"main.tf": backendBlock + `output "o" { value = 1 }`, "v.tf": test.source, "../m/main.tf": ""})
			d := newDriver(t, func(o *terraform.Options) { o.Tool = hosttest.Tool(t, test.tool) })
			spec := "{backend: BACKEND, variables: {v: " + test.value + "}, observeOutputs: [o]}"
			result := mustReconcile(t, d, f.with(spec))
			if got := jsonOf(result.Result.Get("outputs")); got != `{"o":1}` {
				t.Errorf("outputs: got %s", got)
			}
			f.unit.Previous.Result = result.Result
			if _, err := d.Destroy(t.Context(), f.with(spec)); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestSetupWrapperIsBypassed(t *testing.T) {
	t.Parallel()
	for name, variable := range map[string]string{"terraform": "TERRAFORM_CLI_PATH", "tofu": "TOFU_CLI_PATH"} {
		bin := t.TempDir()
		program(t, bin, name, "the wrapper", "")
		program(t, bin, name+"-bin", "the tool", "")
		d := terraform.New(terraform.Options{Env: []string{"PATH=" + bin, variable + "=" + bin}})
		_, err := d.Plan(t.Context(), newFixture(t, nil).with(plainSpec))
		if e := driverError(t, err); !strings.Contains(e.Detail, "I am the tool") {
			t.Errorf("%s: got %v", name, e)
		}
	}
}

func TestTeardownGetsEphemeralVariablesOfDestroyArguments(t *testing.T) {
	t.Parallel()
	withEachTool(t, func(t *testing.T, tool string) {
		f := newFixture(t, map[string]string{"main.tf": backendBlock + "variable \"v\" { ephemeral = true }\nresource \"terraform_data\" \"x\" {}"})
		d := newDriver(t, func(o *terraform.Options) {
			o.Tool, o.Env = tool, append(o.Env, "TF_CLI_ARGS_destroy=-refresh=false -var 'v=a b'")
		})
		mustReconcile(t, d, f.with("{backend: BACKEND, variables: {v: x}, observeOutputs: []}"))
		if _, err := d.Destroy(t.Context(), f.with(plainSpec)); err != nil || f.resources() != 0 {
			t.Errorf("got %v and %d resources", err, f.resources())
		}
	})
}
