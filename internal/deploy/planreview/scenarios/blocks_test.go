package scenarios

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

func TestDestroyNeedsApproval(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; var dev/db disk big; set dev spec.policy.destroy approve; deploy dev",
		Rows: []enginetest.Row{{
			Name:   "a plan that destroys a resource",
			Given:  "unset dev/db spec.terraform.variables.disk; push",
			Blocks: "converge -e dev --yes",
			Says:   "the plan destroys or replaces resources (destroy: approve…destroy disk",
			Allows: "deploy dev --approve ${code}; live dev/db v1",
		}, {
			Name:   "a teardown",
			Given:  "remove dev/db; push; delete unit db -e dev --yes",
			Blocks: "converge -e dev --yes",
			Says:   "the plan destroys or replaces resources",
			Allows: "deploy dev --approve ${code}; live dev/db none",
		}, {
			Name:   "a rollback that destroys a resource",
			Given:  "var dev/db size 2; deploy dev",
			Blocks: "rollback -e dev --to previous --reason bad --converge --yes",
			Says:   "destroy size",
			Allows: "deploy dev --authored=false --approve ${code}; live dev/db v1 disk=big",
		}, {
			Name:   "the option without the policy",
			Given:  "unset dev spec.policy; unset dev/db spec.terraform.variables.disk; push",
			Blocks: "converge -e dev --yes --fail-on-destroy",
			Says:   "the plan destroys or replaces resources",
			Allows: "var dev/db disk small; deploy dev --fail-on-destroy; live dev/db v1 disk=small",
		}, {
			Name:   "a repair that destroys a resource",
			Given:  "set dev spec.policy.destroy allow; unset dev/db spec.terraform.variables.disk; push; apply -e dev --authored",
			Blocks: "converge -e dev --yes --repair-drift",
			Says:   "a run that repairs drift never destroys or replaces",
			Allows: "deploy dev; drift dev/db v0; converge -e dev --yes --repair-drift; live dev/db v1",
		}},
	}.Run(t)
}

