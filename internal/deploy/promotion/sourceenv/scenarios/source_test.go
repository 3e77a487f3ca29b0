package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

var promotionSteps = map[string]enginetest.Step{
	// promote-abbreviated promotes the desired commit with a mark, by the start of its ID.
	"promote-abbreviated": func(w *enginetest.World, mark string) { w.Do("promote -e prod --release " + w.Revision(mark)[:10]) },
}

func TestSourceMustBeClean(t *testing.T) {
	enginetest.Table{
		Steps: promotionSteps,
		Given: "unit dev/app; var dev/app size 1; unit prod/app; var prod/app size {fromPromotion: {}}; push",
		Rows: []enginetest.Row{{
			Name:    "it has no desired state",
			Refuses: "promote -e prod",
			Says:    "environment dev has no desired state to promote: the branch gitopsctr/desired/dev does not exist…gitopsctr converge --environment dev",
			Allows:  "deploy dev; roll-out; live prod/app v1 size=1",
		}, {
			Name:    "it has no Units",
			Given:   "deploy dev; delete unit app -e dev --yes; deploy dev --authored=false",
			Refuses: "promote -e prod",
			Says:    "environment dev has no Units at…, so there is nothing to promote",
			Allows:  "deploy dev; roll-out; live prod/app v1 size=1",
		}, {
			Name:    "it has never run",
			Given:   "apply -e dev --authored",
			Refuses: "promote -e prod",
			Says: `environment dev is not clean at…: app (ready: no observation receipt) run converge for dev first, or set policy.promote: proven
				in the target and promote an earlier state with --release without that policy, the flag still ships the files of HEAD`,
			Allows: "deploy dev; roll-out; live prod/app v1 size=1",
		}, {
			Name:    "a revision of another branch",
			Given:   "deploy dev",
			Refuses: "promote -e prod --release gitopsctr/observed/dev",
			Says:    "gitopsctr/observed/dev is not in the history of gitopsctr/desired/dev, and has no readable documents of dev",
			Allows:  "roll-out --release ${desired/dev}; live prod/app v1 size=1",
		}, {
			Name:    "an earlier state that never ran",
			Given:   "deploy dev; mark good desired/dev; var dev/app size 2; push; apply -e dev --authored; var dev/app size 3; deploy dev",
			Refuses: "promote -e prod --release ${desired/dev~}",
			Says:    "no commit of its history proves that this state worked",
			Allows:  "roll-out --release ${good}; live prod/app v1 size=1",
		}, {
			Name:    "a Unit is only published",
			Given:   "manifests dev/site; deploy dev",
			Refuses: "promote -e prod",
			Says:    "environment dev is not clean at…: site (",
			Allows:  "set dev spec.promotionPolicy.minimumEvidence materialized; deploy dev; roll-out; live prod/app v1 size=1",
		}, {
			Name: "only the checkout accepts a published Unit",
			Given: `manifests dev/site; deploy dev; checkout topic main; set dev spec.promotionPolicy.minimumEvidence materialized
				push`,
			Refuses: "promote -e prod",
			Says:    "but main requires minimumEvidence: reconciled",
			Allows:  "branch main topic; roll-out; live prod/app v1 size=1",
		}, {
			Name: "its head has not run, and the state before it has",
			Given: `set prod spec.changeGate pullRequest; deploy dev; mark good desired/dev; mark receipts observed/dev
				var dev/app size 2; push; apply -e dev --authored`,
			Refuses: "promote -e prod --dry-run",
			Says:    "environment dev is not clean at…: app (ready: desired inputs changed since its last receipt)",
			Allows: `promote-abbreviated good; stdout ¶${candidate}¶; mark first candidate; show first:units/app.yaml; stdout ¶size: 1¶
				deploy dev --authored=false; promote -e prod --release ${good} --verbose; stdout ¶${first}¶
				stderr OBSERVED …was clean at…of gitopsctr/observed/dev; stderr KEEP gitopsctr/candidates/prod/…proposes exactly this already
				show first:promotion.yaml; stdout observedRevision: ${receipts}
				merge prod; promote -e prod; stderr CANDIDATE gitopsctr/candidates/prod/; stdout ¶${candidate}¶; at candidate~ first
				show candidate:units/app.yaml; stdout ¶size: 2¶`,
		}},
	}.Run(t)
}

