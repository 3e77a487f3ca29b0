package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The error for a release that the source has not run says whether waiting helps.
func TestReleaseThatTheSourceHasNotRun(t *testing.T) {
	const failsInDev = "release shop v3; release blog v3; tag v3; break dev/blog/api; ! converge -e dev --yes; "
	job := func(w *enginetest.World, _ string) { w.Job("operation=converge", "environment=dev") }
	enginetest.Table{
		Steps: map[string]enginetest.Step{"job": job},
		Given: `stack dev/shop; stack dev/blog; stack prod/shop; stack prod/blog; set prod spec.policy.promote proven; deploy dev
			release shop v2; tag v2`,
		Rows: []enginetest.Row{{
			Name:    "its job has not started",
			Refuses: "promote -e prod --release v2",
			Says:    "dev has not run v2 (other files or documents: shop/api…) wait for the job that deploys it to dev",
			Allows:  "deploy dev; promote -e prod --release v2 --converge --yes; live prod/shop/web v2 input=v2",
		}, {
			Name:    "an unknown name",
			Refuses: "promote -e prod --release v02",
			Says:    "choose a pushed tag or commit that dev ran",
			Allows:  "deploy dev; promote -e prod --release v2",
		}, {
			Name:    "a later release has taken its place",
			Given:   failsInDev,
			Refuses: "promote -e prod --release v2",
			Says:    "waiting will not help: dev has moved on",
			Allows:  "promote -e prod --release v2 --stack blog --converge --yes; live prod/blog/api v1; live prod/blog/web v1 input=v1",
		}, {
			Name:    "one of its Units has failed",
			Given:   failsInDev,
			Refuses: "promote -e prod --release v3",
			Says:    "waiting will not help: blog/api failed there",
			Allows:  "promote -e prod --release v3 --stack shop --converge --yes; live prod/shop/api v3; live prod/shop/web v3 input=v3",
		}, {
			Name: "one of its Units waits for an approval",
			Given: `set template spec.unitTemplates.api.spec.terraform.variables.disk 1; set dev spec.policy.destroy approve; deploy dev
				unset template spec.unitTemplates.api.spec.terraform.variables.disk; release blog v3; tag v3; ! converge -e dev --yes`,
			Refuses: "promote -e prod --release v3 --stack blog",
			Says:    "waiting will not help: the deployment of blog/api is blocked there…approve it first",
			Allows:  "! converge -e dev --stack blog --yes; deploy dev --stack blog --approve ${code}; promote -e prod --release v3 --stack blog",
		}, {
			Name:    "its deployment was cancelled",
			Given:   "release blog v3; tag v3; interrupt dev/blog/api; job; mend dev/blog/api",
			Refuses: "promote -e prod --release v3 --stack blog",
			Says:    "waiting will not help: blog/api did not finish there…run the job again",
			Allows:  "deploy dev; promote -e prod --release v3 --stack blog",
		}, {
			Name:    "it is on another branch",
			Given:   "deploy dev; checkout topic main; release shop unmerged; push; checkout main",
			Refuses: "promote -e prod --release topic --stack shop",
			Says:    "waiting will not help: it is not on main",
			Allows:  "promote -e prod --release topic --stack blog",
		}, {
			Name: "one of its services was rolled back, past a release that failed",
			Given: failsInDev + `mend dev/blog/api; release shop v4; release blog v4; tag v4; deploy dev
				rollback -e dev --stack blog --to previous --reason invoices --converge --yes
				live dev/shop/api v4; live dev/shop/web v4 input=v4; live dev/blog/api v1; live dev/blog/web v1 input=v1; lift-hold -e dev`,
			Refuses: "promote -e prod --release v4",
			Says:    "v4 cannot be promoted: dev has rolled back blog/api…(invoices)",
			Allows: `promote -e prod --release v4 --stack shop --dry-run; deploy dev; commit Release notes; push
				promote -e prod --release HEAD --converge --yes
				live prod/shop/api v4; live prod/shop/web v4 input=v4; live prod/blog/api v4; live prod/blog/web v4 input=v4`,
		}, {
			Name: "the document of one service is invalid",
			Given: `deploy dev; promote -e prod --converge --yes; release shop v5; set dev/blog spec.template missing; tag v5
				set dev/blog spec.template service; deploy dev`,
			Refuses: "promote -e prod --release v5 --stack blog",
			Says:    "has no readable documents of dev",
			Allows: `promote -e prod --release v5 --stack shop --converge --yes
				live prod/shop/api v5; live prod/shop/web v5 input=v5; live prod/blog/api v1; live prod/blog/web v1 input=v1`,
		}, {
			Name:    "the target would take the files of HEAD",
			Given:   "deploy dev; release shop v3; unset prod spec.policy; deploy dev",
			Refuses: "promote -e prod --release v2 --dry-run",
			Says:    "must be proven to release v2",
			Allows:  "promote -e prod --release HEAD --dry-run",
		}},
	}.Run(t)
}

