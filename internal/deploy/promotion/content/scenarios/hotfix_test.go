package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestHotfixBringsOnlyItsOwnChanges(t *testing.T) {
	hosttest.Long(t)
	enginetest.Table{
		Steps: serviceSteps,
		Given: services,
		Rows: []enginetest.Row{{
			Name: "an old branch keeps newer settings and Units",
			Given: `set prod spec.parameters.replicas 5; release orders-worker v2; deploy dev; deliver
				checkout fix released; release orders-app fixed; finish Fix the app`,
			Succeeds: "deliver-approved --stack orders --hotfix fix",
			Then: `omits DROPS; omits SUCCEEDED: orders/worker; ran prod/orders/app; live prod/orders/app fixed disk=t1 input=z1 size=5
				live prod/orders/worker v2 disk=t1 input=z1 size=5; get unit orders/worker -e prod -o jsonpath=.spec.source.revision; stdout ${main}
				deliver --hotfix fix; stderr no drivers ran`,
		}, {
			Name: "a Stack that was rolled back keeps its template text",
			Given: `mark good desired/prod; replace template t1 t2; release orders-app v2; deploy dev; deliver
				rollback -e prod --to ${good} --stack orders --reason errors; converge -e prod --yes; lift-hold -e prod
				branch-from fix orders/app; release orders-app fixed; finish Fix the app`,
			Succeeds: "deliver-approved --stack orders --hotfix fix",
			Then: `live prod/orders/app fixed disk=t1 input=z1 size=1; live prod/orders/worker v1 disk=t1 input=z1 size=1
				live prod/billing/app v1 disk=t2 input=z1 size=1
				set prod/billing spec.parameters.replicas 3; push; deliver --stack billing --settings
				live prod/orders/app fixed disk=t1 input=z1 size=1; live prod/billing/app v1 disk=t2 input=z1 size=3`,
		}, {
			Name: "a Stack keeps its text after an edit of one Unit",
			Given: `set template spec.unitTemplates.worker.spec.terraform.variables.disk t2; deploy dev; deliver --stack orders
				set prod/billing spec.parameters.replicas 3; push; deliver --stack billing --settings
				set prod/orders spec.parameters.replicas 2; push; deliver --stack orders --settings
				branch-from fix billing/app; release billing-app fixed; finish Fix the app`,
			Succeeds: "deliver-approved --stack billing --hotfix fix",
			Then: `live prod/billing/app fixed disk=t1 input=z1 size=3; live prod/billing/worker v1 disk=t1 input=z1 size=3
				live prod/orders/app v1 disk=t1 input=z1 size=2; live prod/orders/worker v1 disk=t2 input=z1 size=2`,
		}, {
			Name: "files that a promotion held back wait while it has newer changes",
			Given: `release orders-app v2; push; deliver; stderr OMITS orders/app
				checkout fix main; release orders-worker fixed; finish Fix the worker; deliver-approved --stack orders --hotfix fix`,
			Succeeds: "deliver --stack orders --hotfix fix",
			Then: `live prod/orders/app v1 disk=t1 input=z1 size=1; live prod/orders/worker fixed disk=t1 input=z1 size=1
				deliver-approved --unit orders/app --hotfix fix; live prod/orders/app v2 disk=t1 input=z1 size=1
				promote -e prod --stack billing --hotfix fix --dry-run; stderr NOTHING commit…changes no file or document of the selected Units
				unchanged promote -e prod --stack orders --hotfix released; stderr ¶…STALE…--allow-older-source
				promote -e prod --stack orders --hotfix released --allow-older-source --plan; stdout PLANNED: 2 to change`,
		}, {
			Name: "its plan is published after an image and a setting",
			Given: `branch-from fix web; release web fixed; finish Fix the login
				promote -e prod --unit web --hotfix fix --plan --out late.json
				var dev/web image i2; var prod/web size large; deploy dev; deliver --unit web`,
			Succeeds: "promote -e prod --reviewed late.json",
			Then: `! converge -e prod --yes; approve
				live prod/web fixed image=i2 input=z1 size=large; limit low`,
		}},
	}.Run(t)
}

