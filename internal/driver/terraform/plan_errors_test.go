package terraform_test

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

var bothTools = since{tools.Terraform: "1.9", tools.OpenTofu: "1.9"}

// validated declares a variable with a validation, and with further arguments.
func validated(name, condition string, arguments ...string) string {
	return fmt.Sprintf("variable %q {\n%s\nvalidation {\ncondition = %s\nerror_message = \"Refused.\"\n}\n}\n", name, strings.Join(arguments, "\n"), condition)
}

// wantFailure checks that a plan has failed with a text, and whether it would do so with any values.
func wantFailure(t *testing.T, plan driver.Plan, err error, text string, final bool) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) || plan.FailsAnyway != final {
		t.Errorf("want an error with %q and FailsAnyway %t, got %t and %v", text, final, plan.FailsAnyway, err)
	}
}

// In each row, the variable id is unknown, and "last" is its last value. Both tools run the rows that show their wording.
func TestErrorsThatNoValueCanCure(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	const (
		nullOutput = `output "o" { value = null }`
		overID     = "resource \"terraform_data\" \"a\" { for_each = toset([var.id]) }\n"
	)
	unknownSecret := func(u *driver.Unit) { u.Secrets = driver.Secrets{resource.SecretSource{}: {Unknown: true}} }
	unknownBackend := func(u *driver.Unit) { u.Guessed = append(u.Guessed, "/terraform/backend/path") }
	inexactProducer := func(u *driver.Unit) { u.Upstream.Inexact = true }
	tooLarge := validated("size", "var.size < 10", "default = 50")
	for name, c := range map[string]struct {
		id, source, observe string
		change              func(*driver.Unit)
		tools               since
		says                string
		final               bool
	}{
		"an undeclared variable":    {tools: bothTools, source: `output "o" { value = var.sise }`, change: unknownSecret, says: `"sise"`, final: true},
		"a missing file":            {source: `output "o" { value = file("none") }`, says: "no file exists", final: true},
		"a file outside the source": {source: `output "o" { value = file("/none/none") }`, says: "no file exists"},
		"an error of a last value":  {source: `resource "terraform_data" "a" { count = tonumber(var.id) }`, says: "count"},

		"a syntax error":                {tools: bothTools, source: "locals { open = [ }", change: unknownSecret, says: "Invalid expression", final: true},
		"a missing module":              {source: `module "m" { source = "./none" }`, tools: since{tools.Terraform: "1.9"}, says: "Unreadable", final: true},
		"a module that a value selects": {source: `module "m" { source = "./${var.id}" }`, says: "Unreadable"},
		"a module, and a secret":        {source: `module "m" { source = "./none" }`, change: unknownSecret, says: "Unreadable"},
		"an error of init without a line": {source: "terraform {\nrequired_providers {\nnone = { source = \"example.test/none/none\" }\n}\n}",
			says: "Failed to query available provider packages"},

		"a missing variable":               {tools: bothTools, source: `variable "owner" {}`, change: inexactProducer, says: `"owner"`, final: true},
		"a missing variable, and a secret": {source: `variable "owner" {}`, change: unknownSecret, says: `"owner"`},
		"a wrong type":                     {tools: bothTools, source: `variable "zone" { type = number }`, says: "not suitable", final: true},
		"a last value of a wrong type":     {id: `variable "id" { type = number }`, says: "not suitable"},
		"a refused value":                  {tools: bothTools, source: tooLarge, says: "Refused.", final: true},
		"a refused value, and a setting":   {source: tooLarge, change: unknownBackend, says: "Refused."},
		"a refused last value":             {id: validated("id", `var.id != "last"`), says: "Refused."},
		"a rule that cannot be evaluated":  {source: validated("zone", "tonumber(var.zone) > 0"), says: "cannot convert", final: true},
		"a rule with a constant": {source: validated("zone", "var.zone == local.zone") + `locals { zone = "west" }`,
			says: "Refused.", final: true},
		"a rule with a hidden last value": {id: `variable "id" { sensitive = true }`,
			source: validated("zone", "var.zone == var.id"), says: "Refused."},
		"a rule of a module": {source: "variable \"size\" { default = 50 }\nmodule \"m\" {\nsource = \"./m\"\nsize = var.size\n}",
			says: "Refused.", final: true},

		"an exposed secret": {source: `module "m" { source = "./exposing" }` + "\noutput \"o\" { value = module.m.key }", says: "refers to sensitive", final: true},
		"a sensitive output": {source: overID + "output \"o\" {\nvalue = 1\nsensitive = true\n}", observe: "o", change: inexactProducer,
			says: "is sensitive", final: true},
		"a null output":                        {source: nullOutput, observe: "o", says: "is null", final: true},
		"a null output of an inexact plan":     {source: overID + nullOutput, observe: "o", says: "is null"},
		"a null output, an inexact producer":   {source: nullOutput, observe: "o", change: inexactProducer, says: "is null"},
		"a null output, an unknown setting":    {source: nullOutput, observe: "o", change: unknownBackend, says: "is null"},
		"a null output, with only last values": {source: nullOutput, observe: "o", change: func(u *driver.Unit) { u.Upstream.ShowUnknown = false }, says: "is null"},
	} {
		if c.tools == nil {
			c.tools = since{tools.OpenTofu: "1.9"}
		}
		c.tools.run(t, name, func(t *testing.T, tool string) {
			f := newFixture(t, map[string]string{"main.tf": backendBlock + cmp.Or(c.id, `variable "id" {}`) + "\n" + c.source,
				"terraform.tfvars": `zone = "east"`, "m/main.tf": validated("size", "var.size < 10"),
				"exposing/main.tf": "output \"key\" {\nvalue = 1\nsensitive = true\n}"})
			u := f.with("{backend: BACKEND, variables: {id: last}, observeOutputs: [" + c.observe + "]}")
			u.Unknown, u.Guessed = []string{"/terraform/variables/id"}, []string{"/terraform/variables/id"}
			u.Upstream.ShowUnknown = true
			if c.change != nil {
				c.change(&u)
			}
			d := newDriver(t, func(o *terraform.Options) { o.Tool, o.Env = tool, append(o.Env, mirrorSetting(t, t.TempDir())) })
			plan, err := d.Plan(t.Context(), u)
			wantFailure(t, plan, err, c.says, c.final)
		})
	}
}

