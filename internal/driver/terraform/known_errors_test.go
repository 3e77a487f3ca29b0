package terraform_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// readerOf returns a module that has the outputs of a producer as local.net.
func readerOf(producer *fixture) string {
	return backendBlock + fmt.Sprintf("data \"terraform_remote_state\" \"net\" {\nbackend = \"local\"\nconfig = { path = %q }\n}\n"+
		"locals { net = data.terraform_remote_state.net.outputs }\n", producer.StateFile)
}

// upstreamOf plans a producer that writes resources.
func upstreamOf(t *testing.T, d *terraform.Driver, producer driver.Unit) driver.Upstream {
	t.Helper()
	plan, err := d.Plan(t.Context(), producer)
	if err != nil {
		t.Fatal(err)
	}
	return driver.Upstream{States: []driver.PlannedState{plan.State}, ShowUnknown: true, WritesResources: true}
}

// The producer removes the zone c, and adds the zone d with an unknown ID.
func TestErrorOfKnownValuesIsFinal(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	d := newDriver(t, nil)
	net := newFixture(t, map[string]string{"main.tf": backendBlock + `output "zones" { value = { a = "1", b = "2", c = "3" } }`})
	mustReconcile(t, d, net.with(plainSpec))
	net.write(map[string]string{"main.tf": backendBlock + `output "zones" { value = { a = "1", d = timestamp() } }`})
	upstream := upstreamOf(t, d, net.with(plainSpec))
	const (
		removed = `output "o" { value = local.net.zones["c"] }`
		call    = "module \"m\" {\nsource = \"./m\"\nzones = local.net.zones\n}"
	)
	prepares := func(u *driver.Unit) { u.Spec = u.Spec.With("prepare", document.NewStrings([]string{"true"})) }
	for name, c := range map[string]struct {
		source, module string
		change         func(*driver.Unit)
		// says is a part of the final error, or "" if the error is excused.
		says string
	}{
		"an index behind a local value": {source: removed, says: "Invalid index"},
		"the validation of a module":    {source: call, module: validated("zones", "length(var.zones) > 2"), says: "Refused."},
		"the type of a module's input":  {source: call, module: `variable "zones" { type = object({ c = string }) }`, says: "is required"},
		"a state that nothing creates": {source: "data \"terraform_remote_state\" \"new\" {\nbackend = \"local\"\nconfig = { path = \"none\" }\n}",
			says: "Unable to find remote state"},
		"a Unit with prepare":       {source: removed, change: prepares},
		"a provisional producer":    {source: removed, change: func(u *driver.Unit) { u.Upstream.Provisional = true }},
		"an inexact producer":       {source: removed, change: func(u *driver.Unit) { u.Upstream.Inexact = true }},
		"a last value":              {source: removed, change: func(u *driver.Unit) { u.Guessed = []string{"/terraform/variables/v"} }},
		"a validation of the state": {source: validated("zone", "can(data.terraform_remote_state.net.outputs.zones[var.zone])", `default = "d"`)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, map[string]string{"main.tf": readerOf(net) + c.source, "m/main.tf": c.module})
			u := f.with(plainSpec)
			u.Upstream = upstream
			if c.change != nil {
				c.change(&u)
			}
			plan, err := d.Plan(t.Context(), u)
			if c.says != "" {
				wantFailure(t, plan, err, c.says, true)
			} else if plan.FailsAnyway {
				t.Errorf("want the error to be excused, got %v", err)
			}
		})
	}
}

