package scenarios

import (
	"regexp"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

var freezeID = regexp.MustCompile(`\(freeze\).* --hold (\S+)`)

// A manual run uses every field of its form or fails, before anyone is asked to approve it.
func TestManualRun(t *testing.T) {
	const (
		converge = " operation=converge environment=dev"
		rollback = " environment=dev operation=rollback service=orders reason=broken revision=previous"
		hold     = " environment=dev operation=hold"
		lift     = " environment=dev operation=lift-hold"
		deletion = " environment=dev operation=delete service=billing"
		released = "release orders v2; commit second; jobs dev"
	)
	refused := func(name, fields, prints string) enginetest.Row {
		return enginetest.Row{Name: name, Skips: "fails route" + fields, Prints: prints, Then: "output next", Allows: "passes route" + allStages + "; output next 2"}
	}
	steps := jobSteps("dev prod")
	steps["keep-freeze"] = func(w *enginetest.World, _ string) {
		w.Do("status")
		keepMatch(w, freezeID)
	}
	enginetest.Table{
		Steps: steps,
		Given: `unset prod spec.promotion; stack dev/orders; stack dev/billing; stack prod/orders; stack prod/billing; commit first
			passes route` + converge + "; output next 1; passes dev" + converge,
		Rows: []enginetest.Row{
			refused("an unused field", converge+" revision=abc", `"revision" is not used by the operation converge on dev`),
			refused("a Unit in all stages", allStages+" unit=orders/api", `"unit" is not used by the operation converge on all stages`),
			refused("a rollback of all stages", " operation=rollback environment=all+stages", "must name one environment"),
			refused("no Unit", " operation=reapply environment=dev", `"unit" or service must name the Unit to deploy again`),
			refused("a Unit and a service", deletion+" unit=orders/api", "set exactly one of them"),
			refused("an environment of no stage", " operation=converge environment=qa", "not in GITOPSCTR_STAGES"),
			{
				Name: "reading needs no second job", Succeeds: "passes route operation=status environment=all+stages", Prints: "prod", Then: "output next",
			}, {
				Name: "a run for one environment starts no later stage", Given: "release orders v2",
				Succeeds: "passes dev" + converge + " unit=orders/api", Then: "live dev/orders/api v2; output next",
			}, {
				Name:   "the first job lists the revisions, and previews a rollback",
				Given:  released,
				Skips:  "fails route environment=dev operation=rollback",
				Prints: `the field "revision"; the states of dev in which all Units worked`,
				Then:   "page; prints `revision` set to `previous` and `reason` set to; prints ¶| `…` | … | deployed | …orders | `… \"first\"`",
				Allows: "unchanged passes route" + rollback + "; output next 1; page; prints ¶### 📝 Preview of the rollback of `orders` in `dev`\n" +
					"prints ¶| `orders/api` … | deploy | … | `… \"second\"` → `… \"first\"`",
			}, {
				Name:   "a rollback restores the previewed state, and the next run through the stages finishes it",
				Given:  released + "; passes route" + rollback + "; keep-revision; release orders v3; jobs dev",
				Skips:  "fails dev" + rollback,
				Prints: "does not pass on the commit that its preview showed",
				Allows: "break dev/orders/api; fails dev PREVIEWED" + rollback + "; mend dev/orders/api\n" +
					"passes route" + allStages + "; output next 1; passes dev" + allStages + "; output result held; live dev/orders/api v1",
			}, {
				Name:   "nobody is asked to approve a deployment that a hold would refuse",
				Given:  released + "; rollback -e dev --service orders --to previous --reason broken --converge --yes; deploy prod --service billing",
				Skips:  "fails route" + allStages,
				Prints: "¶…lift…dev cannot be deployed",
				Then:   "output next; passes route" + lift + "; page; prints ¶- **Warning:** …orders/api",
				Allows: "passes dev" + lift + "; passes route" + allStages + "; output next 1",
			}, {
				Name: "the form holds and frees single services",
				Given: "deploy prod; release orders v2; passes route" + hold + " service=orders reason=incident; output next 1\n" +
					"passes dev" + hold + " service=orders reason=incident; passes dev" + hold + " unit=billing reason=audit\n" +
					"passes dev" + lift + " service=billing",
				Skips:  "fails route" + allStages,
				Prints: "¶…incident…dev cannot be deployed",
				Then: "omits audit; passes dev" + hold + " reason=freeze; keep-freeze; passes dev" + lift + " revision=KEPT\n" +
					"stdout ¶…LIFTED …freeze; omits ¶…LIFTED …incident",
				Allows: "passes dev" + lift + " service=orders; jobs dev; live dev/orders/api v2",
			}, {
				Name: "deleting needs no UID",
				Given: `set template spec.unitTemplates.cron {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: "true"}}}
					jobs dev; remove dev/billing`,
				Succeeds: "passes route" + deletion,
				Then: "output next 1; page; prints ¶…billing/cron…this run deletes its `Stack`…nothing is removed\n" +
					"passes dev" + deletion + "; get units -e dev; stdout orders/api; omits billing",
			},
		},
	}.Run(t)
}

func TestJobsOfAManualPromotion(t *testing.T) {
	const (
		plan    = "passes plan-promotion operation=promote environment=prod"
		deliver = " prod operation=promote environment=prod"
	)
	enginetest.Table{
		Steps: jobSteps("dev prod"),
		Given: generated + "stack dev/orders; stack prod/orders; unit dev/billing; unit prod/billing; set prod spec.policy.promote proven\n" +
			"jobs dev; " + plan + "; passes" + deliver,
		Rows: []enginetest.Row{{
			Name:      "the second job deploys only the plan of the first, also where the policy asks for no review",
			Given:     "release orders v2; jobs dev; " + plan + "; drift prod/orders/api v1 size=9",
			LeavesOut: "fails" + deliver,
			Prints:    "size: not in the reviewed plan",
			Then:      "! converge -e prod --yes; stderr not in the reviewed plan; live prod/orders/api v1 size=9",
			Allows:    plan + "; output next 2; passes" + deliver + "; live prod/orders/api v2",
		}, {
			Name:     "nobody is asked to approve a promotion that would only record a newer commit",
			Given:    "write notes more",
			Succeeds: plan,
			Prints:   "the promotion changes nothing in prod",
			Then:     "output next",
		}, {
			Name:     "holds have emptied the promotion, and the lift names the promotion instead of a converge",
			Given:    "release orders v2; jobs dev; hold -e prod --stack orders --reason audit",
			Succeeds: plan,
			Then: "output next; page; prints ¶### ⏸️ Nothing is promoted to `prod`: 1 service is on hold¶\n" +
				"prints ¶| `orders` | … put it on hold on …: audit |¶; follow To release `orders`\n" +
				"page; prints the next promotion from `dev` changes `orders/api` and `orders/web` in `prod`; omits `converge`\n" +
				"follow To release the changes; live prod/orders/api v1; follow To release exactly this plan; live prod/orders/api v2",
		}, {
			Name:     "the release fails its test in prod",
			Given:    "release orders v2; jobs dev; " + plan + "; break prod/orders/web",
			Succeeds: "fails" + deliver,
			Then: "live prod/orders/api v2; page; prints ¶### ❌ Promotion to `prod` failed: `orders/web`¶\n" +
				"prints ¶…needs a pull request, promote it after the merge: … for `prod` with the operation `plan-promotion`\n" +
				"mend prod/orders/web; follow To restore the previous release; live prod/orders/api v1; page; prints ¶### ✅ Rollback of `prod` succeeded",
		}},
	}.Run(t)
}
