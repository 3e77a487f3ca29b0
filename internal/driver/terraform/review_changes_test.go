package terraform_test

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// boundUnit returns a Unit that observes the output a.
func boundUnit(t *testing.T, b *binding, state, module string) driver.Unit {
	t.Helper()
	spec, err := document.Decode("spec.yaml", fmt.Appendf(nil,
		"{source: {path: ., revision: %s}, terraform: {backend: {path: %q}, variables: {}, observeOutputs: [a]}}", strings.Repeat("a", 40), state))
	if err != nil {
		t.Fatal(err)
	}
	u := drivertest.Unit(driver.Unit{QualifiedName: "app", Spec: spec, Checkout: driver.Checkout{Dir: t.TempDir()}, TempDir: t.TempDir(), Log: io.Discard, Reviewer: b})
	gittest.Write(t, filepath.Join(u.Checkout.Dir, "main.tf"), "terraform {\n  backend \"local\" {}\n}\n"+module)
	return u
}

const failingModule = `
resource "terraform_data" "first" {
  triggers_replace = %q
  lifecycle { create_before_destroy = true }
  provisioner "local-exec" { command = "test -e '%s'" }
}
resource "terraform_data" "second" { triggers_replace = terraform_data.first.id }
output "a" { value = { id = terraform_data.second.id, fixed = 1 } }
`

func TestReviewCoversRetry(t *testing.T) {
	t.Parallel()
	withTools(t, allToolsIfFull(t, openTofu), testReviewCoversRetry)
}

// The failed creation leaves a tainted object. The failed replacement also leaves a deposed one, and has destroyed the second.
func testReviewCoversRetry(t *testing.T, tool string) {
	d := reviewedDriver(t, tool)
	state := filepath.Join(t.TempDir(), "state")
	for version, leftover := range []string{`"tainted"`, `"deposed"`} {
		b, ready := &binding{}, filepath.Join(t.TempDir(), "ready")
		module := fmt.Sprintf(failingModule, fmt.Sprint(version), ready)
		if _, err := d.Plan(t.Context(), boundUnit(t, b, state, module)); err != nil {
			t.Fatal(err)
		}
		b.enforced = true
		for _, fails := range []bool{true, false} {
			_, err := d.Reconcile(t.Context(), boundUnit(t, b, state, module))
			if data, _ := os.ReadFile(state); (err != nil) != fails || strings.Contains(string(data), leftover) != fails {
				t.Fatalf("want a failure and a %s object: %t; got %v\n%s", leftover, fails, err, data)
			}
			gittest.Write(t, ready, "")
		}
	}
}

