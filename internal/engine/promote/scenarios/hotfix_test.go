package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// dev is ahead of prod with the files of web and worker, and with the image of web.
func TestTargetChangesAloneWhileItsSourceIsAhead(t *testing.T) {
	hosttest.Long(t)
	const (
		fix      = "checkout fix v1; release web fixed; finish Fix the login"
		hotfixed = fix + "; deliver-blocked --unit web --hotfix fix; approve"
	)
	enginetest.Table{
		Steps: deliverySteps(),
		Given: `both unit net; both unit web net; both unit worker; var dev/web image i1; var prod/web image {fromPromotion: {}}
			set prod spec.policy {promote: proven, reviewedPlan: require, destroy: approve, equalInputs: carry}; tag v1; deploy dev; deliver
			release web v2; release worker v2; var dev/web image i2; deploy dev`,
		Rows: []enginetest.Row{{
			Name:     "a setting brings no release, and stays beside a hotfix",
			Given:    "var prod/worker size fast; push",
			Succeeds: "deliver --source-desired-revision last",
			Then: "ran prod/worker; live prod/worker v1 size=fast; " + hotfixed + `; live prod/web fixed image=i1 input=v1
				live prod/worker v1 size=fast; history -e prod; stdout Promote web of hotfix…to prod`,
		}, {
			Name:     "an approved hotfix takes new values without another approval, and stays in a setting",
			Given:    hotfixed + "; var prod/net size 2; release net v2; deploy dev",
			Succeeds: "deliver --unit net",
			Then:     "live prod/web fixed image=i1 input=v2; deliver --source-desired-revision last --unit web; live prod/web fixed image=i1 input=v2",
		}, {
			Name:     "a release by name says that it drops the hotfix, and needs no approval with the fix",
			Given:    hotfixed + "; promote -e prod --dry-run; stderr web is left out: web would lose commits",
			Succeeds: "promote -e prod --service web --dry-run",
			Says:     `DROPS the promotion removes commits from web: …"Fix the login", which prod has now`,
			Then:     "release web v2-fixed; deploy dev; deliver --service web; live prod/web v2-fixed image=i2 input=v1",
		}, {
			Name:     "a squash of the hotfix lets the next release through",
			Given:    hotfixed + "; release web fixed; commit Squash the fix; release web v3; deploy dev",
			Succeeds: ship,
			Then:     "omits left out; live prod/web v3 image=i2 input=v1",
		}},
	}.Run(t)
}