func TestErrorsThatNoValueCanCureWithTerragrunt(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	const generate = "generate \"g\" {\npath = \"g.tf\"\nif_exists = \"overwrite\"\ncontents = %q\n}\n"
	d := newDriver(t, nil)
	for name, c := range map[string]struct {
		source, generated, says string
		final                   bool
	}{
		"an undeclared variable":        {source: `output "o" { value = var.sise }`, says: `"sise"`, final: true},
		"a duplicate":                   {source: `variable "v" {}`, says: "Duplicate variable", final: true},
		"a missing variable":            {source: `variable "owner" {}`, says: `"owner"`},
		"invalid code from a mock":      {generated: "output o { value = var.${dependency.d.outputs.id} }", says: `"mock"`},
		"a syntax error through a mock": {generated: "${dependency.d.outputs.id}", says: "definition required"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newTerragruntFixture(t, dependencyOn("../new", `mock_outputs = { id = "mock" }`)+
				"inputs = { v = dependency.d.outputs.id }\n"+fmt.Sprintf(generate, c.generated))
			f.write(map[string]string{"more.tf": c.source})
			u := f.with(terragruntSpec)
			u.Upstream = driver.Upstream{ShowUnknown: true, Inexact: true}
			plan, err := d.Plan(t.Context(), u)
			wantFailure(t, plan, err, c.says, c.final)
		})
	}
}

