package enginetest

import "strings"

// Macro returns a Step that stands for other steps. "$1" in them is its arguments.
func Macro(steps string) Step {
	return func(w *World, args string) { w.Do(strings.ReplaceAll(steps, "$1", args)) }
}

// standardMacros are the standard steps that stand for other steps. As members of standardSteps, they would be an initialization cycle.
var standardMacros = map[string]string{
	"environment": "copy prod deployment/environments/$1/environment.yaml; set $1 metadata.name $1; set $1 spec {}",
	"gate":        "set $1 spec.changeGate pullRequest; push",

	"command": `unit $1; set $1 kind Command; set $1 spec {commands: {apply: "true"}}`,
	"echo": `command $1; set $1 spec.inputs.VALUE ""; set $1 spec.observeOutputs [value]
		set $1 spec.commands.apply 'printf "{\"value\": \"%s\"}" "$VALUE" > "$GITOPSCTR_OUTPUTS"'`,
	"database": `command $1; set $1 spec.inputs.RELEASE good; set $1 spec.observeOutputs [id, zone, public]
		write outputs.json {"id": "db-1", "zone": "north", "public": "no"}
		set $1 spec.commands.apply 'cp "${dir}/outputs.json" "$GITOPSCTR_OUTPUTS"'`,

	"services": "stack dev/orders; stack dev/billing; stack prod/orders; stack prod/billing; set prod spec.policy.promote proven",

	"neighbours": `unit $1/net; release net z1; var $1/net size d1; stack $1/orders; stack $1/billing; unit $1/web
		write modules/orders/outputs.tf output "input" { value = var.input }; copy modules/orders/outputs.tf modules/billing/outputs.tf
		set template spec.unitTemplates {app: {apiVersion: unit.gitopsctr.io/v1, kind: Terraform}}
		set template spec.unitTemplates.app.spec.source.path "modules/${{ stack }}"
		set template spec.unitTemplates.app.spec.terraform.backend.path "/state/${{ environment }}/${{ stack }}/app"
		set template spec.unitTemplates.app.spec.terraform.observeOutputs [input]
		set template spec.unitTemplates.app.spec.terraform.variables.input {fromReceipt: {unit: net, pointer: /outputs/release}}
		var $1/web input {fromReceipt: {unit: orders/app, pointer: /outputs/input}}`,
	"offer-size": "set $1 spec.terraform.observeOutputs [release, size]",
	"read-size":  "set $1 spec.overrides.app.terraform.variables.size {fromReceipt: {unit: net, pointer: /outputs/size}}",

	"chain": `unit dev/link; remove dev/link
		write template {apiVersion: gitopsctr.io/v1, kind: StackTemplate, metadata: {name: service}}
		set template spec.parameters [{name: word, type: string}, {name: state, type: string}]
		chain-unit first; chain-unit second; chain-unit third
		set template spec.unitTemplates.first.spec.terraform.backend.path {fromParameter: {name: state}}
		set template spec.unitTemplates.first.spec.terraform.variables.size {fromParameter: {name: word}}
		set template spec.unitTemplates.second.spec.terraform.variables.size {fromReceipt: {unit: first, pointer: /outputs/size}}
		set template spec.unitTemplates.third.spec.terraform.variables.size {fromReceipt: {unit: second, pointer: /outputs/size}}
		set template spec.unitTemplates.second.dependsOn [first]; set template spec.unitTemplates.third.dependsOn [second, first]
		chain-stack alpha; chain-stack beta; set dev/beta spec.units [first]; set dev/beta spec.parameters.word other`,
	"chain-stack": `write deployment/environments/dev/stacks/$1.yaml {apiVersion: gitopsctr.io/v1, kind: Stack, metadata: {name: $1}}
		set dev/$1 spec {template: service, parameters: {word: hello, state: /state/dev/$1/first}}`,
	"chain-unit": `set template spec.unitTemplates.$1 {apiVersion: unit.gitopsctr.io/v1, kind: Terraform}
		set template spec.unitTemplates.$1.spec.source {path: modules/link, inputs: [main.tf, release]}
		set template spec.unitTemplates.$1.spec.terraform {backend: {path: /state/dev/alpha/$1}, observeOutputs: [size]}`,

	"finish":            "commit $1; push; checkout main",
	"accept":            "check-proposal $1; merge $1",
	"forget-references": "push; checkout desired/dev; remove .gitopsctr/references; push; checkout main",

	"ship":           "deploy dev; promote -e prod --converge --yes $1",
	"roll-out":       "promote -e prod $1; converge -e prod --yes",
	"plan-promotion": "promote -e prod --plan --out plan.json $1",
	"publish-plan":   "promote -e prod --reviewed plan.json $1; converge -e prod --yes",
}