func TestHotfixMustStartFromTheRunningVersion(t *testing.T) {
	hosttest.Long(t)
	enginetest.Table{
		Steps: serviceSteps,
		Given: services,
		Rows: []enginetest.Row{{
			Name: "a second hotfix without the first",
			Given: `branch-from first web; release web fixed; finish Fix the login; deliver-approved --unit web --hotfix first
				checkout second released; write limits/prod high; finish Raise the limit`,
			Refuses: "promote -e prod --unit web --hotfix second --plan",
			Says:    "web cannot be promoted: commit…changes its files, but did not start from the version that prod runs merge commit",
			Allows: `checkout third released; release web fixed; commit Pick the fix; write limits/prod high; var prod/web size large
				finish Raise the limit; deliver-approved --unit web --hotfix third; live prod/web fixed image=i1 input=z1 size=large; limit high`,
		}, {
			Name: "a document from before a setting, and a setting without that hotfix",
			Given: `set prod spec.parameters.replicas 5; push; deliver --settings
				branch-from fix orders/app; set prod/orders spec.overrides.app.terraform.variables.size 7; finish More apps`,
			Refuses: "promote -e prod --stack orders --hotfix fix --plan",
			Says:    "changes its documents, but did not start from the version that prod runs",
			Allows: `merge-advised fix main; deliver --stack orders --hotfix fix
				live prod/orders/app v1 disk=t1 input=z1 size=7; live prod/orders/worker v1 disk=t1 input=z1 size=5
				set prod spec.parameters.replicas 6; push; unchanged ! promote -e prod --stack orders --settings --plan; stderr merge commit
				set prod/orders spec.overrides.app.terraform.variables.size 7; push; deliver --stack orders --settings
				live prod/orders/app v1 disk=t1 input=z1 size=7; live prod/orders/worker v1 disk=t1 input=z1 size=6`,
		}, {
			Name: "a name from before a rename",
			Given: `set dev/billing spec.parameters {directory: billing, state: billing}; rename dev/billing invoices
				set prod/billing spec.parameters {directory: billing, state: billing}; rename prod/billing invoices; deploy dev; deliver
				checkout fix released; release billing-app fixed; finish Fix the app`,
			Refuses: "promote -e prod --stack billing --hotfix fix --plan",
			Says:    "prod has renamed billing to invoices",
			Allows: `deliver-approved --stack invoices --hotfix fix; live prod/billing/app fixed disk=t1 input=z1 size=1
				status -e prod; stdout CLEAN invoices/worker; omits ¶billing/; omits ¶… billing/; stdout invoices/app would lose commits that dev does not run: …"Fix the app"`,
		}, {
			Name: "files that have moved since",
			Given: `files-of shop-app; files-of shop-worker; remove modules/orders-app modules/orders-worker
				set dev/orders spec.parameters.directory shop; set prod/orders spec.parameters.directory shop; deploy dev; deliver --stack orders
				checkout old released; release orders-app fixed; finish Fix orders`,
			Refuses: "promote -e prod --stack orders --hotfix old --plan",
			Says:    "orders/app cannot be promoted: commit…changes its files",
			Allows: `checkout fix main; release shop-app fixed; finish Fix orders; deliver-approved --stack orders --hotfix fix
				live prod/orders/app fixed disk=t1 input=z1 size=1`,
		}, {
			Name: "two Stacks that need different texts",
			Given: `replace template t1 t2; deploy dev; deliver --stack orders
				checkout fix released; release orders-app fixed; release billing-app fixed; finish Fix both`,
			Refuses: "promote -e prod --stack orders,billing --hotfix fix --plan",
			Says:    "it runs another version of its Stack or template than…promote them one after the other",
			Allows: `deliver-approved --stack billing --hotfix fix; live prod/billing/app fixed disk=t1 input=z1 size=1
				live prod/orders/app v1 disk=t2 input=z1 size=1`,
		}},
	}.Run(t)
}

func TestHotfixOfCopiedImage(t *testing.T) {
	hosttest.Long(t)
	enginetest.Table{
		Steps: serviceSteps,
		Given: `unit dev/app; image dev/img app; unit prod/app; var prod/app image {fromPromotion: {}}; set prod spec.policy.promote proven
			tag released; deploy dev; deliver`,
		Rows: []enginetest.Row{{
			Name:    "the target would keep the image that the source built",
			Given:   "checkout fix released; release img fixed; finish Fix the code",
			Refuses: "promote -e prod --hotfix fix",
			Says:    "app cannot be promoted: the hotfix changes modules/img/release, but prod would keep running what dev built",
			Allows:  "checkout other released; release app fixed; finish Fix the module; deliver-approved --hotfix other; live prod/app fixed image=v1",
		}, {
			Name:     "a build of its own is unproven",
			Given:    "checkout fix released; release img fixed; image prod/img app; finish Build in prod",
			Succeeds: "deliver-approved --hotfix fix",
			Says:     "UNPROVEN …: img: dev has not run modules/img/release",
			Then:     "live prod/app v1 image=fixed",
		}},
	}.Run(t)
}

// app and cron share the file common. prod runs app from the tag released, and cron from a later commit.
func TestHotfixOfSeveralUnits(t *testing.T) {
	hosttest.Long(t)
	enginetest.Table{
		Steps: serviceSteps,
		Given: `write common one; unit dev/app; unit dev/cron; set dev/app spec.source.extraInputs [common]
			set dev/cron spec.source.extraInputs [common]; unit prod/app; unit prod/cron; set prod/app spec.source.extraInputs [common]
			set prod/cron spec.source.extraInputs [common]; image dev/img app; image prod/img app
			set prod spec.policy {promote: proven}; tag released; deploy dev; deliver
			release app v2; push; release cron v2; deploy dev; deliver --unit cron`,
		Rows: []enginetest.Row{{
			Name:    "services that run different commits need a branch each",
			Given:   "checkout fix released; write common fixed; finish Fix both",
			Refuses: "promote -e prod --unit app,cron --hotfix fix --dry-run",
			Says:    "cherry-pick the fix to one branch for each (app from commit…, cron from commit",
			Allows: `omits merge commit; ! promote -e prod --unit cron --hotfix fix --dry-run; stderr merge commit
				promote -e prod --unit app --hotfix fix`,
		}, {
			Name: "an image that the branch does not fit is skipped",
			Given: `checkout first released; release img fixed; finish Fix the code; deliver-approved --unit app --hotfix first
				stderr INCLUDES img is promoted too; checkout second released; release img other; release app fixed; finish Fix the module`,
			LeavesOut: "deliver-approved --unit app --hotfix second",
			Says:      "SKIPS img is not promoted: …did not start from the version that prod runs",
			Allows:    "live prod/app fixed image=fixed; ! promote -e prod --unit img --hotfix second",
		}, {
			Name: "an image that another environment reads is not added",
			Given: `checkout fix released; release img fixed; release app fixed; finish Fix the code; unit dev/reader
				image dev/img reader; set dev/reader spec.terraform.variables.image.fromArtifact.environment prod; deploy dev --unit reader`,
			Succeeds: "deliver-approved --unit app --hotfix fix",
			Then:     "omits INCLUDES; live prod/app fixed image=v1",
		}},
	}.Run(t)
}
