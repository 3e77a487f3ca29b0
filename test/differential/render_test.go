package differential

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

const secretPrefix = "s3cret-"

const commonModule = `
variable "label" {}
variable "revision" {}
variable "items" {}
resource "terraform_data" "spare" {}
resource "terraform_data" "main" {
  input            = var.label
  triggers_replace = var.revision
}
resource "terraform_data" "item" {
  for_each         = var.items
  triggers_replace = each.value
}
output "id" { value = terraform_data.main.id }
output "label" { value = var.label }
output "keys" { value = toset(keys(var.items)) }
output "ids" { value = { for key, item in terraform_data.item : key => item.id } }
output "list" { value = tolist([for item in terraform_data.item : item.id]) }
output "nested" {
  value = { main = { id = terraform_data.main.id }, items = [for key, item in terraform_data.item : { key = key, id = item.id }] }
}
output "secret" {
  value     = { user = "administrator", password = "` + secretPrefix + `${var.label}" }
  sensitive = true
}
`

// module returns a unit's configuration. With a directory of states it is a root module, and otherwise a child module.
func (u *unit) module(states string) string {
	var b strings.Builder
	b.WriteString(commonModule)
	if states != "" {
		b.WriteString("terraform {\nbackend \"local\" {}\n}\n")
	}
	if u.extra {
		b.WriteString("resource \"terraform_data\" \"extra\" {}\noutput \"extra\" { value = terraform_data.extra.id }\n")
	}
	relay := "terraform_data.spare.id"
	for i, in := range u.inputs {
		expression := fmt.Sprint("var.in", i)
		switch {
		case in.route == remoteState && states != "":
			fmt.Fprintf(&b, "data \"terraform_remote_state\" \"in%d\" {\nbackend = \"local\"\nconfig = { path = \"%s/%s\" }\n}\n", i, states, in.producer)
			expression = fmt.Sprintf("data.terraform_remote_state.in%d.outputs.%s", i, in.traversal)
		case in.route == typedVariable:
			fmt.Fprintf(&b, "variable \"in%d\" { type = %s }\n", i, in.constraint)
		default:
			fmt.Fprintf(&b, "variable \"in%d\" {}\n", i)
		}
		fmt.Fprintf(&b, "resource \"terraform_data\" \"in%d\" {\n%s\n}\n", i, strings.ReplaceAll(in.use, "VALUE", expression))
		if i == 0 && in.pointer != "" {
			relay = expression
		}
	}
	return b.String() + "output \"relay\" { value = " + relay + " }\n"
}

func (u *unit) itemsJSON() []byte {
	data, _ := json.Marshal(u.items) // strings and integers always encode
	return data
}

func (u *unit) document(states string) string {
	variables := fmt.Sprintf("label: %d, revision: %d, items: %s", u.label, u.version, u.itemsJSON())
	var inputs []string
	for i, in := range u.inputs {
		switch in.route {
		case remoteState:
			inputs = append(inputs, fmt.Sprintf("in%d: {fromReceipt: {unit: %s, pointer: /applied/sourceRevision}}", i, in.producer))
		case variableWithFallback:
			variables += fmt.Sprintf(", in%d: {fromReceipt: {unit: %s, pointer: /outputs/%s, dryFallback: %s}}", i, in.producer, in.pointer, in.fallback)
		default:
			variables += fmt.Sprintf(", in%d: {fromReceipt: {unit: %s, pointer: /outputs/%s}}", i, in.producer, in.pointer)
		}
	}
	outputs := "id, label, keys, ids, list, nested, relay"
	if u.extra {
		outputs += ", extra"
	}
	return fmt.Sprintf(`apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata: {name: %[1]s}
spec:
  source: {path: %[1]s}
  inputs: {%[2]s}
  terraform:
    backend: {path: %[3]s/%[1]s}
    variables: {%[4]s}
    observeOutputs: [%[5]s]
`, u.name, strings.Join(inputs, ", "), states, variables, outputs)
}

// files returns the graph as a project in "units" and as one root module in "root".
func (g *graph) files(states string) map[string]string {
	const environment = "units/deployment/environments/dev/"
	files := map[string]string{
		"units/gitopsctr.yaml":           "{apiVersion: gitopsctr.io/v1, kind: Project, metadata: {name: test}, spec: {effectLease: null}}",
		environment + "environment.yaml": "{apiVersion: gitopsctr.io/v1, kind: Environment, metadata: {name: dev}, spec: {changeGate: none}}",
	}
	// Future units are empty modules, so that the root needs only one init.
	for i, u := range slices.Concat(g.units, make([]*unit, maxUnits-len(g.units))) {
		name, module, arguments := fmt.Sprint("u", i), "", ""
		if u != nil {
			files["units/"+name+"/main.tf"], files[environment+"units/"+name+".yaml"] = u.module(states), u.document(states)
			module, arguments = u.module(""), fmt.Sprintf("label = %d\nrevision = %d\nitems = %s\n", u.label, u.version, u.itemsJSON())
			for j, in := range u.inputs {
				arguments += fmt.Sprintf("in%d = module.%s.%s\n", j, in.producer, in.traversal)
			}
		}
		files["root/"+name+"/main.tf"] = module
		files["root/main.tf"] += fmt.Sprintf("module %q {\nsource = \"./%s\"\n%s}\n", name, name, arguments)
	}
	return files
}