func TestHotfixOfAStack(t *testing.T) {
	hosttest.Long(t)
	const (
		// mistaken promotes a hotfix from main, which has the release that prod has rolled back. It stays blocked.
		mistaken = `release orders bad; release web bad; replace template t1 t2; set prod/orders spec.overrides.api.terraform.variables.image 3
			deploy dev; deliver --stack orders --unit web; rollback -e prod --stack orders --unit web --to previous --reason errors --converge --yes
			lift-hold -e prod; checkout mistaken main; add-fix one; deliver-blocked --stack orders --unit web --hotfix mistaken
			stderr RETURNS for orders/api, web, this brings back the release that prod rolled back on…UTC: errors
			checkout correct v1; release orders fixed; add-fix two`
		laterGate = "checkout fix v1; release orders fixed; release web fixed; finish Fix; set prod spec.changeGate pullRequest; push"
	)
	steps := deliverySteps()
	steps["add-fix"] = enginetest.Macro("write modules/orders/fix $1; write modules/web/fix $1; finish Fix $1")
	steps["accept-and-approve"] = enginetest.Macro("accept prod; ! converge -e prod --yes; approve")
	enginetest.Table{
		Steps: steps,
		Given: stacksOnNet + "; both unit web net; tag v1; deploy dev; deliver",
		Rows: []enginetest.Row{{
			Name:    "from main, it brings the template only to that Stack",
			Given:   "replace template t1 t2; release billing fixed; push",
			Refuses: "promote -e prod --stack billing --hotfix main --require-proven-source --plan",
			Says:    "dev has not deployed the sources in this promotion: billing/api",
			Allows: `deliver-blocked --stack billing --hotfix main; stderr OMITS orders: the text of the template service stays as it is; approve
				live prod/billing/api fixed input=v1 size=t2; live prod/orders/api v1 input=v1 size=t1`,
		}, {
			Name:     "it replaces a blocked hotfix, but not one that has run",
			Given:    mistaken,
			Succeeds: "deliver-blocked --stack orders --hotfix correct",
			Says:     "REPLACES the promotion replaces a blocked hotfix of orders/api: the blocked hotfix…, which prod has not run",
			Then: `omits RETURNS; omits DROPS; omits merge commit; ! converge -e prod --stack orders --yes; approve --stack orders
				live prod/orders/api fixed input=v1 size=t1; checkout late v1; add-fix three
				unchanged ! promote -e prod --stack orders --hotfix late; stderr did not start from the version that prod runs merge commit`,
		}, {
			Name:     "a gate accepts that replacement",
			Given:    mistaken + "; set prod spec.changeGate pullRequest; push",
			Succeeds: "promote -e prod --unit web --hotfix correct",
			Says:     "REPLACES the promotion replaces a blocked hotfix of web: the blocked hotfix",
			Then:     "check-proposal prod; show candidate:units/web.yaml; stdout revision: ${correct}",
		}, {
			Name: "a gate applies although neither the hotfix nor the checkout has it",
			Given: "both var web input {fromReceipt: {unit: orders/api, pointer: /outputs/release}}; unset prod spec.policy.reviewedPlan; start; " +
				laterGate + "; checkout fix; mark before desired/prod",
			Succeeds: "promote -e prod --service orders,web --hotfix fix --yes",
			Then: `at desired/prod before; accept-and-approve; accept-and-approve
				live prod/web fixed input=fixed; live prod/billing/api v1 input=v1 size=t1
				unset prod spec.changeGate; push; checkout fix; release billing fixed; finish Fix billing
				promote -e prod --service billing --hotfix fix --yes; ! converge -e prod --yes; approve; live prod/billing/api fixed input=v1 size=t1`,
		}},
	}.Run(t)
}

// Both Stacks read the file common. prod runs orders from the tag v1, and billing from a later commit that has a release of orders too.
func TestHotfixOfStacksAtDifferentCommits(t *testing.T) {
	hosttest.Long(t)
	const fix = "write common fixed; set prod/orders spec.overrides.api.terraform.variables.size 2; finish Fix both"
	enginetest.Table{
		Steps: deliverySteps(),
		Given: stacksOnNet + `; write common one; set template spec.unitTemplates.api.spec.source.extraInputs [common]; tag v1; deploy dev; deliver
			release orders v2; commit Unreleased orders; release billing v2; tag v2; deploy dev; deliver --stack billing; checkout fix v1; ` + fix,
		Rows: []enginetest.Row{{
			Name:    "needs a branch for each",
			Refuses: "promote -e prod --stack orders,billing --hotfix fix --dry-run",
			Says:    "one branch for each (billing from commit…, orders from commit",
			Allows: "omits merge commit; checkout second v2; " + fix + `; deliver --unit billing --hotfix second
				show desired/prod:units/billing/api.yaml; stdout revision: ${second}
				deliver-blocked --unit orders --hotfix fix; approve
				live prod/billing/api v2 input=v1 size=t1; live prod/orders/api v1 input=v1 size=2`,
		}, {
			Name:     "a merge for both names the release that it brings along",
			Given:    "checkout merged main; merge-commit fix; checkout main",
			Succeeds: "promote -e prod --stack orders,billing --hotfix merged --dry-run",
			Says:     `¶BRINGS orders/api: …"Unreleased orders"`,
			Then:     `stderr ¶BRINGS orders/api: the documents of…`,
		}},
	}.Run(t)
}

