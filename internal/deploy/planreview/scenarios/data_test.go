package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The simulated resource "disk" holds data, and "size" does not.
const (
	withData    = "unit dev/db; var dev/db disk big; var dev/db size 2; "
	removeDisk  = "unset dev/db spec.terraform.variables.disk; "
	removeSize  = "unset dev/db spec.terraform.variables.size; "
	deletesDisk = "the plan deletes data (destroy: data) destroy disk To keep the data"
)

func TestDataNeedsApproval(t *testing.T) {
	enginetest.Table{
		Worktree: true,
		Given:    withData + "set dev spec.policy.destroy data; deploy dev",
		Rows: []enginetest.Row{{
			Name:   "a plan that deletes data",
			Given:  removeDisk + removeSize + "push; plan -e dev; prints this plan deletes data…destroy disk…To keep the data",
			Blocks: "converge -e dev --yes",
			Says:   deletesDisk + ", revert the change…To apply exactly these changes",
			Allows: "deploy dev --approve ${code}; live dev/db v1",
		}, {
			Name:     "a plan that destroys something else",
			Given:    removeSize + "push; plan -e dev; omits approval",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/db v1 disk=big",
		}, {
			Name:   "the revert that the block advises",
			Given:  removeDisk + "push",
			Blocks: "converge -e dev --yes",
			Says:   deletesDisk,
			Allows: "var dev/db disk big; deploy dev; live dev/db v1 disk=big size=2",
		}, {
			Name:   "reconcile",
			Given:  removeDisk + "push; apply -e dev --authored",
			Blocks: "reconcile -e dev --unit db --yes",
			Says:   deletesDisk,
			Allows: "reconcile -e dev --unit db --yes --approve ${code}; live dev/db v1 size=2",
		}, {
			Name:   "a review is no approval",
			Given:  removeDisk + "set dev spec.policy.reviewedPlan require; push; plan -e dev --out plan.json",
			Blocks: "converge -e dev --yes --reviewed plan.json",
			Says:   deletesDisk,
			Allows: "deploy dev --reviewed plan.json --approve ${code}; live dev/db v1 size=2",
		}, {
			Name:   "an uncommitted policy that allows it",
			Given:  removeDisk + "push; set dev spec.policy.destroy allow",
			Blocks: "converge -e dev --yes",
			Says:   deletesDisk,
			Allows: "deploy dev; live dev/db v1 size=2",
		}, {
			Name: "a promotion",
			Given: `unit prod/db; var prod/db disk big; set prod spec.policy {destroy: data, promote: proven}; push
				promote -e prod --converge --yes; unset prod/db spec.terraform.variables.disk; push`,
			Blocks: "promote -e prod --converge --yes",
			Says:   deletesDisk + "…needs a new promotion",
			Allows: "converge -e prod --yes --approve ${code}; live prod/db v1",
		}, {
			Name:   "a code whose option is missing",
			Given:  removeSize + "push; ! converge -e dev --yes --fail-on-destroy",
			Blocks: "converge -e dev --yes --approve ${code}",
			Says:   "this run would apply unapproved changes too",
			Allows: "deploy dev --fail-on-destroy --approve ${code}; live dev/db v1 disk=big",
		}, {
			Name: "a rollback, with the code of its plan",
			Given: `unit dev/cache; deploy dev; var dev/cache disk new; deploy dev; rollback -e dev --to previous --reason bad --plan
				prints this plan deletes data…destroy disk…do not finish this rollback…to approve this rollback`,
			Succeeds: "rollback -e dev --to previous --reason bad --converge --yes --approve ${code}",
			Then:     "live dev/cache v1",
		}, {
			Name:   "a rollback that is abandoned",
			Given:  "unit dev/cache; deploy dev; var dev/cache disk new; deploy dev",
			Blocks: "rollback -e dev --to previous --reason bad --converge --yes",
			Says:   deletesDisk + ", do not finish this rollback: lift its hold",
			Allows: "lift-hold -e dev; release cache v2; deploy dev; live dev/cache v2 disk=new",
		}},
	}.Run(t)
}

