package terraform_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

const reviewedModule = `
terraform {
  backend "local" {}
}
variable "names" { type = set(string) }
variable "net" { type = object({ id = string, zone = string }) }
variable "pin" { sensitive = true }
resource "terraform_data" "each" { for_each = var.names }
resource "terraform_data" "zonal" { triggers_replace = var.net.zone }
resource "terraform_data" "app" {
  input = {
    pin   = var.pin
    url   = "https://${var.net.id}"
    rules = toset([{ from = var.net.id, port = 22 }, { from = "m", port = 443 }])
  }
}
`

// A binding records plans until it is enforced, and then refuses whatever goes beyond the last one.
type binding struct {
	drivertest.NoLosses
	reviewed []changeset.Change
	enforced bool
}

func (b *binding) Review(_ context.Context, p driver.Proposal) error {
	if !b.enforced {
		b.reviewed = nil
		for _, r := range p.Resources {
			b.reviewed = append(b.reviewed, r.Change(strings.Clone))
		}
	} else if differences := changeset.Compare(p.Resources, b.reviewed, strings.Clone); len(differences) > 0 {
		return fmt.Errorf("%v", differences)
	}
	return nil
}

func TestRealPlansBind(t *testing.T) {
	t.Parallel()
	tools := []string{hosttest.Tool(t, "tofu")}
	if path, err := exec.LookPath("terraform"); err == nil { // the test setup installs only OpenTofu
		tools = append(tools, path)
	}
	for _, tool := range tools {
		t.Run(filepath.Base(tool), func(t *testing.T) { testPlansBind(t, tool) })
	}
}

func reviewedDriver(t *testing.T, tool string) *terraform.Driver {
	env := []string{"CHECKPOINT_DISABLE=1", "HOME=" + t.TempDir(), hosttest.LazyGC, hosttest.OneProcessor()}
	return terraform.New(terraform.Options{Tool: tool, Env: env})
}

func testPlansBind(t *testing.T, tool string) {
	d := reviewedDriver(t, tool)
	state, b := filepath.Join(t.TempDir(), "state"), &binding{}
	unit := func(variables string, unknown ...string) driver.Unit {
		spec, err := document.Decode("spec.yaml", fmt.Appendf(nil, "{source: {path: ., revision: %s}, terraform: {backend: {path: %q}, variables: {%s}, observeOutputs: []}}",
			strings.Repeat("a", 40), state, variables))
		u := drivertest.Unit(driver.Unit{QualifiedName: "app", Spec: spec, Checkout: driver.Checkout{Dir: t.TempDir()}, TempDir: t.TempDir(), Log: io.Discard, Reviewer: b, Unknown: unknown})
		if err == nil {
			err = os.WriteFile(filepath.Join(u.Checkout.Dir, "main.tf"), []byte(reviewedModule), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		return u
	}
	plan := func(variables string, unknown ...string) driver.Plan {
		t.Helper()
		b.enforced = false
		p, err := d.Plan(t.Context(), unit(variables, unknown...))
		if err != nil {
			t.Fatal(err)
		}
		b.enforced = true
		return p
	}
	apply := func(variables, refusal string) {
		t.Helper()
		before, _ := os.ReadFile(state)
		_, err := d.Reconcile(t.Context(), unit(variables))
		after, _ := os.ReadFile(state)
		changed := string(before) != string(after)
		if refusal == "" && (err != nil || !changed) || refusal != "" && (fmt.Sprint(err) != "["+refusal+"]" || changed) {
			t.Fatalf("%s: want refusal %q, got %v; state changed: %t", variables, refusal, err, changed)
		}
	}

	const first = "names: [a], net: {id: z, zone: one}, pin: 1"
	plan("names: [a], net: {id: z, zone: one}, pin: 2")
	other := b.reviewed
	plan(first)
	if diff := cmp.Diff(other, b.reviewed); diff != "" {
		t.Errorf("the record depends on a sensitive value:\n%s", diff)
	}
	apply("names: [a], net: {id: z, zone: two}, pin: 1", "create terraform_data.zonal: unreviewed value for triggers_replace")
	apply(first, "")

	if got := plan(first, "/terraform/variables/net/id"); got.Changes.String() != "1 to update" {
		t.Fatalf("want only the reader of the unknown value to change, got %s %q:\n%s", got.Changes, got.Warnings, got.Text)
	}
	apply("names: [b], net: {id: a, zone: two}, pin: 3", `update terraform_data.app: unreviewed value for input/pin `+
		`destroy terraform_data.each["a"]: not in the reviewed plan create terraform_data.each["b"]: not in the reviewed plan `+
		`replace terraform_data.zonal: not in the reviewed plan`)
	const second = "names: [a], net: {id: a, zone: one}, pin: 1"
	apply(second, "")

	got := plan(second, "/terraform/variables/names/0")
	if got.Changes.Any() || len(got.Warnings) != 1 || !strings.Contains(got.Warnings[0], "cannot be planned with unknown inputs") {
		t.Errorf("an unknown for_each: want a plan with the last values and one warning, got %s, %q", got.Changes, got.Warnings)
	}
}
