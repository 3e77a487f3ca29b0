package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestRenameKeepsThePartition(t *testing.T) {
	const deploy = "converge -e dev --authored --partition all --yes"
	enginetest.Table{
		Given: "unit dev/db; unit dev/app; stack dev/shop; set template spec.unitTemplates.api.spec.source.path modules/shop; " +
			"set template spec.unitTemplates.web.spec.source.path modules/shop; " +
			"set dev/shop spec.overrides.api.terraform.backend.path /state/dev/shop/api; " +
			"set dev/shop spec.overrides.web.terraform.backend.path /state/dev/shop/web; push; " + deploy,
		Rows: []enginetest.Row{{
			Name:     "of a Unit",
			Given:    "rename dev/db data; deploy dev --unit data; live dev/db v1; remove dev/data; push",
			Succeeds: deploy,
			Then:     "live dev/db none",
		}, {
			Name:     "of a Stack",
			Given:    "rename dev/shop store; deploy dev --service store; live dev/shop/api v1; remove dev/store; push",
			Succeeds: deploy,
			Then:     "live dev/shop/web none; live dev/shop/api none",
		}, {
			Name:     "unless the run that renames a Stack has another",
			Given:    "rename dev/shop store; push",
			Succeeds: "converge -e dev --yes --partition other --file deployment/environments/dev/stacks/store.yaml",
			Then:     "show desired/dev:stacks/store.yaml; prints partition: other",
		}},
	}.Run(t)
}

func TestFailedTeardownOffersTheCancellationOfItsStack(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; stack dev/shop; deploy dev; delete stack shop -e dev --yes",
		Rows: []enginetest.Row{{
			Name:   "unless one of its Units is destroyed",
			Given:  "break dev/shop/api; ! converge -e dev --authored=false --yes; omits --cancel; live dev/shop/web none",
			Blocks: "converge -e dev --authored=false --yes",
			Says:   "It stays marked for deletion",
			Then:   "omits --cancel; ! delete stack -e dev --name shop --uid ${uid dev/shop} --cancel",
			Allows: "mend dev/shop/api; converge -e dev --authored=false --yes; live dev/shop/api none",
		}, {
			Name:   "that is being deleted",
			Given:  "break dev/shop/web",
			Blocks: "converge -e dev --authored=false --yes",
			Says:   "restore its document and run: gitopsctr delete stack --environment dev --name shop --uid ${uid dev/shop} --cancel",
			Allows: "delete stack --environment dev --name shop --uid ${uid dev/shop} --cancel; mend dev/shop/web; deploy dev; live dev/shop/web v1 input=v1",
		}},
	}.Run(t)
}
