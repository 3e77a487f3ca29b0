package scenarios

import (
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestApprovalsOfAWholeTeardown(t *testing.T) {
	enginetest.Table{
		Steps: codeSteps,
		// smoke has no destroy command.
		Given: `unit dev/db; unit dev/app db; unit dev/dns; stack dev/orders
			set template spec.unitTemplates.smoke {apiVersion: unit.gitopsctr.io/v1, kind: Command, dependsOn: [web], spec: {commands: {apply: "true"}}}
			deploy dev; set dev spec.policy {reviewedPlan: require, destroy: approve}`,
		Rows: []enginetest.Row{{
			Name:   "a blocked run has the codes of all Units, which are the same with a reviewed plan",
			Given:  "remove dev/app dev/db; push; plan -e dev --out ${dir}/plan.json; delete removed -e dev --yes",
			Blocks: "--output json converge -e dev --yes",
			Says:   "set to app:…,db:",
			Prints: `"neededApproval"…"neededApproval"`,
			Then:   `omits "neededApproval"…"neededApproval"…"neededApproval"; keep-codes`,
			Allows: "with-codes converge -e dev --yes --reviewed ${dir}/plan.json --approve CODES; stderr 2 deleted; live dev/db none",
		}, {
			Name:     "behind a gate, the plan of the candidate has the codes of the job",
			Given:    "remove dev/orders; gate dev; delete stack orders -e dev --yes",
			Succeeds: "plan -e dev --candidate ${candidate}",
			Prints:   "set to orders/api:…,orders/web:",
			Then: `keep-codes; merge dev; failed-job environment=dev; stdout DESTROY SUCCEEDED: orders/smoke; with-codes stdout ¶CODES¶
				live dev/orders/web v1 input=v1; with-codes job environment=dev approve=CODES; live dev/orders/api none; live dev/dns v1`,
		}, {
			Name:   "some of the codes go as far as they cover",
			Given:  "remove dev/orders; push; delete stack orders -e dev --yes; ! converge -e dev --yes; stderr SUCCEEDED: orders/smoke",
			Blocks: "converge -e dev --yes",
			Says:   "set to orders/api:…,orders/web:",
			Then: `keep-codes; ! converge -e dev --yes --approve ${code}; stderr set to orders/api:; live dev/orders/web none
				live dev/orders/api v1`,
			Allows: "with-codes converge -e dev --yes --approve CODES; live dev/orders/api none",
		}},
	}.Run(t)
}

func TestRemovedServiceOfAPromotedEnvironment(t *testing.T) {
	enginetest.Table{
		Steps: codeSteps,
		// The page shows only a plan that has a text, as that of a Command Unit does.
		Given: `stack dev/orders; stack prod/orders; command dev/dns; command prod/dns; set prod/dns spec.commands.destroy "true"
			set template spec.unitTemplates.api {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: "true", destroy: "true"}}}
			set template spec.unitTemplates.web {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: "true", destroy: "true"}}}
			set template spec.unitTemplates.web.dependsOn [api]; set prod spec.policy.promote proven; ship; remove prod/orders; push`,
		Rows: []enginetest.Row{{
			Name:     "a plan names the command that deletes it",
			Succeeds: "plan -e prod --exit-code --markdown ${dir}/plan.md --verbose",
			Prints:   "STAYS orders/api: not authored any more, stays until it is deleted (add --keep-resources to keep its resources):",
			Then: "stdout gitopsctr delete stack --environment prod --name orders --uid ${uid prod/orders}; omits STAYS dns; " +
				"omits nothing to do; omits approve; " +
				"cat plan.md; stdout `prod`: no changes… 2 removed Units stay deployed",
		}, {
			Name:     "the plan of a promotion does not review its teardown",
			Succeeds: "promote -e prod --plan --out ${dir}/promotion.json",
			Prints:   "STAYS orders/api: …gitopsctr delete stack",
			Then:     "cat promotion.json; omits destroy",
		}, {
			Name:     "the comment asks for no approval if a review is enough",
			Given:    "set prod spec.policy.reviewedPlan require; push",
			Succeeds: "plan -e prod --markdown ${dir}/plan.md",
			Prints:   "unless this plan counts as reviewed, … set to orders/api:…,orders/web:",
			Then:     "cat plan.md; stdout merging approves destroying it; omits set to",
		}, {
			Name:     "its codes let one job destroy the last Units",
			Given:    "set prod spec.policy {promote: proven, reviewedPlan: require, destroy: approve}; remove prod/dns; push",
			Succeeds: "plan -e prod --markdown ${dir}/plan.md",
			Prints:   "STAYS dns: …gitopsctr delete unit",
			Then: `keep-codes; cat plan.md; stdout destroying it will need approval; stdout ¶dns:…,orders/api:…,orders/web:
				with-codes stdout ¶CODES¶
				with-codes job environment=prod operation=delete kind=removed approve=CODES; stdout 3 deleted; files desired/prod
				omits ¶units/`,
		}},
	}.Run(t)
}

var codeSteps = map[string]enginetest.Step{
	// keep-codes saves the printed approval codes of a whole teardown, and with-codes runs a step with them in place of CODES.
	"keep-codes": func(w *enginetest.World, _ string) {
		codes := regexp.MustCompile(`whole teardown.* set to (\S+:\w+)`).FindStringSubmatch(w.Output())
		if codes == nil {
			w.T.Fatalf("no codes are printed:\n%s", w.Output())
		}
		w.Write("codes", codes[1])
	},
	"with-codes": func(w *enginetest.World, step string) { w.Do(strings.ReplaceAll(step, "CODES", w.Read("codes"))) },
}
