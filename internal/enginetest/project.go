package enginetest

import (
	"fmt"
	"path"
	"strings"
)

const (
	projectPath  = "gitopsctr.yaml"
	templatePath = "deployment/stack-templates/service.yaml"
)

func environmentPath(name string) string {
	return "deployment/environments/" + name + "/environment.yaml"
}

// documentPath returns the path of ENV/NAME in the environment's directory "units" or "stacks".
func documentPath(dir, name string) string {
	environment, name, _ := strings.Cut(name, "/")
	return path.Join("deployment/environments", environment, dir, name+".yaml")
}

func emptyProject() map[string]string {
	return map[string]string{
		projectPath:             coreDocument("Project", "shop", "{effectLease: null}"),
		environmentPath("dev"):  coreDocument("Environment", "dev", "{}"),
		environmentPath("prod"): coreDocument("Environment", "prod", "{promotion: {allowedSources: [dev]}}"),
	}
}

func coreDocument(kind, name, spec string) string {
	return fmt.Sprintf("apiVersion: gitopsctr.io/v1\nkind: %s\nmetadata: {name: %s}\nspec: %s\n", kind, name, spec)
}

func unitDocument(kind, name, spec string) string {
	return fmt.Sprintf("apiVersion: unit.gitopsctr.io/v1\nkind: %s\nmetadata: {name: %s}\nspec: %s\n", kind, name, spec)
}

// module declares the variables and outputs of the simulator, for the analysis of the real driver.
const module = `terraform {
  backend "local" {}
}
variable "input" { default = null }
variable "size" { default = null }
variable "disk" { default = null }
variable "image" { default = null }
output "release" { value = file("release") }
output "size" { value = var.size }
`

func terraformSpec(module, state, producer string) string {
	variables := ""
	if producer != "" {
		variables = "input: {fromReceipt: {unit: " + producer + ", pointer: /outputs/release}}"
	}
	return fmt.Sprintf("{source: {path: %q}, terraform: {backend: {path: %q}, variables: {%s}, observeOutputs: [release]}}",
		"modules/"+module, statePrefix+state, variables)
}

func (w *World) addUnit(args string) {
	unit, producer := firstWord(args)
	name := path.Base(unit)
	w.Write(documentPath("units", unit), unitDocument("Terraform", name, terraformSpec(name, unit, producer)))
	w.addSource(name, "main.tf", module)
}

func (w *World) addStack(stack string) {
	unit := func(name, producer string) string {
		spec := terraformSpec("${{ stack }}", "${{ environment }}/${{ stack }}/"+name, producer)
		return name + ": {apiVersion: unit.gitopsctr.io/v1, kind: Terraform, spec: " + spec + "}"
	}
	if w.files[templatePath] == "" {
		spec := "{interpolate: true, parameters: [], unitTemplates: {" + unit("api", "") + ", " + unit("web", "api") + "}}"
		w.Write(templatePath, coreDocument("StackTemplate", "service", spec))
	}
	name := path.Base(stack)
	w.Write(documentPath("stacks", stack), coreDocument("Stack", name, "{template: service}"))
	w.addSource(name, "main.tf", module)
}

func (w *World) addImage(args string) {
	unit, consumer := firstWord(args)
	environment, name := path.Split(unit)
	spec := fmt.Sprintf("{source: {path: modules/%s}, build: {dockerfile: Dockerfile, platform: linux/amd64}, "+
		"publish: {targets: {main: {type: registry, repository: registry.invalid/%[1]s}}}}", name)
	w.Write(documentPath("units", unit), unitDocument("OciImages", name, spec))
	w.addSource(name, "Dockerfile", "FROM scratch\n")
	if consumer != "" {
		w.setVariable(environment + consumer + " image {fromArtifact: {unit: " + name +
			", name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, pointer: /images/main/uri}}")
	}
}

func (w *World) addManifests(unit string) {
	name := path.Base(unit)
	spec := "{source: {path: modules/" + name + "}, materialize: {type: plain}, delivery: {mode: external}}"
	w.Write(documentPath("units", unit), unitDocument("KubernetesManifests", name, spec))
	w.addSource(name, "manifests.yaml", "{}\n")
}

// addSource creates modules/NAME with one file and the release v1, unless another environment has done so.
func (w *World) addSource(name, file, text string) {
	if file = path.Join("modules", name, file); w.files[file] == "" {
		w.Write(file, text)
		w.release(name + " v1")
	}
}

func (w *World) release(args string) {
	name, version := firstWord(args)
	w.Write(path.Join("modules", name, release), version)
}

func (w *World) rename(args string) {
	old, name := firstWord(args)
	file := path.Join(path.Dir(w.path(old)), name+".yaml")
	w.Write(file, w.Read(old))
	w.remove(old)
	w.set(file + " metadata.name " + name)
	w.set(file + " spec.movedFrom " + path.Base(old))
}

func (w *World) setVariable(args string) {
	file, args := firstWord(args)
	w.set(file + " spec.terraform.variables." + args)
}
