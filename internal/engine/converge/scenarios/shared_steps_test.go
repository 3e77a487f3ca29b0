package scenarios

import (
	"crypto/sha1"
	"fmt"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// sharedSteps serve the tables of several files.
var sharedSteps = map[string]enginetest.Step{
	// neighbours adds services to an environment: the Stacks orders and billing read the release z1 of net, and web reads it from orders.
	"neighbours": enginetest.Macro(`unit $1/net; release net z1; var $1/net size d1; stack $1/orders; stack $1/billing; unit $1/web
		write modules/orders/outputs.tf output "input" { value = var.input }; copy modules/orders/outputs.tf modules/billing/outputs.tf
		set template spec.unitTemplates {app: {apiVersion: unit.gitopsctr.io/v1, kind: Terraform}}
		set template spec.unitTemplates.app.spec.source.path "modules/${{ stack }}"
		set template spec.unitTemplates.app.spec.terraform.backend.path "/state/${{ environment }}/${{ stack }}/app"
		set template spec.unitTemplates.app.spec.terraform.observeOutputs [input]
		set template spec.unitTemplates.app.spec.terraform.variables.input {fromReceipt: {unit: net, pointer: /outputs/release}}
		var $1/web input {fromReceipt: {unit: orders/app, pointer: /outputs/input}}`),
	// read-size makes a Stack of neighbours read the output size of net, which offer-size adds.
	"read-size":  enginetest.Macro("set $1 spec.overrides.app.terraform.variables.size {fromReceipt: {unit: net, pointer: /outputs/size}}"),
	"offer-size": enginetest.Macro("set $1 spec.terraform.observeOutputs [release, size]"),
	// ship deploys dev, and promotes it to prod.
	"ship": enginetest.Macro("deploy dev; promote -e prod --converge --yes $1"),
	// accept checks the last candidate of an environment, and merges it.
	"accept": enginetest.Macro("checkout candidate; check-candidate --head ${HEAD} --base ${desired/$1}; checkout main; merge $1"),
	// gate gives an environment a change gate.
	"gate": enginetest.Macro("set $1 spec.changeGate pullRequest; push"),
	// environment adds an environment without rules.
	"environment": enginetest.Macro("copy prod deployment/environments/$1/environment.yaml; set $1 metadata.name $1; set $1 spec {}"),
	// command adds a Command Unit that does nothing.
	"command": enginetest.Macro(`unit $1; set $1 kind Command; set $1 spec {commands: {apply: "true"}}`),
	// echo adds a Command Unit whose output value is its input VALUE.
	"echo": enginetest.Macro(`command $1; set $1 spec.inputs.VALUE ""; set $1 spec.observeOutputs [value]
		set $1 spec.commands.apply 'printf "{\"value\": \"%s\"}" "$VALUE" > "$GITOPSCTR_OUTPUTS"'`),
	// chain adds a portable template, whose Units first, second and third pass on the parameter word, and two Stacks of it.
	// alpha has all Units, and beta the first.
	"chain": enginetest.Macro(`unit dev/link; remove dev/link
		write template {apiVersion: gitopsctr.io/v1, kind: StackTemplate, metadata: {name: service}}
		set template spec.parameters [{name: word, type: string}, {name: state, type: string}]
		link first; link second; link third
		set template spec.unitTemplates.first.spec.terraform.backend.path {fromParameter: {name: state}}
		set template spec.unitTemplates.first.spec.terraform.variables.size {fromParameter: {name: word}}
		set template spec.unitTemplates.second.spec.terraform.variables.size {fromReceipt: {unit: first, pointer: /outputs/size}}
		set template spec.unitTemplates.third.spec.terraform.variables.size {fromReceipt: {unit: second, pointer: /outputs/size}}
		set template spec.unitTemplates.second.dependsOn [first]; set template spec.unitTemplates.third.dependsOn [second, first]
		chain-stack alpha; chain-stack beta; set dev/beta spec.units [first]; set dev/beta spec.parameters.word other`),
	"chain-stack": enginetest.Macro(`write deployment/environments/dev/stacks/$1.yaml {apiVersion: gitopsctr.io/v1, kind: Stack, metadata: {name: $1}}
		set dev/$1 spec {template: service, parameters: {word: hello, state: /state/dev/$1/first}}`),
	"link": enginetest.Macro(`set template spec.unitTemplates.$1 {apiVersion: unit.gitopsctr.io/v1, kind: Terraform}
		set template spec.unitTemplates.$1.spec.source {path: modules/link, inputs: [main.tf, release]}
		set template spec.unitTemplates.$1.spec.terraform {backend: {path: /state/dev/alpha/$1}, observeOutputs: [size]}`),
	// importer gives an environment the Stack shop, with the template and the image of its source.
	"importer": enginetest.Macro(`write deployment/environments/$1/stack-templates/service.yaml {apiVersion: gitopsctr.io/v1, kind: StackTemplate}
		set deployment/environments/$1/stack-templates/service.yaml metadata.name service
		set deployment/environments/$1/stack-templates/service.yaml spec.source.fromPromotion.stack shop
		stack $1/shop; set $1/shop spec {template: service, units: [api], parameters: {state: /state/$1/shop/api}}
		set $1/shop spec.artifactImports [{unit: img, name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, fromPromotion: {stack: shop}}]`),
	// every-command runs the commands that must succeed in dev without moving a branch.
	"every-command": enginetest.Macro(`unchanged plan -e dev; unchanged apply -e dev --authored
		unchanged apply -e dev -f deployment/environments/dev/units
		unchanged deploy dev --authored; unchanged deploy dev; unchanged verify -e dev; unchanged status -e dev
		unchanged get units -e dev; unchanged validate -e dev`),
	// forge-receipt makes the checked-out candidate pin a Receipt of shared:dns that has never existed.
	"forge-receipt": func(w *enginetest.World, _ string) {
		pinned := regexp.MustCompile(`(shared:dns\W+)[0-9a-f]{40}`)
		for _, file := range []string{"units/app.yaml", ".gitopsctr/external-receipts.json"} {
			w.Write(file, pinned.ReplaceAllString(w.Read(file), "${1}aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"))
		}
	},
	// blob-id STEP runs a step with the blob ID of the desired document of dev/app in place of BLOB.
	"blob-id": func(w *enginetest.World, step string) {
		text := w.At("desired/dev").Files["units/app.yaml"]
		w.Do(strings.ReplaceAll(step, "BLOB", fmt.Sprintf("%x", sha1.Sum(fmt.Appendf(nil, "blob %d\x00%s", len(text), text)))))
	},
}
