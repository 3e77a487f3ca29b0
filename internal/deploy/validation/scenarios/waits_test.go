package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A wait that no run can end fails: a cycle among the selected Units, and on a branch a producer that does not exist.
func TestWaitThatNoRunCanEnd(t *testing.T) {
	const (
		plan     = "plan -e dev --documents-only"
		worktree = plan + " --worktree"
		missing  = "neither the documents nor the desired state have the Unit "
		cycle    = "Units failed: b, orders/api, orders/web"
	)
	enginetest.Table{
		Worktree: true,
		Given:    "unit dev/a; unit dev/b; set dev/a spec.dependsOn [b]; unit dev/other; stack dev/orders; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "reversing a dependency is no cycle",
			Given:    "unset dev/a spec.dependsOn; set dev/b spec.dependsOn [a]; push; " + plan,
			Succeeds: "converge -e dev --yes",
			Says:     "CLEAN",
		}, {
			Name:    "a cycle through a Stack fails after the other Units have deployed",
			Given:   "set dev/b spec.dependsOn [orders/web]; set dev/orders spec.overrides.api.dependsOn [b]; release other v2; push",
			Refuses: "plan -e dev",
			Says:    cycle,
			Then: "plan -e dev --unit other; ! converge -e dev --yes; stderr " + cycle + "; live dev/other v2\n" +
				"stderr ¶…b.yaml:…Units wait for each other: b -> orders/web -> orders/api -> b",
			Allows: "converge -e dev --yes --unit other",
		}, {
			Name: "a merged document may wait for its producer, but not that of a branch",
			Given: "set dev/a spec.dependsOn [later]; push; " + plan +
				"; checkout feature main; set dev/b spec.dependsOn [order/api]; commit",
			Refuses: plan,
			Says:    "Unit b failed: …" + missing + `"order/api"…did you mean "orders/api"`,
			Allows:  "set dev/b spec.dependsOn [orders/api]; commit; " + plan,
		}, {
			Name: "the producer arrives in the same pull request, also outside the selection or the environment's directories",
			Given: "checkout feature main; set dev/b spec.dependsOn [cache]; commit; unit dev/cache; " + worktree + "\n" +
				worktree + " -f deployment/environments/dev/units/b.yaml; copy dev/cache modules/cache.yaml; remove dev/cache\n" +
				worktree + "; remove modules/cache.yaml",
			Refuses: worktree,
			Says:    missing + `"cache"`,
			Allows:  "unset dev/b spec.dependsOn; var dev/b input {fromReceipt: {unit: cache, pointer: /outputs/v, dryFallback: x}}; " + worktree,
		}, {
			Name: "a promoted environment fails the pull request that would break its next promotion",
			Given: `stack prod/orders; unit prod/other; set prod spec.policy.promote proven; deploy dev; promote -e prod --yes
				checkout feature main; set prod/orders spec.overrides.web.dependsOn [othr]; commit`,
			Refuses: "plan -e prod --documents-only",
			Says:    missing + `"othr"`,
			Allows:  "set prod/orders spec.overrides.web.dependsOn [other]; commit; plan -e prod --documents-only",
		}},
	}.Run(t)
}