// The reader was deployed by a job that sets the variable account. The producer removes the zone c.
func TestDefaultOfAVariableThatOnlyTheDeploymentSets(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	const (
		text      = `output "o" { value = "id-${var.account}" }` + "\n"
		protected = "resource \"terraform_data\" \"db\" {\ntriggers_replace = var.account\nlifecycle { prevent_destroy = true }\n}"
		removed   = `output "c" { value = local.net.zones["c"] }`
		null      = "Invalid template interpolation value"
	)
	d := newDriver(t, nil)
	deploying := newDriver(t, func(o *terraform.Options) { o.Env = append(o.Env, "TF_VAR_account=1") })
	net := newFixture(t, map[string]string{"main.tf": backendBlock + `output "zones" { value = { a = "1", c = "3" } }`})
	mustReconcile(t, d, net.with(plainSpec))
	net.write(map[string]string{"main.tf": backendBlock + `output "zones" { value = { a = "1" } }`})
	upstream := upstreamOf(t, d, net.with(plainSpec))
	for name, c := range map[string]struct {
		source, says            string
		edited, variable, final bool
	}{
		"an expression":           {source: text, says: null},
		"a protected resource":    {source: protected, says: "prevent_destroy"},
		"a removed key beside it": {source: text + removed, says: "Invalid index", final: true},
		"edited files":            {source: text, edited: true, says: null, final: true},
		"another edited variable": {source: text, variable: true, says: null, final: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, map[string]string{"main.tf": readerOf(net) + "variable \"account\" { default = null }\n" + c.source})
			u := f.with(plainSpec)
			if c.source == protected {
				mustReconcile(t, deploying, u)
				u = f.with(plainSpec)
			}
			deployed := u.Spec
			if c.variable {
				deployed = deployed.WithAt("/terraform/variables", document.NewMap(document.NewField("size", document.NewInt(1))))
			}
			u.Upstream = upstream
			drivertest.Wire(&u, drivertest.Stubs{DeployedSpec: func(context.Context) *document.Node { return deployed }})
			drivertest.Wire(&u, drivertest.Stubs{SameInputs: func(context.Context) bool { return !c.edited }})
			plan, err := d.Plan(t.Context(), u)
			wantFailure(t, plan, err, c.says, c.final)
		})
	}
}

// The producer replaces vpc, and so subnet. It also replaces role, whose output stays.
func TestProtectedReaderOfAReplacedResource(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	const network = backendBlock + `
resource "terraform_data" "vpc" { triggers_replace = %[1]d }
resource "terraform_data" "subnet" { triggers_replace = terraform_data.vpc.id }
resource "terraform_data" "role" {
  input            = "backup"
  triggers_replace = %[1]d
}
output "subnet" { value = terraform_data.subnet.id }
output "role" { value = terraform_data.role.output }`
	const protected = "resource \"terraform_data\" \"db\" {\ntriggers_replace = %s\nlifecycle { prevent_destroy = true }\n}"
	for name, c := range map[string]struct {
		trigger string
		tools   since
		final   bool
	}{
		"a lost ID":             {trigger: "local.net.subnet", tools: bothTools, final: true},
		"a value that may stay": {trigger: "local.net.role", tools: since{tools.OpenTofu: "1.9"}},
		"an edit beside it":     {trigger: `"${local.net.role}-before"`, tools: since{tools.OpenTofu: "1.9"}, final: true},
	} {
		c.tools.run(t, name, func(t *testing.T, tool string) {
			d := newDriver(t, func(o *terraform.Options) { o.Tool = tool })
			net := newFixture(t, map[string]string{"main.tf": fmt.Sprintf(network, 1)})
			mustReconcile(t, d, net.with(plainSpec))
			source := readerOf(net) + fmt.Sprintf(protected, c.trigger)
			f := newFixture(t, map[string]string{"main.tf": source})
			mustReconcile(t, d, f.with(plainSpec))
			net.write(map[string]string{"main.tf": fmt.Sprintf(network, 2)})
			f.write(map[string]string{"main.tf": strings.Replace(source, "-before", "-after", 1)})
			f.unit.Upstream = upstreamOf(t, d, net.with(plainSpec))
			plan, err := d.Plan(t.Context(), f.with(plainSpec))
			if c.final {
				wantFailure(t, plan, err, "prevent_destroy", true)
			} else if err != nil || !strings.Contains(strings.Join(plan.Warnings, "\n"), "terraform_data.db may be replaced") {
				t.Errorf("want a warning that names the resource, got %v and %q", err, plan.Warnings)
			}
		})
	}
}

