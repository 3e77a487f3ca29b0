package model

import (
	"fmt"
	"strings"
)

// settings are the parts of a project that never change during a test.
type settings struct {
	leases, devGate, prodGate bool
}

// versions are the authored versions by name: net, app (reads net), edge (reads app) and cron are Units, and shop is a Stack
// of db and web (reads db); smoke reruns after app. A missing name is not authored.
// Environment prod has net and app, promoted from dev.
type versions map[string]string

func (s settings) files() map[string]string {
	leases := "null"
	if s.leases {
		leases = `{store: {branch: {ref: "gitopsctr/leases/{environment}"}}}`
	}
	gate := map[bool]string{false: "none", true: "pullRequest"}
	return map[string]string{
		"gitopsctr.yaml": core("Project", "model", "{effectLease: "+leases+"}"),
		"deployment/environments/dev/environment.yaml": core("Environment", "dev", "{changeGate: "+gate[s.devGate]+"}"),
		"deployment/environments/prod/environment.yaml": core("Environment", "prod",
			"{changeGate: "+gate[s.prodGate]+", promotion: {allowedSources: [dev]}}"),
	}
}

func (v versions) files() map[string]string {
	const promoted, parameter = "{fromPromotion: {}}", "{fromParameter: {name: version}}"
	files := map[string]string{
		"module/main.tf": "# The simulator reads no files.\n",
		"deployment/environments/prod/units/net.yaml": unit("net", promoted, ""),
		"deployment/environments/prod/units/app.yaml": unit("app", promoted, "net"),
		templateFile: template("db: " + unit("", parameter, "") + ", web: " + unit("", parameter, "db")),
	}
	for name, producer := range map[string]string{"net": "", "app": "net", "edge": "app", "cron": ""} {
		if v[name] != "" {
			files["deployment/environments/dev/units/"+name+".yaml"] = unit(name, v[name], producer)
		}
	}
	if v["smoke"] != "" {
		files["deployment/environments/dev/units/smoke.yaml"] = strings.Replace(unit("smoke", v["smoke"], ""), "spec: {", "spec: {rerunAfter: [app], ", 1)
	}
	if v["shop"] != "" {
		files["deployment/environments/dev/stacks/shop.yaml"] = stack(v["shop"])
	}
	return files
}

// of returns the version of a Unit by its qualified name.
func (v versions) of(unit string) string {
	name, _, _ := strings.Cut(unit, "/")
	return v[name]
}

// live returns the infrastructure that the versions describe, computed without the program.
func (v versions) live() map[string][2]string {
	out := map[string][2]string{}
	add := func(key, version, input string) string {
		value := version + "(" + input + ")"
		if version != "" {
			out[key] = [2]string{value, value}
		}
		return value
	}
	add("dev/app", v["app"], add("dev/net", v["net"], ""))
	add("prod/app", v["app"], add("prod/net", v["net"], ""))
	add("dev/shop/web", v["shop"], add("dev/shop/db", v["shop"], ""))
	add("dev/cron", v["cron"], "")
	add("dev/smoke", v["smoke"], "")
	return out
}

const templateFile = "deployment/stack-templates/shop.yaml"

func template(units string) string {
	return core("StackTemplate", "shop", "{parameters: [{name: version, type: string}], unitTemplates: {"+units+"}}")
}

func stack(version string) string {
	return core("Stack", "shop", "{template: shop, parameters: {version: "+version+"}}")
}

func core(kind, name, spec string) string {
	return fmt.Sprintf("apiVersion: gitopsctr.io/v1\nkind: %s\nmetadata: {name: %s}\nspec: %s\n", kind, name, spec)
}

// unit returns a Unit's document, or without a name a Unit template.
func unit(name, version, producer string) string {
	metadata, input := "", `""`
	if name != "" {
		metadata = "metadata: {name: " + name + "}, "
	}
	if producer != "" {
		input = "{fromReceipt: {unit: " + producer + ", pointer: /outputs/value}}, " +
			"id: {fromReceipt: {unit: " + producer + ", pointer: /outputs/id}}"
	}
	return fmt.Sprintf("{apiVersion: unit.gitopsctr.io/v1, kind: Terraform, %sspec: {source: {path: module}, "+
		"terraform: {backend: {}, variables: {version: %s, input: %s}, observeOutputs: [value, id]}}}", metadata, version, input)
}
