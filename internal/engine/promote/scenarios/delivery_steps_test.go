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

// approveLast deploys prod with the last approval code. Its arguments are further flags.
var approveLast = enginetest.Macro("converge -e prod --yes --approve ${code} $1")

// deliverySteps are the adviceSteps, and those of a team that reviews its promotions.
func deliverySteps() map[string]enginetest.Step {
	steps := adviceSteps()
	maps.Copy(steps, map[string]enginetest.Step{
		"approve": approveLast,
		// save FILE writes the standard output of the last step.
		"save": func(w *enginetest.World, file string) { w.Write(file, w.Stdout) },
		// add-staging makes a proven staging the source of prod.
		"add-staging": enginetest.Macro(`copy prod deployment/environments/staging/environment.yaml; set staging metadata.name staging
			set prod spec.promotion.allowedSources [staging]`),
	})
	return steps
}
