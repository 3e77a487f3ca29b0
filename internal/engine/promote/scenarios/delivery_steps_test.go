package scenarios

import (
	"maps"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// stacksOnNet has the documents of the Stacks orders and billing, whose only Unit reads net. Its size t1 is a text of their template.
// prod takes proven promotions with reviewed plans.
const stacksOnNet = `both unit net; both stack orders; both stack billing; unset template spec.unitTemplates.web
	set template spec.unitTemplates.api.spec.terraform.variables {size: t1, input: {fromReceipt: {unit: net, pointer: /outputs/release}}}
	set prod spec.policy {promote: proven, reviewedPlan: require}`

// deliverySteps are the adviceSteps, and those of a team that reviews its promotions.
func deliverySteps() map[string]enginetest.Step {
	steps := adviceSteps()
	maps.Copy(steps, map[string]enginetest.Step{
		// deliver FLAG... plans a promotion, publishes that plan and deploys it. deliver-blocked expects the deployment to fail.
		"deliver":         func(w *enginetest.World, flags string) { deliver(w, flags, "converge -e prod --yes") },
		"deliver-blocked": func(w *enginetest.World, flags string) { deliver(w, flags, "! converge -e prod --yes") },
		"approve":         enginetest.Macro("converge -e prod --yes --approve ${code} $1"),
		// finish MESSAGE pushes the checked-out branch, and returns to main.
		"finish": enginetest.Macro("commit $1; push; checkout main"),
		// save FILE writes the standard output of the last step.
		"save": func(w *enginetest.World, file string) { w.Write(file, w.Stdout) },
		// add-staging makes a proven staging the source of prod.
		"add-staging": enginetest.Macro(`copy prod deployment/environments/staging/environment.yaml; set staging metadata.name staging
			set prod spec.promotion.allowedSources [staging]`),
	})
	return steps
}

// deliver keeps the output of all three commands.
func deliver(w *enginetest.World, flags, deployment string) {
	var stdout, stderr string
	for _, step := range []string{"promote -e prod --plan --out plan.json " + flags, "promote -e prod --reviewed plan.json", deployment} {
		w.Do(step)
		stdout, stderr = stdout+w.Stdout, stderr+w.Stderr
	}
	w.Stdout, w.Stderr = stdout, stderr
}
