package scenarios

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// An outputChanger counts a changed output in each plan, which the simulator does not.
type outputChanger struct{ driver.Driver }

func (d outputChanger) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	plan, err := d.Driver.Plan(ctx, u)
	plan.Changes.Outputs = 1
	return plan, err
}

// In prod, db calls a local module, app reads db and a value of the Environment, and cron is independent.
func TestNextPromotionOfABranch(t *testing.T) {
	hosttest.Long(t)
	const waiting = "var prod/cron size earlier; push; "
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			"change-outputs": func(w *enginetest.World, _ string) {
				w.Configure = func(c *engine.Config) { c.Drivers["Terraform"] = outputChanger{c.Drivers["Terraform"]} }
			},
			// job INPUT... plans the checked-out commit in a job that names no source branch.
			"job": func(w *enginetest.World, inputs string) {
				variables := map[string]string{"GITHUB_EVENT_NAME": "push", "GITHUB_REF": ""}
				exit := w.EventJob(map[string]any{}, variables, append(strings.Fields(inputs), "operation=plan", "environment=prod")...)
				w.Stdout += fmt.Sprint("\nexit ", exit)
			},
		},
		Given: `unit dev/idle; unit prod/db; share db; var prod/db size 1; unit prod/app db; unit prod/cron; set prod spec.parameters.region north
			var prod/app image {fromEnvironment: {pointer: /parameters/region}}; set prod spec.policy.promote proven; deploy dev
			promote -e prod --yes; plan -e prod; omits NEXT; converge -e prod --yes`,
		Rows: []enginetest.Row{{
			Name:     "the plan of main has all changes that wait, and keeps its exit code",
			Given:    waiting,
			Succeeds: "plan -e prod --exit-code --verbose",
			Prints:   "NEXT the next promotion (cron): 1 to",
			Then:     "omits nothing to do",
		}, {
			Name:     "a branch that does not concern the environment runs no driver",
			Given:    waiting + "checkout topic main; release idle v2; push",
			Succeeds: "plan -e prod --verbose",
			Prints:   "nothing to do",
			Then:     "omits next-promotion",
		}, {
			Name:     "a loss and the consumer that follows are no review, and fail-on ignores them",
			Given:    waiting + "checkout topic main; release shared v2; release db v2; unset prod/db spec.terraform.variables.size; push; change-outputs",
			Succeeds: "job fail-on=destroy,unplanned,waiting plan-out=record.json report=report",
			Prints:   "¶exit 0¶",
			Then: "cat report/plan-prod.md; stdout ¶### ⚠️ Next promotion to `prod`: …1 resource is destroyed; stdout destroys `size`…`app`\n" +
				"stdout the edited settings of `cron` and `db` wait for a promotion; omits ¶| …cron; omits changes by promotion; omits Merge to deploy\n" +
				"cat report/plan-prod.json; stdout prod changes by promotion; cat record.json; omits \"db\"; omits \"app\"",
		}, {
			Name:     "a value of the Environment reaches only its reader",
			Given:    waiting + "checkout topic main; replace prod north south; push",
			Succeeds: "plan -e prod",
			Prints:   "NEXT the next promotion (app)",
		}, {
			Name:     "the page names the merged document that cannot be promoted",
			Given:    "set prod/app kind Typo; push",
			Succeeds: "plan -e prod --markdown ${dir}/plan.md",
			Then:     "cat plan.md; stdout the next promotion to `prod` cannot be planned > …app.yaml",
		}},
	}.Run(t)
}

// main gains an unpromoted edit before the branch starts, and another one afterwards. The branch renames a Unit of the template.
func TestNextPromotionOfATemplate(t *testing.T) {
	const script = `{apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: "true"}}}`
	enginetest.Table{
		Given: `stack dev/shop; stack prod/shop; set template spec.unitTemplates.cron ` + script + `; set prod spec.policy.promote proven
			deploy dev; promote -e prod --converge --yes; set prod spec.changeGate pullRequest
			set template spec.unitTemplates.api.spec.terraform.variables.size 1; tag base
			set template spec.unitTemplates.web.spec.terraform.variables.size 2; push; checkout topic base; replace template cron worker; push`,
		Rows: []enginetest.Row{{
			Name:     "shows the Units that the edit adds and deletes",
			Succeeds: "plan -e prod --exit-code --markdown ${dir}/plan.md",
			Prints:   "NEXT the next promotion (shop/cron, shop/worker): 2 to change; 1 unit will be deleted",
			Then:     "cat plan.md; stdout Next promotion to…`shop/cron` is deleted…nothing is removed",
		}, {
			Name:     "a selection limits both parts",
			Succeeds: "plan -e prod --unit shop/api --verbose",
			Prints:   "nothing to do",
		}},
	}.Run(t)
}
