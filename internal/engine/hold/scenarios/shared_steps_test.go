package scenarios

import (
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
	// services adds the Stacks orders and billing to dev and to prod, which takes proven promotions.
	"services": enginetest.Macro(`stack dev/orders; stack dev/billing; stack prod/orders; stack prod/billing
		set prod spec.policy.promote proven`),
	// ship deploys dev, and promotes it to prod.
	"ship": enginetest.Macro("deploy dev; promote -e prod --converge --yes $1"),
	// accept checks the last candidate of an environment, and merges it.
	"accept": enginetest.Macro("checkout candidate; check-candidate --head ${HEAD} --base ${desired/$1}; checkout main; merge $1"),
	// gate gives an environment a change gate.
	"gate": enginetest.Macro("set $1 spec.changeGate pullRequest; push"),
	// environment adds an environment without rules.
	"environment": enginetest.Macro("copy prod deployment/environments/$1/environment.yaml; set $1 metadata.name $1; set $1 spec {}"),
	// job runs the Action, which must succeed. Its page follows its log.
	"job": func(w *enginetest.World, inputs string) {
		if exit := w.Job(strings.Fields(inputs)...); exit != 0 {
			w.T.Fatalf("the job has exit code %d:\n%s", exit, w.Output())
		}
		w.Stdout += w.Summary()
	},
	// cat prints a file that a command has written.
	"cat": func(w *enginetest.World, file string) { w.Stdout, w.Stderr = w.Read(file), "" },
	// run-printed NAME [FLAG...] runs the last printed command of that name.
	"run-printed": func(w *enginetest.World, args string) {
		name, flags, _ := strings.Cut(args, " ")
		commands := regexp.MustCompile(`gitopsctr (`+name+` [^();\n]*)`).FindAllStringSubmatch(w.Output(), -1)
		if commands == nil {
			w.T.Fatalf("no command %s is printed:\n%s", name, w.Output())
		}
		w.Do(commands[len(commands)-1][1] + " " + flags)
	},
}
