package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// db has lost a resource in the last commit, and the policy's check fails for that.
func TestPolicyBindsEveryCheckout(t *testing.T) {
	hosttest.Long(t)
	const (
		loosen   = "set dev spec.policy {reviewedPlan: 'off', planCheck: sh check.sh}; write check.sh true; "
		rollBack = "job workflow_dispatch operation=rollback reason=slow rollback-revision=${good}"
	)
	enginetest.Table{
		Worktree: true,
		Steps:    jobSteps(),
		Given: `unit dev/db; var dev/db size 1; deploy dev; mark good desired/dev
			write check.sh if grep -q '"delete"' "$GITOPSCTR_PLAN_JSON"\nthen echo engines are frozen && exit 1\nfi
			set dev spec.policy {reviewedPlan: require, destroy: approve, planCheck: sh check.sh}
			unset dev/db spec.terraform.variables.size; var dev/db image one; push`,
		Rows: []enginetest.Row{{
			Name:     "a pull request cannot loosen the rules of its own plan",
			Given:    loosen + "var dev/db image two; validate",
			Succeeds: "check-pull reviewed-plan=off report=report",
			Prints:   "exit 1",
			Then: "page; stdout loosens the policy of `dev`…> reviewedPlan changes from require to off, destroy changes from approve to data\n" +
				"stdout engines are frozen; stdout will need an approval; cat report/plan-dev.json; stdout will need an approval",
		}, {
			Name:   "nor can uncommitted edits, and without a forge an approval is offered",
			Given:  loosen,
			Blocks: "converge -e dev --yes",
			Says:   "the plan check failed",
			Then:   "stderr not reviewed; stderr the remote is on no forge; stderr destroys or replaces",
			Allows: "checkout main; converge -e dev --yes --approve ${code}; live dev/db v1 image=one",
		}, {
			Name:    "a rollback needs no review, but an approval for the loss and the check",
			Given:   "! converge -e dev --yes; converge -e dev --yes --approve ${code}",
			Refuses: "rollback -e dev --to ${good} --reason slow --plan",
			Prints:  "engines are frozen",
			Then: rollBack + `; stdout the plan check failed; stdout destroys or replaces; omits not reviewed; stdout exit 1
				live dev/db v1 image=one`,
			Allows: rollBack + " approve=CODE; stdout exit 0; live dev/db v1 size=1",
		}, {
			Name:    "it is not portable",
			Refuses: "validate --portable",
			Says:    "not portable",
			Allows:  "validate",
		}, {
			Name:    "it belongs in the spec",
			Given:   "unset dev spec.policy; set dev policy {destroy: approve}",
			Refuses: "validate",
			Says:    "policy is outside spec",
			Allows:  "unset dev policy; validate",
		}},
	}.Run(t)
}

// The jobs deploy a partition with a plan file. The document of cache is removed.
func TestJobTearsDownOnlyWithAReviewOrACode(t *testing.T) {
	const (
		deploy   = " partition=all authored=true reviewed=plan.json"
		reviewed = "plan -e dev --partition all --out plan.json; job schedule fail-on=destroy" + deploy + "; "
		stays    = "; stdout exit 1; live dev/cache v1"
	)
	enginetest.Table{
		Steps: jobSteps(),
		Given: "unit dev/db; unit dev/cache; deploy dev --authored --partition all; mark both HEAD; remove dev/cache; push",
		Rows: []enginetest.Row{{
			Name:     "a plan from before the removal does not cover it",
			Given:    "checkout main both; plan -e dev --partition all --out plan.json; checkout main",
			Succeeds: "job push" + deploy,
			Prints:   "destroy release: not in the reviewed plan",
			Then:     "stdout exit 1; live dev/cache v1",
		}, {
			Name:     "fail-on stops a reviewed teardown, and only a manual run takes its code",
			Given:    reviewed + "stdout blocked: the plan destroys or replaces resources; omits not reviewed" + stays,
			Succeeds: "job schedule fail-on=destroy approve=CODE" + deploy,
			Prints:   "only accepted in a manual run",
			Then: reviewed + "job workflow_dispatch reviewed-plan=warn approve=CODE" + deploy + "; stdout would apply unapproved changes too" +
				"; live dev/cache v1; " + reviewed + "job workflow_dispatch fail-on=destroy approve=CODE" + deploy + "; stdout exit 0; live dev/cache none",
		}, {
			Name:     "a merge queue runs no driver, and fails for a deletion, but not for a Unit that is not planned",
			Succeeds: "job merge_group fail-on=destroy partition=all authored=true",
			Prints:   "destroys or replaces resources of cache…exit 1",
			Then:     "checkout main both; release db v2; push; job merge_group fail-on=destroy partition=all authored=true; stdout 1 not planned…exit 0",
		}},
	}.Run(t)
}

func TestRollbackBesideAnUnreviewedChange(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/db; unit dev/app db; unit dev/cache; deploy dev; mark good desired/dev; release db v2; push
			plan -e dev --out plan.json; deploy dev --reviewed plan.json`,
		Rows: []enginetest.Row{{
			Name: "needs no review, and does not take that change along",
			Given: `plan -e dev --out plan.json; release cache v2; push; apply -e dev --authored
				rollback -e dev --unit db --to ${good} --reason broken --yes`,
			Succeeds: "! converge -e dev --authored=false --reviewed plan.json --yes",
			Says:     "Unit cache failed",
			Then:     "live dev/db v1; live dev/app v1 input=v1; live dev/cache v1",
		}},
	}.Run(t)
}
