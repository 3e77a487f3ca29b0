package terraform_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// terragruntPet returns a Terragrunt unit whose provider is generated, and whose input comes from a dependency. settings is the
// content of its terraform block.
func terragruntPet(t *testing.T, tool, settings string) *cacheFixture {
	t.Helper()
	f := newCacheFixture(t, tool, 0, nil, smallProviders(t))
	f.spec = terragruntSpec
	f.fixture = newTerragruntFixture(t, dependencyOn("../net")+fmt.Sprintf(`
inputs = { v = dependency.d.outputs.id }
generate "provider" {
  path      = "provider.tf"
  if_exists = "overwrite"
  contents  = %q
}
terraform {
%s
}
`, requireProvider("random")+`provider "random" { alias = "generated" }`, settings))
	f.write(map[string]string{"pet.tf": `
variable "argument" { default = "none" }
variable "environment" { default = "none" }
resource "random_pet" "a" {
  provider = random.generated
  prefix   = "${var.v} ${var.argument} ${var.environment}"
}`})
	return f
}

// planHook returns a before_hook or after_hook of plan that runs a shell script.
func planHook(when, script string) string {
	return fmt.Sprintf("%s_hook \"h\" {\ncommands = [\"plan\"]\nexecute = [\"sh\", \"-ec\", %q]\n}\n", when, script)
}

func TestSchemaCacheKeepsPlansOfTerragrunt(t *testing.T) {
	t.Parallel()
	withCacheTools(t, onlyOpenTofu, func(t *testing.T, tool string) {
		const notReattached = `test -z "$TF_REATTACH_PROVIDERS"; `
		f := terragruntPet(t, tool, `
extra_arguments "a" {
  commands  = ["plan"]
  arguments = ["-var", "argument=flag", "-out=hook.plan"]
  env_vars  = { TF_VAR_environment = "variable" }
}
`+planHook("before", notReattached+`"$TG_CTX_TF_PATH" validate`)+planHook("after", notReattached+`"$TG_CTX_TF_PATH" show hook.plan`))
		f.comparePlans("real-id flag variable")
		f.expectStarts("native validate", "cached schema", "cached plan", "native show")

		// The deployment plans in a second Terragrunt. It has another relay, like another Unit, and still shares the schema.
		mustReconcile(t, f.cached, f.fresh())
		f.expectStarts("native validate", "cached plan", "native show", "native apply")
		if !strings.Contains(f.stateText(), "real-id flag variable") {
			t.Errorf("want the planned prefix in the state:\n%s", f.stateText())
		}
	})
}

func TestSchemaCacheNoticesHooksThatChangeProviders(t *testing.T) {
	t.Parallel()
	otherVersion := strings.Replace(requireProvider("random"), `" }`, `", version = "2.0.0" }`, 1)
	for name, test := range map[string]struct{ script, wantErr string }{
		"package":     {`echo >> $(ls .terraform/providers/*/*/random/*/*/terraform-provider-random)`, "checksums"},
		"lock file":   {`sed -i 's/h1:..../h1:AAAA/' .terraform.lock.hcl`, "checksums"},
		"requirement": {"echo '" + otherVersion + "' > provider.tf", "Inconsistent dependency lock file"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := terragruntPet(t, newTerraform(t), planHook("before", test.script))
			if _, err := f.cached.Plan(t.Context(), f.fresh()); err == nil || !strings.Contains(f.Log.String(), test.wantErr) {
				t.Errorf("want the tool's error about %q, got %v:\n%s", test.wantErr, err, f.Log)
			}
			f.expectStarts()
		})
	}
}

func TestSchemaCacheServesATerragruntApplyAfterAHarmlessInit(t *testing.T) {
	t.Parallel()
	f := terragruntPet(t, newTerraform(t), strings.Replace(planHook("before", `"$TG_CTX_TF_PATH" init`), "plan", "apply", 1))
	mustReconcile(t, f.cached, f.fresh())
	f.expectStarts("cached schema", "cached plan", "native apply")
}

// The hook runs after init, which therefore does not mention the overrides.
func TestSchemaCacheNoticesDevOverridesOfAHook(t *testing.T) {
	t.Parallel()
	withCacheTools(t, bothProducts, func(t *testing.T, tool string) {
		f := terragruntPet(t, tool, planHook("before", `cp tfrc "$TF_CLI_CONFIG_FILE"`))
		dirs, _ := filepath.Glob(filepath.Join(recordingMirror(t, map[string]string{"random/1.0.0": "random"}), "*/*/random/*/*"))
		f.write(map[string]string{
			"tfrc": fmt.Sprintf("provider_installation {\n  dev_overrides {\n    \"registry.terraform.io/hashicorp/random\" = %q\n  }\n}\n", dirs[0]),
		})
		if _, err := f.cached.Plan(t.Context(), f.fresh()); err != nil {
			t.Fatal(err)
		}
		f.expectStarts("cached schema", "cached plan", "native plan", "native show")
	})
}
