package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// nothing asserts that the last step has no finding.
const nothing = "; stdout ¶nothing¶"

// The mark job is a commit that releases v2 of app, which dev has deployed.
func TestLateJobDeploysNoWithdrawnChange(t *testing.T) {
	const rolledBack = "rollback -e dev --to ${good} --unit app --reason bad --converge --yes; lift-hold -e dev"
	enginetest.Table{
		Steps: stageSteps,
		Given: twoStages + "; release app v2; deploy dev; mark job main",
		Rows: []enginetest.Row{{
			Name:   "the source branch no longer makes it",
			Given:  "release app v1; push; checkout late job",
			Skips:  "limits",
			Prints: "refused app: main is now at…, which does not make this change in prod",
			Allows: "checkout main; release app v3; push; checkout late job; limits" + nothing,
		}, {
			Name:   "the source branch is about to revert it in the earlier stage",
			Given:  "release app v1; var prod/app size 2; push; checkout late job",
			Skips:  "limits",
			Prints: "refused app: main is now at…, which returns app in dev to an earlier version",
			Allows: "checkout main; release app v2; push; checkout late job; limits" + nothing,
		}, {
			Name:   "the earlier stage has rolled it back",
			Given:  rolledBack,
			Skips:  "limits",
			Prints: "refused app: dev has since returned app to an earlier version",
			Allows: "deploy dev; limits" + nothing,
		}, {
			Name:   "a hold in the job's environment leaves it out, unless it is published",
			Given:  "apply -e prod --authored; release cron v2; deploy dev; hold -e prod --unit app --reason bad; " + rolledBack,
			Skips:  "limits",
			Prints: "refused app: dev has since returned app",
			Allows: "branch desired/prod desired/prod~; limits" + nothing,
		}, {
			Name:   "no other service has work",
			Given:  "hold -e prod --unit app --reason bad; " + rolledBack,
			Skips:  "limits",
			Prints: "refused app: dev has since returned app",
			Allows: "release cron v2; deploy dev --unit cron; limits" + nothing,
		}, {
			Name: "its producer has values only from a newer commit",
			Given: `unit dev/build; var prod/app input {fromReceipt: {environment: dev, unit: build, pointer: /outputs/release}}; push
				mark job main; release build v2; deploy dev; checkout late job`,
			Skips:  "limits",
			Prints: "it has values only from newer commits",
			Allows: "checkout main; limits" + nothing,
		}},
	}.Run(t)
}

