package terraform_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

// The job has only OpenTofu, which fails with its name once it runs. Terraform has written the lock file.
func TestToolThatNothingChoseTakesOverNoState(t *testing.T) {
	t.Parallel()
	const refused, runs = "OpenTofu would take over its state", "I am tofu"
	const runsInTerragrunt = "terragrunt apply: exit status 1" // it hides the output of the tool
	plan, deploy := errorOf((*terraform.Driver).Plan), errorOf((*terraform.Driver).Reconcile)
	for _, test := range []struct {
		name, fields, versions string
		terragrunt             string
		call                   driverCall
		want                   string
	}{
		{name: "a deployment", call: deploy, want: refused},
		{name: "a plan", call: plan, want: refused},
		{name: "a pin of both products", versions: "terraform latest\nopentofu latest\n", call: deploy, want: refused},
		{name: "Terragrunt", fields: "terragrunt: {}, ", terragrunt: "inputs = {}", call: deploy, want: refused},
		{name: "the advised field", fields: "tool: opentofu, ", call: deploy, want: runs},
		{name: "a version file", versions: "opentofu 1.5.0\n", call: deploy, want: runs},
		{name: "Terragrunt's setting", fields: "terragrunt: {}, ", terragrunt: `terraform_binary = "tofu"`, call: deploy, want: runsInTerragrunt},
		{name: "a drift check", call: errorOf((*terraform.Driver).Verify), want: runs},
		{name: "a teardown", call: errorOf((*terraform.Driver).Destroy), want: runs},
		{name: "a read of its outputs", call: errorOf((*terraform.Driver).ReadOutputs), want: runs},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			bin := t.TempDir()
			program(t, bin, "tofu", "tofu", "1.5.0")
			files := map[string]string{"main.tf": backendBlock, ".tool-versions": test.versions,
				".terraform.lock.hcl": `provider "registry.terraform.test/acme/x" {}`}
			if test.terragrunt != "" {
				hosttest.Long(t)
				if err := os.Symlink(needProgram(t, "terragrunt"), filepath.Join(bin, "terragrunt")); err != nil {
					t.Fatal(err)
				}
				files["terragrunt.hcl"] = test.terragrunt
			}
			d := terraform.New(terraform.Options{Env: []string{"PATH=" + bin, "HOME=" + t.TempDir()}})
			u := newFixture(t, files).with("{" + test.fields + "backend: {}, variables: {}, observeOutputs: []}")
			if err := test.call(t.Context(), d, u); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("want %q, got %v", test.want, err)
			}
		})
	}
}

// The job has both products, each of which fails with its name once it runs.
func TestOwnerOfTheStateRuns(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ name, fields, deployedBy, lockOf, want string }{
		{name: "a new Unit", want: "terraform"},
		{name: "a Receipt", deployedBy: "tofu 1.5.0", want: "tofu"},
		{name: "a lock file", lockOf: "opentofu", want: "tofu"},
		{name: "a Receipt beside an old lock file", deployedBy: "tofu 1.5.0", lockOf: "terraform", want: "tofu"},
		{name: "a choice", fields: "tool: terraform, ", deployedBy: "tofu 1.5.0", want: "terraform"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			bin := t.TempDir()
			program(t, bin, "tofu", "tofu", "1.5.0")
			program(t, bin, "terraform", "terraform", "1.5.0")
			d := terraform.New(terraform.Options{Env: []string{"PATH=" + bin, "HOME=" + t.TempDir()}})
			f := newFixture(t, map[string]string{"main.tf": backendBlock, ".terraform.lock.hcl": `provider "registry.` + test.lockOf + `.test/acme/x" {}`})
			for _, call := range []driverCall{errorOf((*terraform.Driver).Plan), errorOf((*terraform.Driver).Reconcile), errorOf((*terraform.Driver).Verify)} {
				u := f.with("{" + test.fields + "backend: {}, variables: {}, observeOutputs: []}")
				u.Previous.Tool = test.deployedBy
				if err := call(t.Context(), d, u); err == nil || !strings.Contains(err.Error(), "I am "+test.want) {
					t.Errorf("want %s to run, got %v", test.want, err)
				}
			}
		})
	}
}

// Terragrunt itself prefers OpenTofu, which here fails once it runs.
func TestOwnerOfTheStateRunsInTerragrunt(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	bin := t.TempDir()
	program(t, bin, "tofu", "tofu", "1.5.0")
	path, _ := driver.Lookup(baseEnv(), "PATH")
	needProgram(t, "terraform")
	d := terraform.New(terraform.Options{Env: append(baseEnv(), "PATH="+bin+string(filepath.ListSeparator)+path)})
	u := newTerragruntFixture(t, "").with(terragruntSpec)
	u.Previous.Tool = "terraform 1.5.0"
	if _, err := d.Plan(t.Context(), u); err != nil {
		t.Errorf("want Terraform to run, got %v", err)
	}
}

// A driverCall is a method of the driver without its result.
type driverCall func(context.Context, *terraform.Driver, driver.Unit) error

func errorOf[R any](method func(*terraform.Driver, context.Context, driver.Unit) (R, error)) driverCall {
	return func(ctx context.Context, d *terraform.Driver, u driver.Unit) error {
		_, err := method(d, ctx, u)
		return err
	}
}