func TestTeardownOfData(t *testing.T) {
	const partition = "converge -e dev -f deployment/environments/dev/units --source-revision HEAD --partition pr-1 --yes"
	enginetest.Table{
		Given: withData + "unit dev/web; set dev spec.policy.destroy data; push",
		Rows: []enginetest.Row{{
			Name:     "with the code of its plan",
			Given:    "deploy dev; remove dev/db; push; plan -e dev; prints because that deletes data: disk",
			Succeeds: "delete unit db -e dev --yes",
			Then:     "prints deleting data needs an approval; deploy dev --approve ${code}; live dev/db none",
		}, {
			Name: "with the code of a reviewed plan",
			Given: `deploy dev; set dev spec.policy.reviewedPlan require; remove dev/db; push; plan -e dev --out plan.json
				prints to approve the whole teardown, first delete db, and then run converge with --approve`,
			Succeeds: "delete unit db -e dev --yes",
			Then:     "deploy dev --reviewed plan.json --approve ${code}; live dev/db none",
		}, {
			Name:   "that keeps the resources",
			Given:  "deploy dev; remove dev/db; push; delete unit db -e dev --yes",
			Blocks: "converge -e dev --yes",
			Says:   deletesDisk + ": gitopsctr delete unit --environment dev --name db --uid ${uid dev/db} --keep-resources",
			Allows: `omits previews; delete unit --environment dev --name db --uid ${uid dev/db} --keep-resources --yes; deploy dev
				live dev/db v1 disk=big size=2`,
		}, {
			Name:     "without data",
			Given:    "deploy dev; remove dev/web; push; plan -e dev; omits approv; delete unit web -e dev --yes",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/web none",
		}, {
			Name:   "in a partition",
			Given:  partition + "; remove dev/db; push",
			Blocks: partition,
			Says:   deletesDisk + "…If this environment has only previews, set policy.destroy: allow",
			Allows: "set dev spec.policy.destroy allow; push; " + partition + "; live dev/db none",
		}},
	}.Run(t)
}

func TestDisposableTypes(t *testing.T) {
	enginetest.Table{
		Worktree: true,
		Given:    withData + "set dev spec.policy {destroy: approve, disposable: [size]}; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "a listed type",
			Given:    removeSize + "push; plan -e dev; prints 1 to destroy; omits approval",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/db v1 disk=big",
		}, {
			Name:   "another type beside it",
			Given:  removeSize + removeDisk + "push",
			Blocks: "converge -e dev --yes",
			Says:   "fail-on: destroy) destroy disk (holds data) To keep the data",
			Allows: "omits destroy size; deploy dev --approve ${code}; live dev/db v1",
		}, {
			Name:     "a listed type with data",
			Given:    removeDisk + "set dev spec.policy {destroy: data, disposable: [disk]}; push",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/db v1 size=2",
		}, {
			Name:   "a type that only the worktree lists",
			Given:  removeDisk + "push; set dev spec.policy.disposable [size, disk]",
			Blocks: "converge -e dev --yes",
			Says:   "destroy disk",
			Allows: "deploy dev; live dev/db v1 size=2",
		}, {
			Name:   "fail-on: destroy",
			Given:  removeSize + "push",
			Blocks: "converge -e dev --yes --fail-on-destroy",
			Says:   "destroy size",
			Allows: "deploy dev --fail-on-destroy --approve ${code}; live dev/db v1 disk=big",
		}, {
			Name:   "a repair of drift",
			Given:  removeSize + "push; apply -e dev --authored",
			Blocks: "converge -e dev --yes --repair-drift",
			Says:   "a run that repairs drift never destroys or replaces",
			Allows: "deploy dev; live dev/db v1 disk=big",
		}, {
			Name:   "a required review",
			Given:  removeSize + "set dev spec.policy.reviewedPlan require; push",
			Blocks: "converge -e dev --yes",
			Says:   "the plan has changes that were not reviewed",
			Allows: "plan -e dev --out plan.json; deploy dev --reviewed plan.json; live dev/db v1 disk=big",
		}},
	}.Run(t)
}