func TestJobFollowsTheEarlierStage(t *testing.T) {
	const readsDNS = "{fromReceipt: {environment: prod, unit: dns, pointer: /outputs/release}}"
	enginetest.Table{
		Steps: stageSteps,
		Given: twoStages,
		Rows: []enginetest.Row{{
			Name:      "a service that has not passed is left out",
			Given:     "release app v2; release cron v2; deploy dev --unit cron",
			LeavesOut: "limits",
			Prints:    "left out app: dev has not deployed this version of app",
			Allows:    "omits cron; omits refused; deploy dev; limits" + nothing,
		}, {
			Name:      "a service that is held there is left out",
			Given:     "release app v2; deploy dev; hold -e dev --unit app --reason audit",
			LeavesOut: "limits",
			Prints:    "left out app: it is on hold in dev (…): audit",
			Allows:    "lift-hold -e dev; limits" + nothing,
		}, {
			Name:      "a setting passes a hold, unless the held Unit has it too",
			Given:     "var dev/app size 2; deploy dev; hold -e dev --unit app --reason audit; var prod/app size 2; push",
			LeavesOut: "limits",
			Prints:    "left out app: it is on hold in dev (…): audit",
			Allows:    "unset prod/app spec.terraform.variables.size; var prod/app disk 3; push; limits" + nothing,
		}, {
			Name: "the version that a rollback has deployed passes its hold",
			Given: `release app v2; deploy dev; release app v3; deploy dev
				rollback -e dev --to previous --unit app --reason bad; release app v2; push`,
			LeavesOut: "limits",
			Prints:    "left out app: it is on hold in dev (…): bad",
			Allows:    "deploy dev; limits" + nothing + "; hold -e dev --unit app --reason audit; limits; stdout left out app",
		}, {
			Name:      "a counterpart with another name has the same directory",
			Given:     "unit dev/mail; unit prod/smtp; set prod/smtp spec.source.path modules/mail; push",
			LeavesOut: "limits",
			Prints:    "left out smtp: dev has not deployed this version of mail",
			Allows:    "set prod/smtp spec.source.path modules/smtp; push; limits" + nothing,
		}, {
			Name: "a Terragrunt Unit with the same ending is one, unless its module is another",
			Given: `unit dev/orders; set dev/orders spec.source.path test/db; unit prod/reports; set prod/reports spec.source.path live/db
				set dev/orders spec.terraform.terragrunt {}; set dev/orders spec.terraform.backend {}
				set prod/reports spec.terraform.terragrunt {}; set prod/reports spec.terraform.backend {}
				write test/db/terragrunt.hcl terraform { source = "../../modules/orders" }; copy test/db/terragrunt.hcl live/db/terragrunt.hcl; push`,
			LeavesOut: "limits",
			Prints:    "left out reports: dev has not deployed this version of orders",
			Allows:    `write live/db/terragrunt.hcl terraform { source = "../../modules/reports" }; push; limits` + nothing,
		}, {
			Name:     "a counterpart that waits may wait for this stage",
			Given:    "unit prod/dns; unit prod/mail; unit dev/mail; var dev/mail input " + readsDNS + "; push",
			Succeeds: "limits",
			Prints:   "¶nothing¶",
		}, {
			Name:     "a hold lets the other services reach the later stages",
			Given:    "hold -e dev --unit app --reason audit; release app v2; var prod/cron size 2; push",
			Succeeds: "next-stage",
			Prints:   "starts prod",
			Then:     "lift-hold -e dev; next-stage; stdout starts dev",
		}, {
			Name:   "an older commit stops the later stages",
			Given:  "release app v2; push; mark job main; release app v3; deploy dev; checkout late job",
			Skips:  "next-stage",
			Prints: "stops at dev: …already has the newer commit",
			Allows: "checkout main; next-stage; stdout starts prod; deploy prod; next-stage" + nothing,
		}, {
			Name:   "the plan of a pull request names the changes that a hold stops",
			Given:  "hold -e dev --unit app --reason audit; release app v2; release cron v2; push",
			Skips:  "plan-merge",
			Prints: "¶a hold in the earlier stage dev stops the changes to app (placed by…): audit¶",
			Allows: "release app v1; var prod/app size 2; push; plan-merge" + nothing,
		}},
	}.Run(t)
}

func TestRollbacksThatLetOtherServicesContinue(t *testing.T) {
	enginetest.Table{
		Steps: stageSteps,
		Given: twoStages + "; release app v2; push; break dev/app; ! converge -e dev --yes",
		Rows: []enginetest.Row{{
			Name:   "none if a service has no earlier release",
			Given:  "unit dev/mail; push; break dev/mail; ! converge -e dev --yes",
			Skips:  "rollbacks app mail",
			Prints: "¶nothing¶",
			Allows: "rollbacks app; stdout ¶app to",
		}, {
			Name: "none if it would return to another state",
			Given: `mend dev/app; drift dev/moved v1; set dev/app spec.terraform.backend.path /state/dev/moved; unit dev/mail app; release mail v2
				push; break dev/mail; ! converge -e dev --yes; ! rollback -e dev --unit app --to ${good} --reason bad --yes; prints it would return to`,
			Skips:  "rollbacks app",
			Prints: "¶nothing¶",
			Allows: "mend dev/mail; deploy dev; release app v3; push; break dev/moved; ! converge -e dev --yes; rollbacks app; stdout ¶app to",
		}, {
			Name:   "none if a failed Unit is newer than the earlier release",
			Given:  "mend dev/app; unit dev/mail app; push; break dev/mail; ! converge -e dev --yes",
			Skips:  "rollbacks mail",
			Prints: "¶nothing¶",
			Allows: "rollbacks app; stdout ¶app to",
		}, {
			Name:   "none if the next stage changes only by promotion",
			Given:  "set prod spec.promotion {allowedSources: [dev]}; set prod spec.policy.changesBy promotion; push",
			Skips:  "rollbacks app",
			Prints: "¶nothing¶",
			Allows: "unset prod spec.policy.changesBy; push; rollbacks app; stdout ¶app to",
		}, {
			Name:   "none if the next stage has no work",
			Given:  "deploy prod",
			Skips:  "rollbacks app",
			Prints: "¶nothing¶",
			Allows: "var prod/cron size 2; push; rollbacks app; stdout ¶app to",
		}},
	}.Run(t)
}

