package scenarios

import (
	"fmt"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

var lossListSteps = map[string]enginetest.Step{
	// add-rules gives the running db 110 resources without data, whose addresses come before that of its disk.
	"add-rules": func(w *enginetest.World, _ string) {
		step := "drift dev/db v1 disk=big"
		for i := range 110 {
			step += fmt.Sprintf(" a%03d=x", i)
		}
		w.Do(step)
	},
	// page CODE prints the page that the approver of a converge with that code reads.
	"page": func(w *enginetest.World, code string) {
		w.FormJob(map[string]string{"operation": "converge", "environment": "dev", "approve": code}, "operation=route", "source-branch=main")
		w.Stdout = w.Summary()
	},
	// plan-page prints the page of a plan.
	"plan-page": func(w *enginetest.World, _ string) {
		w.Job("operation=plan", "environment=dev")
		w.Stdout = w.Summary()
	},
}

func TestListsOfLossesBeginWithData(t *testing.T) {
	enginetest.Table{
		Steps: lossListSteps,
		Given: "unit dev/db; var dev/db disk big; set dev spec.policy.destroy approve; deploy dev; add-rules; " + removeDisk + "push",
		Rows: []enginetest.Row{{
			Name:   "the block",
			Blocks: "converge -e dev --yes",
			Says:   "fail-on: destroy) destroy disk (holds data) destroy a000 destroy a001",
			Allows: "deploy dev --approve ${code}; live dev/db v1",
		}, {
			Name:     "the approver's page",
			Given:    "set dev spec.policy.destroy data; push; ! converge -e dev --yes",
			Succeeds: "page ${code}",
			Prints:   "`db` destroys `disk` (holds data), `a000`,…: - **destroy** `disk` (holds data) - **destroy** `a000` - …and 11 more changes",
		}, {
			Name:     "the page of a plan",
			Succeeds: "plan-page",
			Prints:   "`db` destroys `disk` (holds data), `a000`,",
		}},
	}.Run(t)
}

func TestBlockSuggestsDisposable(t *testing.T) {
	const removeTrigger = "drift dev/db v1 disk=big size=2 null_resource=one; release db v2; "
	enginetest.Table{
		Given: withData + "set dev spec.policy.destroy approve; deploy dev",
		Rows: []enginetest.Row{{
			Name:   "a type that releases replace",
			Given:  removeTrigger + "push; plan -e dev; prints its deployment will need an approval: null_resource If releases replace them routinely, list null_resource in",
			Blocks: "converge -e dev --yes",
			Says:   "If releases replace them routinely, list null_resource in policy.disposable of the Environment.",
			Allows: "set dev spec.policy.disposable [null_resource]; deploy dev; live dev/db v2 disk=big size=2",
		}, {
			Name:   "beside other types",
			Given:  removeTrigger + removeSize + removeDisk + "push",
			Blocks: "converge -e dev --yes",
			Says:   "list null_resource in policy.disposable",
			Allows: "deploy dev --approve ${code}; live dev/db v2",
		}, {
			Name:   "only other types",
			Given:  removeSize + removeDisk + "push",
			Blocks: "converge -e dev --yes",
			Says:   "destroy size",
			Allows: "omits disposable; deploy dev --approve ${code}; live dev/db v1",
		}, {
			Name:   "fail-on: destroy, which ignores the list",
			Given:  removeTrigger + "push",
			Blocks: "converge -e dev --yes --fail-on-destroy",
			Says:   "destroy null_resource",
			Allows: "omits disposable; deploy dev --fail-on-destroy --approve ${code}; live dev/db v2 disk=big size=2",
		}, {
			Name:   "a teardown",
			Given:  "drift dev/db v1 null_resource=one; remove dev/db; push; delete unit db -e dev --yes",
			Blocks: "converge -e dev --yes",
			Says:   "destroy null_resource",
			Allows: "omits disposable; deploy dev --approve ${code}; live dev/db none",
		}},
	}.Run(t)
}
