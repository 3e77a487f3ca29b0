package terraform_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

// The ID stands for a secret that the plan does not know. The first check passes in the apply, and the others fail. In the last one, a provider
// quotes the secret.
func TestDeploymentHasTheChecksOfItsApply(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	check := func(name, operator, message string) string {
		return "check \"" + name + "\" {\n  assert {\n    condition = terraform_data.a.id " + operator + " \"never\"\n    error_message = " + message + "\n  }\n}\n"
	}
	module := backendBlock + "\nresource \"terraform_data\" \"a\" {}\noutput \"id\" { value = terraform_data.a.id }\n" +
		check("passes", "!=", `"It passes."`) + check("plain", "==", `"The site is unhealthy."`) +
		check("quoting", "==", `"It is ${terraform_data.a.id}.\nWarning: ${terraform_data.a.id} is weak."`) + `
resource "terraform_data" "secret" { input = sensitive("key-${terraform_data.a.id}") }
check "provider" {
  data "terraform_remote_state" "s" { backend = nonsensitive(terraform_data.secret.input) }
  assert {
    condition     = data.terraform_remote_state.s.workspace != ""
    error_message = "It has no workspace."
  }
}`
	withEachTool(t, func(t *testing.T, tool string) {
		f := newFixture(t, map[string]string{"main.tf": module})
		d := newDriver(t, func(o *terraform.Options) { o.Tool, o.Mask = tool, driver.NewMasker() })
		result := mustReconcile(t, d, f.with("{backend: BACKEND, variables: {}, observeOutputs: [id]}"))
		id, got := result.Result.Path("outputs", "id").Str(), strings.Join(result.Warnings, "\n")
		for _, want := range []string{"The site is unhealthy.", "It is ${terraform_data.a.id}.", `in check "plain"`, "no backend type named"} {
			if !strings.Contains(got, want) {
				t.Errorf("want %q in:\n%s", want, got)
			}
		}
		for _, unwanted := range []string{id, "known after apply", "passes"} {
			if strings.Contains(got, unwanted) {
				t.Errorf("want no %q in:\n%s", unwanted, got)
			}
		}
	})
}