// While a producer is deployed, its consumers wait with their old documents. Such a state has no release.
func TestReleaseWhoseUnitsWait(t *testing.T) {
	const readsNet = "spec.overrides.api.terraform.variables.input {fromReceipt: {unit: net, pointer: /outputs/release}}; "
	enginetest.Table{
		Given: "unit dev/net; unit prod/net; stack dev/shop; stack prod/shop; set dev/shop " + readsNet + "set prod/shop " + readsNet +
			"set prod spec.policy {promote: proven}; deploy dev; release shop v2; tag v2",
		Rows: []enginetest.Row{{
			Name:    "an earlier wait does not spoil the advice",
			Refuses: "promote -e prod --release v2",
			Says:    "dev has not run v2 (other files or documents: shop/api, shop/web) wait for the job",
			Allows:  "deploy dev; promote -e prod --release v2",
		}, {
			Name:    "the producer has not run yet",
			Given:   "release net v3; tag v3; apply -e dev --authored --yes",
			Refuses: "promote -e prod --release v3 --stack shop",
			Says:    "dev has not run v3 (not deployed: shop/api, shop/web) wait for the job",
			Allows:  "deploy dev; promote -e prod --release v3 --stack shop",
		}, {
			Name:    "the producer has failed",
			Given:   "release net v3; push; apply -e dev --authored --yes; release net v4; push; break dev/net; ! converge -e dev --yes",
			Refuses: "promote -e prod --release HEAD --stack shop",
			Says:    "waiting will not help: net failed there",
			Allows:  "mend dev/net; deploy dev; promote -e prod --release HEAD --stack shop",
		}},
	}.Run(t)
}

// prod takes its size from dev, and has run the releases v1 and v2. They differ only in that value.
func TestReleaseInPromotedEnvironment(t *testing.T) {
	const promote = "promote -e prod --converge --yes"
	enginetest.Table{
		Given: `unit dev/app; var dev/app size 1; unit prod/app; var prod/app size {fromPromotion: {}}; set prod spec.policy.promote proven
			tag v1; deploy dev; ` + promote + "; var dev/app size 2; tag v2; deploy dev; " + promote,
		Rows: []enginetest.Row{{
			Name:    "a value that was not promoted",
			Given:   "var dev/app size 3; tag v3; deploy dev",
			Refuses: "rollback -e prod --to v3 --reason bad",
			Says:    "prod has not run v3",
			Allows:  "rollback -e prod --to v1 --reason bad --converge --yes; live prod/app v1 size=1",
		}, {
			Name:    "no previous state is left",
			Given:   "rollback -e prod --to previous --reason bad --converge --yes; live prod/app v1 size=1",
			Refuses: "rollback -e prod --to previous --reason worse",
			Says:    "prod has no previous state",
			Allows:  "rollback -e prod --to v2 --reason good --converge --yes; live prod/app v1 size=2",
		}, {
			Name:    "it failed in the source, and a fix has followed",
			Given:   "release app v3; tag v3; break dev/app; ! converge -e dev --yes; mend dev/app; release app v4; tag v4; deploy dev",
			Refuses: "promote -e prod --release v3",
			Says:    "dev has not run v3 (not deployed: app) waiting will not help: dev has moved on",
			Allows:  "promote -e prod --release v4",
		}, {
			Name:    "a hold in the source stops it",
			Given:   "hold -e dev --reason audit; release app v3; tag v3",
			Refuses: "promote -e prod --release v3",
			Says:    "waiting will not help: dev was put on hold…(audit)",
			Allows:  "deploy dev --lift-hold; promote -e prod --release v3",
		}},
	}.Run(t)
}
