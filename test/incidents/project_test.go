package incidents

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backendtest"
)

// units are the Units of every project. db reads an output of net as a variable, and app reads the remote state of a producer.
var units = []string{"net", "db", "app"}

// A setup has the choices that a history does not change.
type setup struct {
	// destroy is policy.destroy, or "" for an environment without a policy.
	destroy string
	// stateOf is the Unit whose state app reads.
	stateOf string
	tool    string
}

func setupOf(seed uint64, tools []string) setup {
	s := []setup{{stateOf: "db"}, {destroy: "approve", stateOf: "net"}, {stateOf: "net"}, {destroy: "data", stateOf: "db"}}[seed%4]
	s.tool = tools[seed/4%uint64(len(tools))]
	return s
}

func (s setup) producerOf(unit string) string {
	return map[string]string{"db": "net", "app": s.stateOf}[unit]
}

// A root is the content of one Unit. Its numbers are those of the commits that have set them.
type root struct {
	// A new address replaces a resource of each consumer, and a new disk one of the root itself.
	address, disk int
	features      []string
	// broken adds a resource that the cloud refuses.
	broken bool
	// removed omits the Unit's document.
	removed bool
}

// A project is the content of one commit.
type project struct {
	setup
	roots map[string]root
}

func (p project) with(unit string, r root) project {
	p.roots = maps.Clone(p.roots)
	p.roots[unit] = r
	return p
}

// ownResources returns the names of the resources that do not depend on a producer. Each name starts with that of its Unit.
func (p project) ownResources(unit string) []string {
	r := p.roots[unit]
	names := []string{fmt.Sprint(unit, "-disk-", r.disk), unit + "-server"}
	for _, feature := range r.features {
		names = append(names, unit+"-"+feature)
	}
	if r.broken {
		names = append(names, unit+"-invalid")
	}
	return names
}

// resources returns the names of all resources that the commit asks a Unit to have, sorted.
func (p project) resources(unit string) []string {
	names := p.ownResources(unit)
	if producer := p.producerOf(unit); producer != "" {
		names = append(names, fmt.Sprint(unit, "-link-", p.roots[producer].address))
	}
	slices.Sort(names)
	return names
}

func (p project) has(resource string) bool {
	return slices.Contains(p.resources(unitOf(resource)), resource)
}

func unitOf(resource string) string {
	unit, _, _ := strings.Cut(resource, "-")
	return unit
}

const unitsDir = "deployment/environments/dev/units"

func (p project) files() map[string]string {
	files := map[string]string{}
	for _, unit := range units {
		files[unit+"/main.tf"] = p.code(unit)
		if !p.roots[unit].removed {
			files[unitsDir+"/"+unit+".yaml"] = p.document(unit)
		}
	}
	return files
}

func (p project) code(unit string) string {
	names, reads := `"`+strings.Join(p.ownResources(unit), `", "`)+`"`, ""
	switch unit {
	case "db":
		reads = `variable "address" {}`
		names += `, "db-link-${var.address}"`
	case "app":
		reads = fmt.Sprintf("data \"terraform_remote_state\" \"it\" {\nbackend = \"s3\"\nconfig = {\nkey = %q\n%s}\n}", p.stateOf, backendtest.Arguments("s3"))
		names += `, "app-link-${data.terraform_remote_state.it.outputs.address}"`
	}
	return fmt.Sprintf(`terraform {
  backend "s3" {
%s  }
}
%s
resource "terraform_data" "part" {
  for_each = toset([%s])
  provisioner "local-exec" { command = "exec sh $CLOUD/api create ${each.key}" }
  provisioner "local-exec" {
    when    = destroy
    command = "exec sh $CLOUD/api destroy ${each.key}"
  }
}
output "address" { value = "%d" }
`, backendtest.Arguments("s3"), reads, names, p.roots[unit].address)
}

func (p project) document(unit string) string {
	text := fmt.Sprintf(`apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata: {name: %[1]s}
spec:
  source: {path: %[1]s}
  terraform:
    backend: {key: %[1]s}
    observeOutputs: [address]
`, unit)
	switch unit {
	case "db":
		text += "    variables: {address: {fromReceipt: {unit: net, pointer: /outputs/address}}}\n"
	case "app": // the references that init writes for a remote state
		text += fmt.Sprintf(`  inputs:
    %[1]s: {fromReceipt: {unit: %[1]s, pointer: /applied/sourceRevision}}
    %[1]s.address: {fromReceipt: {unit: %[1]s, pointer: /outputs/address}}
`, p.stateOf)
	}
	return text
}