func TestApprovalCode(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/db; var dev/db disk big; set dev spec.policy {destroy: allow, reviewedPlan: off}; deploy dev
			unset dev/db spec.terraform.variables.disk; push; ! converge -e dev --yes --fail-on-destroy`,
		Rows: []enginetest.Row{{
			Name:    "a malformed code",
			Refuses: "converge -e dev --yes --fail-on-destroy --approve db",
			Exit:    cli.ExitUsage,
			Says:    `"db" is not an approval code`,
			Allows:  "deploy dev --fail-on-destroy --approve ${code}; live dev/db v1",
		}, {
			Name:    "a code that nothing would check",
			Refuses: "converge -e dev --yes --approve ${code}",
			Exit:    cli.ExitUsage,
			Says:    "this run would apply unapproved changes too",
			Allows:  "deploy dev --fail-on-destroy --approve ${code}",
		}, {
			Name:   "the code of a smaller plan",
			Given:  "drift dev/db v1 disk=big size=2",
			Blocks: "converge -e dev --yes --fail-on-destroy --approve ${code}",
			Says:   "The given approval is for a different plan",
			Allows: "converge -e dev --yes --fail-on-destroy --approve ${code}; live dev/db v1",
		}, {
			Name:   "the code of another document",
			Given:  "release db v2; push",
			Blocks: "converge -e dev --yes --fail-on-destroy --approve ${code}",
			Says:   "The given approval is for a different plan",
			Allows: "converge -e dev --yes --fail-on-destroy --approve ${code}; live dev/db v2",
		}},
	}.Run(t)
}

func TestRequiredReview(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; deploy dev; set dev spec.policy.reviewedPlan require; release db v2; push",
		Rows: []enginetest.Row{{
			Name:   "a change without a plan",
			Blocks: "converge -e dev --yes",
			Says:   "the plan has changes that were not reviewed…No plan reviewed since",
			Allows: "plan -e dev --out plan.json; deploy dev --reviewed plan.json; live dev/db v2",
		}, {
			Name:   "a change that warn would apply",
			Blocks: "converge -e dev --yes",
			Says:   "the plan has changes that were not reviewed",
			Allows: "set dev spec.policy.reviewedPlan warn; deploy dev; prints deployed without a reviewed plan; live dev/db v2",
		}, {
			Name:   "a blocked plan is not called applied",
			Given:  "set dev spec.policy {reviewedPlan: warn, destroy: approve}; push; delete unit db -e dev --yes",
			Blocks: "converge -e dev --yes --authored=false",
			Says:   "destroys or replaces",
			Allows: `omits deployed without a reviewed plan; converge -e dev --yes --authored=false --approve ${code}
				prints deployed without a reviewed plan; live dev/db none`,
		}, {
			Name:   "a change of a Unit on hold",
			Given:  "apply -e dev --authored; hold -e dev --reason wait",
			Blocks: "converge -e dev --yes --authored=false --unit db",
			Says:   "db: blocked",
			Allows: "converge -e dev --yes --authored=false --approve ${code}; live dev/db v2",
		}, {
			Name:   "another value than the plan showed",
			Given:  "plan -e dev --out plan.json; release db v3; push",
			Blocks: "converge -e dev --yes --reviewed plan.json",
			Says:   "update release…Compared with the plan file",
			Allows: "converge -e dev --yes --reviewed plan.json --approve ${code}; live dev/db v3",
		}, {
			Name: "a plan that was used",
			Given: `plan -e dev --out plan.json; converge -e dev --yes --reviewed plan.json; release db v1; push
				plan -e dev --out back.json; deploy dev --reviewed back.json; release db v2; push`,
			Blocks: "converge -e dev --yes --reviewed plan.json",
			Says:   "the plan file is stale",
			Allows: "plan -e dev --out plan.json; converge -e dev --yes --reviewed plan.json; live dev/db v2",
		}, {
			Name:   "a revert that is no rollback",
			Given:  "plan -e dev --out plan.json; deploy dev --reviewed plan.json; release db v1; push",
			Blocks: "converge -e dev --yes",
			Says:   "the plan has changes that were not reviewed",
			Allows: "rollback -e dev --to ${desired/dev~~} --reason bad --converge --yes; live dev/db v1",
		}, {
			Name:   "a reapply that destroys a resource",
			Given:  "drift dev/db v1 size=2",
			Blocks: "reconcile -e dev --unit db --reapply",
			Says:   "not reviewed…destroy size",
			Allows: "drift dev/db v0; reconcile -e dev --unit db --reapply; live dev/db v1",
		}, {
			Name:    "the plan of another environment",
			Given:   "unit prod/db; push; plan -e prod --out plan.json",
			Refuses: "converge -e dev --yes --reviewed plan.json",
			Exit:    cli.ExitUsage,
			Says:    `plan.json is a plan of environment "prod", not "dev"`,
			Allows:  "deploy prod --reviewed plan.json",
		}, {
			Name: "a deployment whose source commit is not recorded",
			Given: `unit prod/db; set prod spec.policy.promote head; push; promote -e prod --converge --yes; checkout observed/prod
				unset units/db.yaml status.controller.revision; push; checkout main; set prod spec.policy.reviewedPlan require
				release db v3; push`,
			Blocks: "converge -e prod --yes",
			Says:   "the search for reviewed plans stopped: the source commit of desired revision…is not recorded",
			Allows: "plan -e prod --out plan.json; converge -e prod --yes --reviewed plan.json; live prod/db v3",
		}, {
			Name:    "a file that is no plan",
			Given:   "write plan.json text",
			Refuses: "converge -e dev --yes --reviewed plan.json",
			Exit:    cli.ExitUsage,
			Says:    "plan.json: not a plan record…create it with plan --out",
			Allows:  "plan -e dev --out plan.json; converge -e dev --yes --reviewed plan.json",
		}},
	}.Run(t)
}

func TestPlanCheck(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; set dev spec.policy.planCheck exit 1; push",
		Rows: []enginetest.Row{{
			Name:   "a check of the policy",
			Blocks: "converge -e dev --yes",
			Says:   "the plan check failed",
			Allows: "deploy dev --approve ${code}; live dev/db v1",
		}, {
			Name:   "a check of the run",
			Given:  "unset dev spec.policy; push",
			Blocks: "converge -e dev --yes --plan-check false",
			Says:   "the plan check failed",
			Allows: "deploy dev --plan-check false --approve ${code}; live dev/db v1",
		}},
	}.Run(t)
}

func TestExistingUnit(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; set dev/db spec.existing true; push; drift dev/db v1",
		Rows: []enginetest.Row{{
			Name:   "a first deployment with changes",
			Given:  "drift dev/db v0",
			Blocks: "converge -e dev --yes",
			Says:   "the Unit is marked as existing, but the plan has changes that were not reviewed",
			Allows: "drift dev/db v1; deploy dev; release db v2; deploy dev; live dev/db v2",
		}, {
			Name:   "an empty state despite a review",
			Given:  "drift dev/db none; plan -e dev --out plan.json",
			Blocks: "converge -e dev --yes --reviewed plan.json",
			Says:   "its state is empty, so it would create every resource again",
			Allows: "deploy dev --approve ${code}; live dev/db v1",
		}, {
			Name:   "a teardown before the first deployment",
			Given:  "apply -e dev --authored; delete unit db -e dev --yes",
			Blocks: "converge -e dev --yes --authored=false",
			Says:   "gitopsctr has never deployed it, but the plan destroys",
			Allows: "delete unit db -e dev --yes --keep-resources; converge -e dev --yes --authored=false; live dev/db v1",
		}},
	}.Run(t)
}

func TestPromotedUnit(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; unit prod/db; set prod spec.policy.promote proven; deploy dev; promote -e prod --converge --yes",
		Rows: []enginetest.Row{{
			Name:   "files that the source has not run",
			Given:  "checkout fix main; release db fixed; push; promote -e prod --hotfix fix",
			Blocks: "converge -e prod --yes",
			Says:   "the promotion brings unproven files",
			Allows: "converge -e prod --yes --approve ${code}; live prod/db fixed",
		}, {
			Name: "more than the plan of the promotion showed",
			Given: `set prod spec.policy.reviewedPlan require; release db v2; deploy dev; promote -e prod --plan --out plan.json
				promote -e prod --reviewed plan.json; drift prod/db v1 size=2`,
			Blocks: "converge -e prod --yes",
			Says:   "destroy size…Compared with the plan of the promotion",
			Allows: "drift prod/db v1; converge -e prod --yes; live prod/db v2",
		}, {
			Name: "a promotion that its job has blocked",
			Given: `release db v2; deploy dev; promote -e prod --plan --out plan.json; drift prod/db v1 size=2
				! promote -e prod --reviewed plan.json --converge --yes`,
			Blocks: "converge -e prod --yes",
			Says:   "the plan has changes that were not reviewed",
			Allows: "converge -e prod --yes --approve ${code}; live prod/db v2",
		}},
	}.Run(t)
}

// A driver that cannot list all its changes, as with a remote Terraform run, reports its plan as incomparable.
func TestIncomparablePlan(t *testing.T) {
	t.Parallel()
	subject := planreview.Subject{Unit: &observed.Unit{Name: "db", Unit: &resource.Unit{}}}
	for _, row := range []struct {
		name    string
		policy  planreview.Policy
		changes driver.Changes
		blocked string
	}{
		{name: "is not reviewed", policy: planreview.Policy{Mode: planreview.Require}, blocked: "cannot be compared with a reviewed plan: it is remote"},
		{name: "is applied under warn", policy: planreview.Policy{Mode: planreview.Warn}},
		{name: "counts its losses", policy: planreview.Policy{ForbidDestroy: true}, changes: driver.Changes{Replace: 1}, blocked: "destroys or replaces"},
		{name: "may update", policy: planreview.Policy{ForbidDestroy: true}, changes: driver.Changes{Update: 1}},
	} {
		reviewer := planreview.New(row.policy, &environment.Scope{}, environment.Rules{}, nil, driver.NewMasker())
		_, err := reviewer.Admit(t.Context(), subject, driver.Proposal{Incomparable: "it is remote", Changes: row.changes})
		if (err == nil) != (row.blocked == "") || !strings.Contains(fmt.Sprint(err), row.blocked) {
			t.Errorf("%s: want a block with %q, got %v", row.name, row.blocked, err)
		}
	}
}
