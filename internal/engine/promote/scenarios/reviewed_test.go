package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// twoServices runs v1 of the services app and cron in dev and in prod. It ends with v2 of app in dev.
const twoServices = `unit dev/app; unit dev/cron; unit prod/app; unit prod/cron; set prod spec.policy {promote: proven}
	tag v1; deploy dev; promote -e prod; deploy prod; release app v2; tag v2; deploy dev`

var releaseSteps = map[string]enginetest.Step{
	// hotfix deploys the release "fixed" of a Unit from the branch fix.
	"hotfix": enginetest.Macro(`checkout fix v1; release $1 fixed; push; checkout main; promote -e prod --hotfix fix --unit $1
		! converge -e prod --yes; approve`),
	"approve": approveLast,
}

func TestOptionsBesidePlan(t *testing.T) {
	enginetest.Table{
		Steps: releaseSteps,
		Given: twoServices,
		Rows: []enginetest.Row{{
			Name:    "a plan of no promotion",
			Given:   "plan -e prod --out plan.json",
			Refuses: "promote -e prod --reviewed plan.json",
			Exit:    cli.ExitUsage,
			Says:    "a promotion takes one reviewed file",
			Allows:  "plan-promotion; publish-plan; live prod/app v2",
		}, {
			Name:    "another source",
			Given:   "plan-promotion",
			Refuses: "promote -e prod --reviewed plan.json --from-environment qa",
			Exit:    cli.ExitUsage,
			Says:    "the reviewed plan was made with another source environment",
			Allows:  "publish-plan --from-environment dev",
		}, {
			Name:    "another hotfix",
			Given:   "plan-promotion",
			Refuses: "promote -e prod --reviewed plan.json --hotfix v1",
			Exit:    cli.ExitUsage,
			Says:    "the reviewed plan was made with another specification revision",
			Allows:  "publish-plan --hotfix v2",
		}, {
			Name:    "other Units",
			Given:   "plan-promotion --unit app",
			Refuses: "promote -e prod --reviewed plan.json --unit cron",
			Exit:    cli.ExitUsage,
			Says:    "the reviewed plan was made with other Units or Stacks",
			Allows:  "publish-plan --unit app",
		}, {
			Name:    "another partition",
			Given:   "plan-promotion",
			Refuses: "promote -e prod --reviewed plan.json --authored --partition all",
			Exit:    cli.ExitUsage,
			Says:    "the reviewed plan was made with other files or another partition",
			Allows:  "publish-plan --authored",
		}, {
			Name:    "another release",
			Given:   "plan-promotion",
			Refuses: "promote -e prod --reviewed plan.json --release v1",
			Exit:    cli.ExitUsage,
			Says:    "the reviewed plan was made with another source desired revision",
			Allows:  "publish-plan --release v2",
		}, {
			Name:    "another desired commit",
			Given:   "plan-promotion",
			Refuses: "promote -e prod --reviewed plan.json --release ${desired/dev~}",
			Exit:    cli.ExitUsage,
			Says:    "the reviewed plan was made with another source desired revision",
			Allows:  "publish-plan --release ${desired/dev}",
		}},
	}.Run(t)
}

func TestOutdatedPlan(t *testing.T) {
	enginetest.Table{
		Steps: releaseSteps,
		Given: twoServices,
		Rows: []enginetest.Row{{
			Name:    "the source has rolled back",
			Given:   "plan-promotion; rollback -e dev --to previous --reason bad",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "the reviewed plan is outdated: since it was made, dev…rolled back",
			Allows:  "branch desired/dev desired/dev~; branch holds/dev; release app v3; deploy dev; publish-plan; live prod/app v2",
		}, {
			Name:    "the source's branch was reset",
			Given:   "plan-promotion; mark planned desired/dev; branch desired/dev desired/dev~",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "gitopsctr/desired/dev",
			Allows:  "branch desired/dev planned; publish-plan",
		}, {
			Name:    "the target has rolled back",
			Given:   "plan-promotion; roll-out; rollback -e prod --to previous --unit app --reason bad --converge --yes; lift-hold -e prod",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "the reviewed plan is outdated: since it was made, prod has rolled back app (bad)",
			Allows:  "plan-promotion --unit app; publish-plan; live prod/app v2",
		}, {
			Name:    "the target has got a hotfix",
			Given:   "plan-promotion; hotfix cron",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "it would drop commits that prod has got since it was made (cron:",
			Allows:  "plan-promotion; publish-plan; live prod/app v2; live prod/cron fixed",
		}, {
			Name:    "the target has got another release",
			Given:   "release app v3; deploy dev; plan-promotion; roll-out --release v2",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "since it was made, prod has got another version of app",
			Allows:  "plan-promotion; publish-plan; live prod/app v3",
		}, {
			Name:    "the policy has changed",
			Given:   "unset prod spec.policy; push; plan-promotion; set prod spec.policy.promote proven; push",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "spec.policy.promote of prod has changed",
			Allows:  "plan-promotion; publish-plan",
		}, {
			Name:    "the plan showed other files",
			Given:   "plan-promotion; set plan.json promotion.content.app.files '${v1}'",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "app would get other files or documents than it showed",
			Allows:  "plan-promotion; publish-plan",
		}, {
			Name:    "the plan's base is gone",
			Given:   "plan-promotion; set plan.json promotion.base abababababababababababababababababababab",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "compare the reviewed plan with the present state",
			Allows:  "plan-promotion; publish-plan",
		}, {
			Name:    "the plan has other rules",
			Given:   "plan-promotion; set plan.json promotion.rules 2",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "another version of gitopsctr made it by other rules…plan and promote again",
			Allows:  "plan-promotion; publish-plan; live prod/app v2",
		}, {
			Name:    "the plan does not name its rules",
			Given:   "plan-promotion; unset plan.json promotion.rules",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "made it by other rules",
			Allows:  "plan-promotion; publish-plan; live prod/app v2",
		}, {
			Name:    "the plan records no content",
			Given:   "unset prod spec.policy; push; plan-promotion; unset plan.json promotion.content",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "made it by other rules",
			Allows:  "plan-promotion; publish-plan; live prod/app v2",
		}, {
			Name: "the image of a hotfix has gained a reader",
			Given: `image dev/img app; image prod/img app; deploy dev; roll-out; checkout fix main; release img fixed; release app fixed
				push; checkout main; plan-promotion --hotfix fix --unit app; image dev/img cron; image prod/img cron; deploy dev
				roll-out --unit cron`,
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "the hotfix no longer includes img",
			Allows:  "plan-promotion --hotfix fix --unit app --unit img; promote -e prod --reviewed plan.json",
		}},
	}.Run(t)
}