// The driver cannot give planned outputs to a reader that uses a copy of the state.
func TestAddedOutputExcusesAnUnseenReader(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	d := newDriver(t, nil)
	producer := newFixture(t, map[string]string{"main.tf": backendBlock +
		"output \"db\" { value = { host = 1 } }\noutput \"tags\" { value = tomap({ a = 1 }) }\noutput \"old\" { value = 1 }"})
	mustReconcile(t, d, producer.with(plainSpec))
	producer.write(map[string]string{"../copy.tfstate": producer.stateText(), "main.tf": backendBlock +
		"output \"db\" { value = { old = 1, main = { host = 1 } } }\noutput \"tags\" { value = tomap({ a = 1, b = 2 }) }\noutput \"port\" { value = 1 }"})
	produced, err := d.Plan(t.Context(), producer.with(plainSpec))
	if err != nil {
		t.Fatal(err)
	}
	const state = "data \"terraform_remote_state\" %q {\nbackend = \"local\"\nconfig = { path = %q }\n}\n"
	copied := filepath.Join(producer.Module, "../copy.tfstate")
	readers := strings.NewReplacer("SEEN", "data.terraform_remote_state.seen.outputs", "COPY", "data.terraform_remote_state.copy.outputs",
		"FILE", fmt.Sprintf("jsondecode(file(%q)).outputs", copied))
	for name, c := range map[string]struct {
		value, says string
		final       bool
	}{
		"an added output":               {value: "COPY.port", says: `"port"`},
		"an added attribute":            {value: `COPY["db"]["main"]`, says: `"main"`},
		"an added key":                  {value: "COPY.tags.b", says: `"b"`},
		"an output that became a key":   {value: "COPY.db.old", says: `"old"`},
		"an added output in a file":     {value: "FILE.port", says: `"port"`},
		"a misspelt output":             {value: "COPY.prot", says: `"prot"`, final: true},
		"a key that is not new":         {value: "COPY.a", says: `"a"`, final: true},
		"a mistake beside a new output": {value: "[COPY.port, COPY.prot]", says: `"prot"`, final: true},
		"a key that has moved":          {value: "SEEN.db.host", says: `"host"`, final: true},
		"an output that has moved":      {value: "SEEN.old", says: `removes the output "old"`, final: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, map[string]string{"main.tf": backendBlock + fmt.Sprintf(state, "seen", producer.StateFile) +
				fmt.Sprintf(state, "copy", copied) + "output \"o\" { value = " + readers.Replace(c.value) + " }"})
			f.unit.Upstream = driver.Upstream{States: []driver.PlannedState{produced.State}, ShowUnknown: true}
			plan, err := d.Plan(t.Context(), f.with(plainSpec))
			wantFailure(t, plan, err, c.says, c.final)
		})
	}
}

func TestUnknownInstancesHideNoReplacement(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	for name, instances := range map[string]string{
		"for_each through a local": "for_each = toset([local.id])",
		"count through a local":    `count = local.id == "" ? 0 : 1`,
	} {
		bothTools.run(t, name, func(t *testing.T, tool string) {
			d := newDriver(t, func(o *terraform.Options) { o.Tool = tool })
			network := newFixture(t, map[string]string{"main.tf": backendBlock + `output "id" { value = "old" }`})
			mustReconcile(t, d, network.with(plainSpec))
			f := newFixture(t, map[string]string{"main.tf": backendBlock + fmt.Sprintf(`
data "terraform_remote_state" "network" {
  backend = "local"
  config  = { path = %q }
}
locals { id = data.terraform_remote_state.network.outputs.id }
resource "terraform_data" "server" { triggers_replace = local.id }
resource "terraform_data" "rule" { %s }`, network.StateFile, instances)})
			mustReconcile(t, d, f.with(plainSpec))
			network.write(map[string]string{"main.tf": backendBlock + `output "id" { value = timestamp() }`})
			produced, err := d.Plan(t.Context(), network.with(plainSpec))
			if err != nil {
				t.Fatal(err)
			}
			f.unit.Upstream = driver.Upstream{States: []driver.PlannedState{produced.State}, ShowUnknown: true}
			plan, err := d.Plan(t.Context(), f.with(plainSpec))
			if err != nil || plan.Changes.String() != "1 to replace" || plan.Inexact == "" {
				t.Errorf("want an inexact plan that replaces the server, got %v and %q:\n%s", err, plan.Warnings, plan.Text)
			}
		})
	}
}

