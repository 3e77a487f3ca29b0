package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestTemplateOfAHeldStack(t *testing.T) {
	enginetest.Table{
		Given: `stack dev/shop; stack dev/blog; unit dev/cron; deploy dev
			hold -e dev --service blog --reason audit; release cron v2`,
		Rows: []enginetest.Row{{
			Name:      "an edit that would remove one of its Units waits in all Stacks",
			Given:     "unset template spec.unitTemplates.web; push",
			LeavesOut: "converge -e dev --yes",
			Says:      "the change to the StackTemplate service cannot be applied without blog",
			Then:      "ran dev/cron; live dev/shop/web v1 input=v1; live dev/blog/web v1 input=v1",
			Allows:    "lift-hold -e dev; deploy dev; live dev/shop/web none; live dev/blog/web none",
		}, {
			Name:     "an edit that keeps its Units reaches the other Stacks",
			Given:    "set template spec.unitTemplates.api.spec.terraform.variables.size 2; push",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/shop/api v1 size=2; live dev/blog/api v1",
		}},
	}.Run(t)
}

func TestTemplateFromAChangedSource(t *testing.T) {
	const restore = "branch desired/dev deployed; promote -e prod --converge --yes; live prod/shop/api v1"
	enginetest.Table{
		Given: `stack dev/shop; stack prod/shop; deploy dev; mark deployed desired/dev
			write deployment/environments/prod/stack-templates/service.yaml {apiVersion: gitopsctr.io/v1, kind: StackTemplate, ` +
			`metadata: {name: service}, spec: {source: {fromPromotion: {stack: shop}}}}; push`,
		Rows: []enginetest.Row{{
			Name: "the Stack that supplies it to another service is being deleted",
			Given: `stack dev/blog; stack prod/blog; set prod spec.policy {promote: proven}; deploy dev
				mark deployed desired/dev; delete stack shop -e dev --yes`,
			Refuses: "promote -e prod --service blog",
			Says:    `the Stack "shop" is being deleted in the promoted state of environment dev`,
			Allows:  restore,
		}, {
			Name:    "the template was replaced by hand",
			Given:   "checkout desired/dev; set stack-templates/service.yaml metadata.uid d1-other; push; checkout main",
			Refuses: "promote -e prod",
			Says:    `the template "service" of environment dev is not the one that its Stack "shop" was made from`,
			Allows:  restore,
		}, {
			Name:    "the template is being deleted",
			Given:   "delete stacktemplate service -e dev --yes",
			Refuses: "promote -e prod",
			Says:    `the template "service" is being deleted in the promoted state of environment dev`,
			Allows:  restore,
		}},
	}.Run(t)
}