// twoStacks runs v1 of the Stacks shop and blog in prod, and v2 in dev. The marks one and two are those states of dev.
const twoStacks = `stack dev/shop; stack dev/blog; stack prod/shop; stack prod/blog; tag v1; deploy dev; mark one desired/dev; roll-out
	release shop v2; release blog v2; deploy dev; mark two desired/dev`

func TestOutdatedPlanOfStack(t *testing.T) {
	enginetest.Table{
		Steps: releaseSteps,
		Given: "set prod spec.policy.promote proven; " + twoStacks,
		Rows: []enginetest.Row{{
			Name: "a second hotfix that the plan did not name",
			Given: `checkout fix v1; release shop fixed; commit Close the hole; push; checkout main
				promote -e prod --stack shop --hotfix fix; plan-promotion --stack shop; prints DROPS the promotion removes commits from shop/api…"Close the hole"
				checkout fix; set prod/shop spec.overrides.web.timeout 1h; commit Wait longer; push; checkout main
				promote -e prod --stack shop --hotfix fix`,
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    `would drop commits…"Wait longer"`,
			Allows:  `omits "Close the hole"); plan-promotion --stack shop; publish-plan; live prod/shop/web v2 input=v2`,
		}, {
			Name: "a rollback of the planned release whose hold was lifted",
			Given: `plan-promotion --stack blog; release blog v3; deploy dev
				rollback -e dev --stack blog --to ${two} --reason later --converge --yes
				promote -e prod --reviewed plan.json --dry-run
				rollback -e dev --stack blog --to ${one} --reason bad --converge --yes; lift-hold -e dev`,
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "since it was made, dev has rolled back blog/api…(bad) plan and promote again",
			Allows: `! promote -e prod --stack blog --release ${two}; prints this release was withdrawn; release blog v2; deploy dev
				plan-promotion --stack blog; promote -e prod --stack shop; publish-plan
				live prod/blog/web v2 input=v2; live prod/shop/web v2 input=v2`,
		}, {
			Name:    "a revert of a release that the target lacks",
			Given:   "roll-out; release shop v4; deploy dev; plan-promotion --stack shop; release shop v2; deploy dev",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "since it was made, dev has reverted shop/api…plan and promote again",
			Allows:  "plan-promotion --stack shop; release shop v1; deploy dev; promote -e prod --reviewed plan.json --dry-run",
		}},
	}.Run(t)
}

func TestOutdatedPlanWithoutProof(t *testing.T) {
	enginetest.Table{
		Steps: releaseSteps,
		Given: twoStacks,
		Rows: []enginetest.Row{{
			Name: "a hotfix of a document",
			Given: `plan-promotion; checkout fix v1; set prod/shop spec.overrides.web.timeout 1h; commit Wait longer; deploy prod
				checkout main`,
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    `shop/web: …"Wait longer"`,
			Allows:  "plan-promotion; promote -e prod --reviewed plan.json",
		}, {
			Name:    "a rollback in the source",
			Given:   "plan-promotion; rollback -e dev --to ${one} --reason bad",
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "dev has rolled back…shop/api",
			Allows:  "deploy dev --lift-hold; plan-promotion; promote -e prod --reviewed plan.json",
		}},
	}.Run(t)
}

// Behind a gate, two plans wait while prod rolls back a release that had bad files and a bad setting.
func TestPlanThatFixesHalfOfARelease(t *testing.T) {
	enginetest.Table{
		Steps: releaseSteps,
		Given: twoServices + "; var prod/app size huge; push; roll-out; release app v3; deploy dev",
		Rows: []enginetest.Row{{
			Name: "is outdated, unlike one that fixes both halves",
			Given: `promote -e prod --unit app --plan --out half.json; var prod/app size large; push; plan-promotion --unit app
				rollback -e prod --unit app --to previous --reason errors --converge --yes; lift-hold -e prod
				set prod spec.changeGate pullRequest; push`,
			Refuses: "promote -e prod --reviewed half.json",
			Says:    "the reviewed plan is outdated: since it was made, prod has rolled back app (errors)",
			Allows:  "promote -e prod --reviewed plan.json; show candidate:units/app.yaml; stdout size: large",
		}},
	}.Run(t)
}
