package terraform_test

import (
	"os"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

// Terraform 1.15 needs a constant variable in every command that loads the module, but only some of them accept -var-file.
func TestConstantVariableInAModuleSource(t *testing.T) {
	t.Parallel()
	tool := os.Getenv("GITOPSCTR_TEST_NEW_TERRAFORM")
	if tool == "" {
		hosttest.Missing(t, "GITOPSCTR_TEST_NEW_TERRAFORM must name Terraform 1.15 or later; hack/test.sh --all sets it")
	}
	f := newFixture(t, map[string]string{
		"main.tf":    backendBlock + "variable \"release\" {\n  type  = string\n  const = true\n}\nmodule \"m\" { source = \"./${var.release}\" }\n",
		"v2/main.tf": `resource "terraform_data" "a" { input = "from-v2" }`,
	})
	d := newDriver(t, func(o *terraform.Options) { o.Tool = tool })
	const spec = "{backend: BACKEND, variables: {release: v2}, observeOutputs: []}"
	if _, err := d.Reconcile(t.Context(), f.with(spec)); err != nil {
		t.Fatal(err)
	}
	for args, want := range map[string]string{"state pull": "from-v2", "taint module.m.terraform_data.a": "tainted", "state list": "module.m"} {
		var out, problems strings.Builder
		code, err := d.RunTool(t.Context(), f.with(spec), driver.Invocation{Args: strings.Fields(args), Stdout: &out, Stderr: &problems})
		if code != 0 || err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("%s: want %s, got exit code %d, %v and %s%s", args, want, code, err, &out, &problems)
		}
	}
	if _, err := d.Destroy(t.Context(), f.with(spec)); err != nil || f.resources() != 0 {
		t.Errorf("want an empty state, got %d resources and %v", f.resources(), err)
	}
}