func TestOnlyNeededUnitsMustBeClean(t *testing.T) {
	enginetest.Table{
		Given: "stack dev/shop; stack dev/blog; stack prod/shop; stack prod/blog; set prod spec.policy.promote proven; deploy dev; roll-out",
		Rows: []enginetest.Row{{
			Name: "a Unit is leaving its Stack",
			Given: `set dev/shop spec.units [api]; set prod/shop spec.units [api]; release shop v2; release blog v2
				deploy dev --unit shop/api,blog/web`,
			Refuses: "promote -e prod --stack shop",
			Says:    "dev is not clean …shop/web (wait: deletion pending",
			Allows: `promote -e prod --stack blog --converge --yes; live prod/shop/api v1; live prod/shop/web v1 input=v1
				live prod/blog/api v2; live prod/blog/web v2 input=v2
				release blog v3; deploy dev; hold -e prod --unit shop/web --reason draining; promote -e prod
				stderr shop is left out: it is on hold
				deploy prod; live prod/shop/api v1; live prod/shop/web v1 input=v1
				live prod/blog/api v3; live prod/blog/web v3 input=v3`,
		}, {
			Name: "a consumer has not run with the new value",
			Given: `unit dev/db; unit dev/app db; unit prod/db; unit prod/app db; deploy dev; roll-out; mark good desired/dev; release db v2
				deploy dev; rollback -e dev --to ${good} --unit app --reason bad --converge --yes`,
			Refuses: "promote -e prod --unit db",
			Says:    "app (wait: it has not run since db has changed /outputs/release)",
			Allows:  "deploy dev --lift-hold; roll-out --unit db; live prod/app v1 input=v2",
		}},
	}.Run(t)
}

func TestFilesThatTheSourceHasNotRun(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; unit dev/app db; unit prod/db; unit prod/app db; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "a Unit that changes",
			Given:   "release db v2; push",
			Refuses: "promote -e prod --require-proven-source",
			Says:    "dev has not deployed the sources in this promotion: db runs modules/db as it is at…, and dev runs db as it was at",
			Allows:  "deploy dev; promote -e prod --require-proven-source",
		}, {
			Name:    "a Unit that waits",
			Given:   "release app v2; push",
			Refuses: "promote -e prod --require-proven-source",
			Says:    "app runs modules/app as it is at",
			Allows:  "deploy dev; promote -e prod --require-proven-source",
		}, {
			Name:    "a Unit that only the target has",
			Given:   "unit prod/mail; push",
			Refuses: "promote -e prod --require-proven-source",
			Says:    "mail runs modules/mail as it is at…, and dev has no Unit with it",
			Allows:  "unit dev/mail; deploy dev; promote -e prod --require-proven-source",
		}, {
			Name:     "a later apply warns until the source is clean with them",
			Given:    "roll-out; deploy prod; release db v2; push; apply -e dev --authored",
			Succeeds: "apply -e prod --authored --dry-run",
			Says:     "these documents give this Unit files that dev has not run…prod refuses them until then",
			Then:     "deploy dev; apply -e prod --authored --dry-run; omits has not run",
		}},
	}.Run(t)
}

// The value that a Unit has from a lapsed promotion stays, and a new one needs another promotion.
func TestPromotionLapses(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/app; var dev/app size 1; var dev/app disk 2; unit prod/app; var prod/app size {fromPromotion: {}}; deploy dev; roll-out
			mark promoted desired/dev; var prod/app disk {fromPromotion: {}}; push`,
		Rows: []enginetest.Row{{
			Name:      "the branch of the source is deleted",
			Given:     "branch desired/dev",
			LeavesOut: "converge -e prod --authored --yes",
			Says:      "the branch gitopsctr/desired/dev does not exist any more",
			Allows:    "live prod/app v1 size=1; branch desired/dev promoted; deploy prod --authored; live prod/app v1 disk=2 size=1",
		}, {
			Name:      "the branch of the source is rewritten",
			Given:     "checkout desired/dev; squash; checkout main",
			LeavesOut: "converge -e prod --authored --yes",
			Says:      "the branch gitopsctr/desired/dev was rewritten and does not hold the promoted commit any more",
			Allows:    "live prod/app v1 size=1; roll-out; live prod/app v1 disk=2 size=1",
		}},
	}.Run(t)
}