func TestConvergeAfterRollbackIsAdvisedOnlyIfItHelps(t *testing.T) {
	const (
		fail     = "; release app v2; push; break dev/app; ! converge -e dev --yes"
		rollBack = "mend dev/app; rollback -e dev --unit app --to previous --reason bad --converge --yes; next-stage; "
		helps    = "1 rollback, others wait: true"
		useless  = "1 rollback, others wait: false"
	)
	enginetest.Table{
		Steps: stageSteps,
		Given: twoStages,
		Rows: []enginetest.Row{{
			Name:     "only the failed service has changed",
			Given:    "push" + fail,
			Succeeds: "others-wait app",
			Prints:   useless,
			Then:     rollBack + "omits starts",
		}, {
			Name:     "another service has passed",
			Given:    "release cron v2" + fail,
			Succeeds: "others-wait app",
			Prints:   helps,
			Then:     rollBack + "stdout starts prod",
		}, {
			Name:     "the other service is held",
			Given:    "hold -e dev --unit cron --reason audit; release cron v2" + fail,
			Succeeds: "others-wait app",
			Prints:   useless,
			Then:     rollBack + "omits starts",
		}, {
			Name:     "the next stage holds the other service",
			Given:    "hold -e prod --unit cron --reason audit; release cron v2" + fail,
			Succeeds: "others-wait app",
			Prints:   useless,
			Then:     rollBack + "omits starts",
		}, {
			Name:     "another service has a setting in the next stage",
			Given:    "var prod/cron size 2" + fail,
			Succeeds: "others-wait app",
			Prints:   helps,
			Then:     rollBack + "stdout starts prod",
		}, {
			Name: "the rollback holds a Unit of the service that has passed",
			Given: `set dev spec.policy.serviceUnits {shop: [app, cron]}; release cron v2; deploy dev; var dev/app size 2; push
				break dev/app; ! converge -e dev --yes`,
			Succeeds: "others-wait app",
			Prints:   useless,
			Then:     rollBack + "omits starts",
		}, {
			Name:     "another Unit would fail again",
			Given:    "var prod/cron size 2; unit dev/mail; break dev/mail" + fail,
			Succeeds: "others-wait app mail",
			Prints:   useless,
			Then:     rollBack + "stdout starts dev",
		}},
	}.Run(t)
}

// The removal of a variable of app is blocked in prod, at the commit with the mark blocked. web reads app.
func TestApprovalContinuesTheBlockedRun(t *testing.T) {
	enginetest.Table{
		Steps: stageSteps,
		Given: twoStages + `; unit prod/web app; var prod/app size 2; set prod spec.policy.destroy approve; deploy prod
			unset prod/app spec.terraform.variables.size; release app v2; deploy dev; ! converge -e prod --yes; mark blocked main`,
		Rows: []enginetest.Row{{
			Name:     "it deploys the Unit and its consumers from the blocked commit",
			Given:    "release cron v2; push",
			Succeeds: "limits ${code}",
			Prints:   `¶approved [app web] at commit "${blocked}"¶`,
		}, {
			Name:   "a code of a Unit that is not blocked",
			Skips:  "limits cron:0123456789abcdef",
			Prints: "error: the approval codes name no Unit that is blocked in prod",
			Allows: "converge -e prod --yes --approve ${code}; limits ${code}; stdout approved [app]",
		}, {
			Name:   "the earlier stage has withdrawn the change",
			Given:  "rollback -e dev --to ${good} --unit app --reason bad --converge --yes",
			Skips:  "limits ${code}",
			Prints: "refused app: dev has since returned app to an earlier version",
			Allows: "deploy dev --lift-hold; limits ${code}; omits refused",
		}, {
			Name:      "a held consumer is skipped",
			Given:     "hold -e prod --unit web --reason audit",
			LeavesOut: "limits ${code}",
			Prints:    "approved [app] at…skipped web: it is held in prod",
			Allows:    "lift-hold -e prod; limits ${code}; stdout approved [app web]",
		}, {
			Name:     "behind a gate it applies no documents",
			Given:    "set prod spec.changeGate pullRequest; push",
			Succeeds: "limits ${code}",
			Prints:   `¶approved [app web] at commit ""¶`,
		}},
	}.Run(t)
}
