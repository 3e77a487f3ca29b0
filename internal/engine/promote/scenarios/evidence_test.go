package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The Unit site is only published. The branch old accepts that as evidence.
func TestEvidenceOfTheDefaultBranch(t *testing.T) {
	const demand = "main requires minimumEvidence: reconciled"
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			"require": enginetest.Macro("checkout main; set dev spec.promotionPolicy.minimumEvidence $1; push; checkout old"),
		},
		Given: `manifests dev/site; manifests prod/site; unit dev/app; unit prod/app; set prod spec.policy.promote proven
			set dev spec.promotionPolicy.minimumEvidence materialized; deploy dev; promote -e prod --converge --yes; tag v1
			release site v2; release app v2; deploy dev; tag v2; branch old main; checkout old`,
		Rows: []enginetest.Row{{
			Name:    "a tag",
			Given:   "require reconciled",
			Refuses: "promote -e prod --release v2",
			Says:    demand,
			Allows:  "promote -e prod --release v2 --unit app --converge --yes; live prod/app v2",
		}, {
			Name:    "a hotfix keeps the state that was promoted",
			Given:   "require reconciled; checkout fix v1; release site fixed; push",
			Refuses: "promote -e prod --hotfix HEAD --release v2",
			Says:    demand,
			Allows:  "promote -e prod --hotfix HEAD",
		}, {
			Name:    "a setting does too",
			Given:   "require reconciled; var prod/app size 2; push",
			Refuses: "promote -e prod --unit site",
			Says:    demand,
			Allows:  "promote -e prod --settings --converge --yes; live prod/app v1 size=2",
		}, {
			Name:    "a plan only warns",
			Given:   "require reconciled; promote -e prod --plan --out plan.json; prints WARN " + demand,
			Refuses: "promote -e prod --reviewed plan.json",
			Says:    demand,
			Allows:  "require materialized; promote -e prod --reviewed plan.json",
		}, {
			Name:      "a service that lacks the evidence is left out",
			Given:     "checkout main; push; branch old main; require reconciled",
			LeavesOut: "promote -e prod --converge --yes",
			Says:      "site is left out…" + demand,
			Allows:    "live prod/app v2",
		}, {
			Name:    "a proven candidate",
			Given:   "set prod spec.changeGate pullRequest; push; branch main old; promote -e prod; require reconciled; checkout candidate",
			Refuses: "check-candidate --head ${candidate} --base ${desired/prod}",
			Says:    demand,
			Allows:  "require materialized; checkout candidate; check-candidate --head ${candidate} --base ${desired/prod}",
		}, {
			Name:    "another candidate",
			Given:   "unset prod spec.policy; set prod spec.changeGate pullRequest; push; branch main old; promote -e prod; require reconciled; checkout candidate",
			Refuses: "check-candidate --head ${candidate} --base ${desired/prod}",
			Says:    demand,
			Allows:  "require materialized; checkout candidate; check-candidate --head ${candidate} --base ${desired/prod}",
		}},
	}.Run(t)
}