// The dependency net has the output id. Its plan removes that, and adds zones with known keys and routes, which is wholly unknown.
func TestErrorsOfTerragruntBesideAChangingDependency(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	const (
		mocks    = `mock_outputs = { id = "mock", zones = { z = "mock" } }`
		merged   = `mock_outputs_merge_strategy_with_state = "shallow"`
		planOnly = `mock_outputs_allowed_terraform_commands = ["plan"]`
		absent   = "neither in its state nor in its plan"
	)
	d := newDriver(t, nil)
	base := newTerragruntFixture(t, "")
	base.write(map[string]string{"../net/outputs.tf": "output \"tags\" { value = { b = timestamp() } }\noutput \"zones\" { value = { a = timestamp() } }\n" +
		`output "routes" { value = split(",", timestamp()) }`})
	net := base.with(terragruntSpec)
	net.QualifiedName, net.Spec = "net", net.Spec.WithAt("/source/path", document.NewString("net"))
	upstream := upstreamOf(t, d, net)
	for name, c := range map[string]struct {
		dependency, value, module, says string
		inexact, final                  bool
	}{
		"a new key":                       {dependency: dependencyOn("../net"), value: `OUT.tags["b"]`},
		"a mapping that arrives as JSON":  {dependency: dependencyOn("../net"), value: "OUT.tags", module: `output "o" { value = jsondecode(var.v).b }`},
		"a misspelt key":                  {dependency: dependencyOn("../net"), value: `OUT.tags["x"]`, says: "Invalid index", final: true},
		"a misspelt output":               {dependency: dependencyOn("../net"), value: "OUT.tag", says: `"tag"`, final: true},
		"that key of an inexact plan":     {dependency: dependencyOn("../net"), value: `OUT.tags["x"]`, inexact: true, says: "Invalid index"},
		"an index of an unknown list":     {dependency: dependencyOn("../net"), value: "OUT.routes[0]", says: "Invalid index"},
		"an index of a mock list":         {dependency: dependencyOn("../net", `mock_outputs = { routes = ["a"] }`), value: "OUT.routes[1]", says: "Invalid index"},
		"a misspelt key beside that list": {dependency: dependencyOn("../net", `mock_outputs = { routes = ["a"] }`), value: "OUT.tags.x", says: `"x"`, final: true},
		"a mock of a removed output":      {dependency: dependencyOn("../net", mocks, merged, planOnly), value: "OUT.id", says: absent, final: true},
		"such a mock that apply may use":  {dependency: dependencyOn("../net", mocks, merged), value: `try(OUT.id, "")`, says: absent, final: true},
		"a mock of an optional output":    {dependency: dependencyOn("../net", mocks, merged, planOnly), value: `try(OUT.id, "")`},
		"a mock that nothing reads":       {dependency: dependencyOn("../net", mocks, merged), value: "OUT.zones.a"},
		"a dependency without a state":    {dependency: dependencyOn("../new", mocks, planOnly), value: "OUT.id", says: absent, final: true},
		"the same beside an inexact plan": {dependency: dependencyOn("../new", mocks, planOnly), value: "OUT.id", inexact: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newTerragruntFixture(t, c.dependency+"inputs = { v = "+strings.Replace(c.value, "OUT", "dependency.d.outputs", 1)+" }\n")
			f.write(map[string]string{"outputs.tf": c.module})
			u := f.with(terragruntSpec)
			u.Upstream = upstream
			u.Upstream.Inexact = c.inexact
			plan, err := d.Plan(t.Context(), u)
			if c.says != "" {
				wantFailure(t, plan, err, c.says, c.final)
			} else if err != nil {
				t.Errorf("want a plan, got %v", err)
			}
		})
	}
}
