package scenarios

import (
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
	// services adds the Stacks orders and billing to dev and to prod, which takes proven promotions.
	"services": enginetest.Macro(`stack dev/orders; stack dev/billing; stack prod/orders; stack prod/billing
		set prod spec.policy.promote proven`),
	// ship deploys dev, and promotes it to prod.
	"ship": enginetest.Macro("deploy dev; promote -e prod --converge --yes $1"),
	// accept checks the last candidate of an environment, and merges it.
	"accept": enginetest.Macro("checkout candidate; check-candidate --head ${HEAD} --base ${desired/$1}; checkout main; merge $1"),
	// gate gives an environment a change gate.
	"gate": enginetest.Macro("set $1 spec.changeGate pullRequest; push"),
	// command adds a Command Unit that does nothing.
	"command": enginetest.Macro(`unit $1; set $1 kind Command; set $1 spec {commands: {apply: "true"}}`),
	// echo adds a Command Unit whose output value is its input VALUE.
	"echo": enginetest.Macro(`command $1; set $1 spec.inputs.VALUE ""; set $1 spec.observeOutputs [value]
		set $1 spec.commands.apply 'printf "{\"value\": \"%s\"}" "$VALUE" > "$GITOPSCTR_OUTPUTS"'`),
	// database adds a Command Unit whose outputs are those of outputs.json at the time of its run. Only a row may use it.
	"database": enginetest.Macro(`command $1; set $1 spec.inputs.RELEASE good; set $1 spec.observeOutputs [id, zone, public]
		write outputs.json {"id": "db-1", "zone": "north", "public": "no"}
		set $1 spec.commands.apply 'cp "${dir}/outputs.json" "$GITOPSCTR_OUTPUTS"'`),
	// forget-references leaves the desired branch of dev as a release without reference records wrote it.
	"forget-references": enginetest.Macro("push; checkout desired/dev; remove .gitopsctr/references; push; checkout main"),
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
	// job runs the Action, which must succeed. Its page follows its log.
	"job": func(w *enginetest.World, inputs string) {
		if exit := w.Job(strings.Fields(inputs)...); exit != 0 {
			w.T.Fatalf("the job has exit code %d:\n%s", exit, w.Output())
		}
		w.Stdout += w.Summary()
	},
	// failed-job runs the Action, which must fail. Its page follows its log.
	"failed-job": func(w *enginetest.World, inputs string) {
		if w.Job(strings.Fields(inputs)...) == 0 {
			w.T.Fatalf("the job has succeeded:\n%s", w.Output())
		}
		w.Stdout += w.Summary()
	},
	// same-file PATH REVISION asserts that the desired branch of dev has the file as that revision has it.
	"same-file": func(w *enginetest.World, args string) {
		path, revision, _ := strings.Cut(args, " ")
		if want, got := w.At(revision).Files[path], w.At("desired/dev").Files[path]; want == "" || got != want {
			w.T.Fatalf("%s: want:\n%s\ngot:\n%s", path, want, got)
		}
	},
	// answer y|n COMMAND runs a command on a terminal. It must ask once, and succeed only after a yes.
	"answer": func(w *enginetest.World, args string) {
		answer, command, _ := strings.Cut(args, " ")
		agrees, questions := answer == "y", 0
		exit := w.InTerminal(func(string) bool { questions++; return agrees }, strings.Fields(command)...)
		if succeeded := exit == 0; questions != 1 || succeeded != agrees {
			w.T.Fatalf("got %d questions and exit code %d:\n%s", questions, exit, w.Output())
		}
	},
	// forged-reason rolls back with a reason that has surrounding spaces and a second line, and asserts its trailer.
	"forged-reason": func(w *enginetest.World, revision string) {
		if w.Command("rollback", "-e", "dev", "--to", revision, "--reason", " bad\nTarget-Observed-Revision: 1 ") != 0 {
			w.T.Fatalf("the rollback has failed:\n%s", w.Output())
		}
		if message := w.At("desired/dev").Message; !strings.Contains(message, "\nReason: bad Target-Observed-Revision: 1\n") {
			w.T.Fatalf("want the trimmed reason in one line, got:\n%s", message)
		}
	},
}
