package scenarios

import (
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// sharedSteps serve the tables of several files.
var sharedSteps = map[string]enginetest.Step{
	// services adds the Stacks orders and billing to dev and to prod, which takes proven promotions.
	"services": enginetest.Macro(`stack dev/orders; stack dev/billing; stack prod/orders; stack prod/billing
		set prod spec.policy.promote proven`),
	// ship deploys dev, and promotes it to prod.
	"ship": enginetest.Macro("deploy dev; promote -e prod --converge --yes $1"),
	// gate gives an environment a change gate.
	"gate": enginetest.Macro("set $1 spec.changeGate pullRequest; push"),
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
	// take-next ENVIRONMENT [FLAG...] runs the command in the NEXT line of status, with the last approval code.
	"take-next": func(w *enginetest.World, args string) {
		environment, flags, _ := strings.Cut(args, " ")
		w.Do("status -e " + environment)
		command := regexp.MustCompile(`NEXT +gitopsctr (.*)`).FindStringSubmatch(w.Stdout)
		if command == nil {
			w.T.Fatalf("status names no command:\n%s", w.Output())
		}
		w.Do(strings.ReplaceAll(command[1], "CODE", w.Code()) + " " + flags)
	},
}