func TestPlanOfAHotfixKeepsItsImage(t *testing.T) {
	enginetest.Table{
		Steps: deliverySteps(),
		Given: `both unit app; both image img app; set prod spec.policy.promote proven; tag v1; deploy dev; promote -e prod; deploy prod
			checkout fix v1; release img fixed; finish Fix the code`,
		Rows: []enginetest.Row{{
			Name: "it is outdated while another environment reads that image",
			Given: `promote -e prod --unit app --hotfix fix --plan --out plan.json; unit dev/reader; image dev/img reader
				set dev/reader spec.terraform.variables.image.fromArtifact.environment prod; deploy dev`,
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    "the reviewed plan is outdated: the hotfix no longer includes img",
			Allows: `promote -e prod --unit app,img --hotfix fix --dry-run; stderr ¶BRINGS img: …Fix the code
				remove dev/reader; push; delete removed -e dev --yes; deploy dev; promote -e prod --reviewed plan.json
				stderr INCLUDES img is promoted too; ! converge -e prod --yes; approve; live prod/app v1 image=fixed`,
		}},
	}.Run(t)
}

// The Stack shop builds its image in dev. staging imports it from dev, and prod from staging.
func TestCommitsOfAnImportedImage(t *testing.T) {
	hosttest.Long(t)
	const (
		containers = "name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages"
		fix        = "checkout fix main; release code fixed; finish Fix the code"
	)
	steps := deliverySteps()
	steps["everywhere"] = enginetest.Macro("deploy dev; promote -e staging --converge --yes; ship")
	enginetest.Table{
		Steps: steps,
		Given: `set prod spec.policy.promote proven; add-staging; both stack shop; unset template spec.unitTemplates.web
			write modules/code/Dockerfile FROM scratch; release code v1
			set template spec.unitTemplates.image {apiVersion: unit.gitopsctr.io/v1, kind: OciImages, spec: {source: {path: modules/code}}}
			set template spec.unitTemplates.image.spec.build {dockerfile: Dockerfile, platform: linux/amd64}
			set template spec.unitTemplates.image.spec.publish.targets.main {type: registry, repository: registry.invalid/code}
			set template spec.unitTemplates.api.spec.terraform.variables.image.fromArtifact {unit: image, pointer: /images/main/uri, ` + containers + `}
			set prod/shop spec.units [api]; set prod/shop spec.artifactImports [{unit: image, fromPromotion: {stack: shop}, ` + containers + `}]
			copy prod/shop deployment/environments/staging/stacks/shop.yaml; everywhere; release code v2; commit Second version; everywhere
			stderr ¶BRINGS shop/api: …"Second version"; stderr ¶BRINGS shop/api: registry.invalid/v2@sha256:`,
		Rows: []enginetest.Row{{
			Name:     "a rollback finds the release by its image alone",
			Succeeds: "rollback -e prod --to ${main~} --reason bad --dry-run",
			Says:     "would go back to…shop/api (changed)",
		}, {
			Name:    "a hotfix of its code needs the Unit that builds it, and a later release says that it drops the fix",
			Given:   fix,
			Refuses: "promote -e prod --hotfix fix --yes",
			Says:    "the hotfix changes modules/code/release, but prod would keep running what dev built",
			Allows: `checkout fix; copy dev/shop prod/shop; finish Build in prod; promote -e prod --stack shop --hotfix fix
				! converge -e prod --yes; approve; live prod/shop/api v1 image=fixed; write unrelated text; push
				! ` + ship + `; stderr shop is left out: shop/api would lose commits that staging does not run: …"Fix the code"
				ship --stack shop; stderr DROPS the promotion removes commits from shop/api: …"Fix the code"; live prod/shop/api v1 image=v2`,
		}},
	}.Run(t)
}