func TestEveryPartOfThePlanBinds(t *testing.T) {
	t.Parallel()
	resource := func(actions, more string) string {
		before := `{"size":1}`
		if actions == `"create"` {
			before = "null"
		}
		return `"resource_changes":[{"address":"x.y","mode":"managed",` + more + `"change":{"actions":[` + actions + `],"before":` + before + `,"after":{"size":2}}}]`
	}
	edit := func(text, old, replacement string) string { return strings.Replace(text, old, replacement, 1) }
	const (
		action = `"action_invocations":[{"address":"action.x.y","config_values":{"n":1,"dry":true,"key":"one"},"config_sensitive":{"key":true},` +
			`"lifecycle_action_trigger":{"triggering_resource_address":"x.y","action_trigger_event":"AfterCreate"}}]`
		output = `"output_changes":{"a":{"actions":["update"],"before":0,"after":1},"b":{"actions":["create"],"after":2}}`
		// Earlier releases recorded no order, and no attributes of actions and outputs.
		oldRecord = `{"format":"gitopsctr-reviewed-plan/1","units":{"app":{"changes":[{"address":"action.x.y","action":"run"},
			{"address":"output.a","action":"update"},{"address":"output.b","action":"update"},
			{"address":"x.y","action":"replace","attributes":{"/size":{"any":true}}}]}}}`
		unplanned = "not in the reviewed plan"
	)
	create, update, forget := resource(`"create"`, ""), resource(`"update"`, ""), resource(`"forget","create"`, "")
	createFirst, destroyFirst := resource(`"create","delete"`, ""), resource(`"delete","create"`, "")
	tainted, deposed := resource(`"delete","create"`, `"action_reason":"replace_because_tainted",`), resource(`"delete"`, `"deposed":"1a",`)
	moved, imported := resource(`"no-op"`, `"previous_address":"x.old",`), edit(update, `"actions"`, `"importing":{"identity":{"id":"old"}},"actions"`)
	deferred := edit(edit(create, `"resource_changes":[`, `"deferred_changes":[{"resource_change":`), "}]", "}}]")
	for name, c := range map[string]struct{ reviewed, planned, refusal string }{
		"replacement order":           {createFirst, destroyFirst, "(order)"},
		"order for a tainted object":  {createFirst, tainted, "(order)"},
		"tainted by the creation":     {create, tainted, ""},
		"tainted, with another value": {create, edit(tainted, ":2", ":1"), "size"},
		"tainted by someone else":     {update, tainted, unplanned},
		"created by someone else":     {create, destroyFirst, unplanned},
		"tainted, but to be kept":     {forget, tainted, unplanned},
		"deposed by the replacement":  {createFirst, deposed, ""},
		"deposed by someone else":     {destroyFirst, deposed, unplanned},
		"deposed, but to be kept":     {forget, deposed, unplanned},
		"current instead of deposed":  {deposed, resource(`"delete"`, ""), unplanned},
		"destroyed, not forgotten":    {resource(`"forget"`, ""), resource(`"delete"`, ""), unplanned},
		"another move":                {moved, edit(moved, "old", "other"), "(moved from)"},
		"another import":              {imported, edit(imported, "old", "other"), "(import)"},
		"deferred at the review":      {deferred, create, unplanned},
		"deferred at the apply":       {update, deferred, ""},
		"a future action":             {update, resource(`"archive"`, ""), unplanned},
		"a reviewed future action":    {resource(`"archive"`, ""), resource(`"archive"`, ""), ""},
		"a read":                      {update, resource(`"read"`, ""), ""},
		"an action's secret":          {action, edit(action, "one", "two"), ""},
		"an action's argument":        {action, edit(action, ":1", ":2"), "config/n"},
		"an omitted argument":         {action, edit(action, `"dry":true,`, ""), "config/dry"},
		"an action's trigger":         {action, edit(action, "After", "Before"), "trigger"},
		"an observed output":          {output, edit(output, ":1", ":3"), "output.a"},
		"an unobserved output":        {output, edit(output, ":2", ":3"), ""},
		"a removed output":            {output, edit(output, `["create"],"after"`, `["delete"],"before"`), "output.b"},
		"no recorded order":           {oldRecord, createFirst, "(order)"},
		"no recorded arguments":       {oldRecord, action, "action.x.y"},
		"no recorded output":          {oldRecord, output, "output.a"},
	} {
		t.Run(name, func(t *testing.T) {
			b := &binding{}
			plan := func(parts string) error {
				s := newStub(t, `{"format_version":"1.2","configuration":{"root_module":{"outputs":{"a":{}}}},`+parts+"}", "{}")
				_, err := terraform.New(s.options).Plan(t.Context(), boundUnit(t, b, filepath.Join(t.TempDir(), "state"), ""))
				return err
			}
			if record, err := changeset.Decode(strings.NewReader(c.reviewed)); err == nil {
				b.reviewed = record.Units["app"].Changes
			} else if err := plan(c.reviewed); err != nil {
				t.Fatal(err)
			}
			b.enforced = true
			if err := plan(c.planned); (err == nil) != (c.refusal == "") || !strings.Contains(fmt.Sprint(err), c.refusal) {
				t.Errorf("want the refusal %q, got %v", c.refusal, err)
			}
		})
	}
}