func TestUnknownInstancesHideNoReplacementWithTerragrunt(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	d := newDriver(t, nil)
	f := newTerragruntFixture(t, dependencyOn("../net")+"inputs = { v = dependency.d.outputs.id }\n")
	f.write(map[string]string{"../net/outputs.tf": `output "id" { value = timestamp() }`,
		"more.tf": "resource \"terraform_data\" \"server\" { triggers_replace = var.v }\nresource \"terraform_data\" \"rule\" { for_each = toset([var.v]) }"})
	mustReconcile(t, d, f.with(terragruntSpec))
	net := f.with(terragruntSpec)
	net.QualifiedName, net.Spec = "net", net.Spec.WithAt("/source/path", document.NewString("net"))
	produced, err := d.Plan(t.Context(), net)
	if err != nil {
		t.Fatal(err)
	}
	f.unit.Upstream = driver.Upstream{States: []driver.PlannedState{produced.State}, ShowUnknown: true}
	plan, err := d.Plan(t.Context(), f.with(terragruntSpec))
	if err != nil || plan.Changes.String() != "1 to update, 1 to replace" || plan.Inexact == "" {
		t.Errorf("want an inexact plan that replaces the server, got %v and %q:\n%s", err, plan.Warnings, plan.Text)
	}
}

// The variable id is unknown in each row, and the Unit was deployed before.
func TestVariableThatOnlyTheDeploymentSets(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	const missing, refused = `variable "owner" {}`, "Refused."
	password := validated("owner", `var.owner != ""`)
	limited := "variable \"limit\" { default = 10 }\n" + validated("size", "var.size <= var.limit")
	for name, c := range map[string]struct {
		source, job, variable, before, says string
		edited, final                       bool
	}{
		"a missing variable":                      {source: missing, says: `"owner"`},
		"an empty secret":                         {source: password, job: "TF_VAR_owner=", says: refused},
		"an expression that uses it":              {source: missing + "\noutput \"o\" { value = jsondecode(var.owner) }", job: "TF_VAR_owner=", says: "jsondecode"},
		"edited files":                            {source: missing, edited: true, says: `"owner"`, final: true},
		"a value of the Unit":                     {source: password, variable: `, owner: ""`, says: refused, final: true},
		"a value of a var file":                   {source: validated("zone", `var.zone == "west"`), says: refused, final: true},
		"a deleted variable":                      {source: missing, before: "/terraform/variables/owner", says: `"owner"`, final: true},
		"a default beside the deployed variables": {source: limited, variable: ", size: 20", says: refused},
		"a default beside an edited variable":     {source: limited, variable: ", size: 20", before: "/terraform/variables/size", says: refused, final: true},
		"a missing variable beside an edited one": {source: missing, before: "/terraform/variables/id", says: `"owner"`},
		"a deleted var file":                      {source: missing, before: "/terraform/varFiles", says: `"owner"`, final: true},
	} {
		since{tools.OpenTofu: "1.9"}.run(t, name, func(t *testing.T, tool string) {
			f := newFixture(t, map[string]string{"main.tf": backendBlock + "variable \"id\" {}\n" + c.source, "terraform.tfvars": `zone = "east"`})
			u := f.with("{backend: BACKEND, variables: {id: last" + c.variable + "}, observeOutputs: []}")
			u.Unknown, u.Upstream.ShowUnknown = []string{"/terraform/variables/id"}, true
			deployed := u.Spec
			if c.before != "" {
				deployed = deployed.WithAt(path.Dir(c.before), partAt(deployed, path.Dir(c.before)).With(path.Base(c.before), document.NewString("set")))
			}
			drivertest.Wire(&u, drivertest.Stubs{DeployedSpec: func(context.Context) *document.Node { return deployed }})
			drivertest.Wire(&u, drivertest.Stubs{SameInputs: func(context.Context) bool { return !c.edited }})
			d := newDriver(t, func(o *terraform.Options) { o.Tool, o.Env = tool, append(o.Env, strings.Fields(c.job)...) })
			plan, err := d.Plan(t.Context(), u)
			wantFailure(t, plan, err, c.says, c.final)
		})
	}
}

func partAt(n *document.Node, pointer string) *document.Node {
	part, _ := n.At(pointer)
	return part
}
