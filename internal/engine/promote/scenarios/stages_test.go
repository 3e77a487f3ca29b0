package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The Stack shop and the test smoke run in dev, staging and prod. Both promoted environments require reviewed plans.
func TestReviewedReleaseThroughStaging(t *testing.T) {
	hosttest.Long(t)
	steps := deliverySteps()
	steps["stage"] = enginetest.Macro(`deploy dev; promote -e staging --plan --out plan.json $1; promote -e staging --reviewed plan.json
		converge -e staging --yes`)
	enginetest.Table{
		Steps: steps,
		Given: `set prod spec.policy {promote: proven, reviewedPlan: require, destroy: approve, equalInputs: carry}; add-staging
			both unit app; unit staging/app; both unit cron; unit staging/cron; var dev/app image i1
			var staging/app image {fromPromotion: {}}; var prod/app image {fromPromotion: {}}
			both unit smoke; unit staging/smoke; both set smoke spec.rerunAfter [app]; set staging/smoke spec.rerunAfter [app]; stage; deliver`,
		Rows: []enginetest.Row{{
			Name:     "files and a promoted value need no code, and only their test runs again",
			Given:    "release app v2; var dev/app image i2; commit Release two; stage",
			Succeeds: "deliver",
			Says:     `¶BRINGS app: …"Release two"¶`,
			Then:     "ran prod/app prod/smoke; live prod/app v2 image=i2",
		}, {
			Name:     "one service passes both stages alone",
			Given:    "release app v2; release cron v2; stage --service app",
			Succeeds: "deliver --unit app",
			Then:     "ran prod/app prod/smoke; live prod/app v2 image=i1; live staging/cron v1",
		}, {
			Name:     "the source moves on while the plan waits, and a failed deployment keeps its review",
			Given:    "release cron v2; stage; promote -e prod --plan --out waiting.json; release cron v3; stage",
			Succeeds: "promote -e prod --reviewed waiting.json",
			Then:     "break prod/cron; ! converge -e prod --yes; mend prod/cron; converge -e prod --yes; live prod/cron v2",
		}, {
			Name: "an earlier plan neither covers a later promotion nor undoes it",
			Given: `release cron v2; stage; promote -e prod --plan --out old.json; promote -e prod --reviewed old.json --converge --yes
				release cron v3; stage; promote -e prod`,
			Blocks: "converge -e prod --yes",
			Says:   "the plan has changes that were not reviewed",
			Allows: `deliver; live prod/cron v3; unchanged promote -e prod --reviewed old.json
				stderr STALE commit…is not deployed, because…already has the newer commit`,
		}},
	}.Run(t)
}

func TestServiceGetsTheFilesThatItsSourceRuns(t *testing.T) {
	hosttest.Long(t)
	enginetest.Table{
		Steps: deliverySteps(),
		Given: `both stack shop; both unit cron; set prod spec.policy {promote: proven, reviewedPlan: require}; deploy dev; deliver
			mark good desired/dev; release shop v2; release cron v2; commit Release two; push; break dev/cron; ! converge -e dev --yes`,
		Rows: []enginetest.Row{{
			Name:      "an earlier state of the source comes without later files",
			LeavesOut: "deliver --source-desired-revision ${good}",
			Says:      `¶OMITS cron: …"Release two", because dev does not run that version of modules/cron/release¶`,
			Allows:    "ran none; promote -e prod --plan; stdout cron is left out: cron failed in dev",
		}, {
			Name:      "a release beside a failed service omits what main has got since",
			Given:     "release shop v3; commit Release three; push",
			LeavesOut: "deliver --stack shop",
			Says:      `¶BRINGS shop/api, shop/web: …"Release two"¶`,
			Allows:    `stderr ¶OMITS shop/api…"Release three"; omits INCLUDES; live prod/shop/web v2 input=v2; live prod/cron v1`,
		}, {
			Name:     "one Unit of a Stack leaves the files and settings of its siblings for later",
			Given:    "set prod/shop spec.overrides.web.terraform.variables.size 2; push",
			Succeeds: "deliver --unit shop/api",
			Then:     "live prod/shop/api v2; live prod/shop/web v1 input=v2; deliver --stack shop; live prod/shop/web v2 input=v2 size=2",
		}},
	}.Run(t)
}

// app takes its image from the promotion, and waits for net.
func TestPromotionBehindAGate(t *testing.T) {
	hosttest.Long(t)
	const (
		propose = "promote -e prod --authored"
		deploy  = "converge -e prod --authored=false --yes"
		merged  = propose + "; squash-merge; " + deploy + "; " + propose + "; merge prod; " + deploy
	)
	steps := deliverySteps()
	steps["squash-merge"] = enginetest.Macro("checkout desired/prod candidate; amend Promote Squashed; checkout main")
	enginetest.Table{
		Steps: steps,
		Given: `both unit net; both unit app net; var dev/app image i1; var prod/app image {fromPromotion: {}}
			set prod spec.changeGate pullRequest; deploy dev`,
		Rows: []enginetest.Row{{
			Name:   "a dry run shows the documents, and does not create the branch",
			Skips:  propose + " --dry --verbose",
			Says:   "SOURCE gitopsctr/desired/dev at…DIFF net is added…path: /state/prod/net",
			Then:   `stderr WAIT until their producers have run: app; stderr DRY gitopsctr/desired/prod would change: net (new Unit)`,
			Allows: propose + "; stderr INIT gitopsctr/desired/prod now exists, empty",
		}, {
			Name:     "the candidate records the source, is found again, and runs nothing before its merge",
			Succeeds: propose,
			Says:     "CANDIDATE gitopsctr/candidates/prod/…: Promote dev to prod from ${desired/dev}…REVIEW open a pull request from",
			Then: `files candidate; stdout .gitopsctr/transition-blocks.json promotion.yaml units/net.yaml; omits app.yaml
				show candidate:promotion.yaml; stdout metadata: name: dev; stdout desiredRevision: ${desired/dev}
				stdout observedRevision: ${observed/dev}; ` + deploy + "; ran none; unchanged " + propose + `
				stdout ${candidate}; stderr proposes exactly this already`,
		}, {
			Name:     "a Unit that waited is proposed after a squash, with the promoted value",
			Given:    propose + "; squash-merge; " + deploy + "; ran prod/net",
			Succeeds: propose,
			Then: `show candidate:units/app.yaml; stdout app#/terraform/variables/image:
				checkout desired/prod; merge-commit candidate; checkout main; ` + deploy + "; ran prod/app; live prod/app v1 image=i1 input=v1",
		}, {
			Name:  "afterwards neither a promotion nor an apply has anything to do",
			Given: merged,
			Skips: propose + " --verbose",
			Says:  "LINEAGE prod was promoted from dev at…(documents of…), which is what dev has now",
			Then: `stderr KEEP gitopsctr/desired/prod is already resolved; stdout ${desired/prod}
				unchanged apply -e prod --authored --verbose; stderr KEEP gitopsctr/desired/prod is already resolved`,
			Allows: "var dev/app image i2; deploy dev; " + deploy + " --verbose; stderr LINEAGE prod was promoted from dev at…dev is 1 commit ahead of that",
		}, {
			Name:    "a source branch is no candidate ref",
			Given:   "branch review/other main",
			Refuses: propose + " --candidate-ref review/other",
			Says:    `the candidate ref of prod is "review/other", which holds the Project document gitopsctr.yaml`,
			Allows:  propose + " --candidate-ref review/mine",
		}},
	}.Run(t)
}
