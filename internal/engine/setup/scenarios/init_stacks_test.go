package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestInitLeavesARootToItsStack(t *testing.T) {
	const (
		add       = "init --no-workflow --environments staging --backend-config path=/state/{environment}"
		addSite   = "init --no-workflow --environments staging --backend-config path=/state/{environment}/{dir} --remote-state site:shop"
		copyStack = "copy dev/shop deployment/environments/staging/stacks/shop.yaml; "
		root      = `write shop/main.tf terraform {\n  backend "local" {}\n}\nresource "terraform_data" "server" {}; `
	)
	enginetest.Table{
		Worktree: true,
		Steps:    worktreeSteps,
		Given: "stack dev/shop; unset template spec.unitTemplates.web; set template spec.unitTemplates.api.spec.source.path shop; " +
			"unset template spec.unitTemplates.api.spec.terraform.observeOutputs; " + root + "set project spec.unmanaged [modules]; push",
		Rows: []enginetest.Row{{
			Name:      "only a Stack deploys the root",
			LeavesOut: add,
			Says:      "shop (staging): …Copy the Stack shop of dev",
			Then:      "prints staging/environment.yaml; omits staging/units",
			Allows:    copyStack + add + "; omits staging/units; omits Copy the Stack; validate -e staging",
		}, {
			Name:      "a consumer of that root waits for the Stack",
			Given:     strings.Replace(root, "shop/", "site/", 1) + "push",
			LeavesOut: addSite,
			Says:      "site: skipped, because it depends on a skipped root",
			Then:      "omits staging/units",
			Allows:    copyStack + addSite + "; prints staging/units/site.yaml",
		}, {
			Name:     "another environment has a direct Unit for the root",
			Given:    "unit prod/store; set prod/store spec.source.path shop; push",
			Succeeds: add,
			Then:     "prints staging/units/shop.yaml; omits Copy the Stack",
		}},
	}.Run(t)
}
