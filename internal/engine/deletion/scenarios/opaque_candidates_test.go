package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestOpaqueUnitsBlockATeardown(t *testing.T) {
	enginetest.Table{
		Steps: opaqueSteps,
		Given: `unit dev/net; deploy dev; unit dev/good; unit dev/old; push; apply -e dev --authored; remove dev/good dev/old; push
			checkout desired/dev
			set units/old.yaml spec.legacy true; wrap good; wrap old; push; checkout main`,
		Rows: []enginetest.Row{{
			Name:  "until each is recovered or finalized",
			Given: "status -e dev; stdout WAIT old … reason its desired document could not be read; delete unit net -e dev --yes",
			Skips: "converge -e dev --authored=false --yes",
			Says:  "WAIT net: deletion pending finalization … still needed by good, old",
			Allows: `recover opaque-unit -e dev --unit good --uid d1-good --source-revision HEAD; delete unit old -e dev --uid d1-old
				recover finalize-unit -e dev --unit old --uid d1-old --deletion-generation 1 --reason gone --confirm-external-cleanup
				deploy dev --authored=false; stderr RESULT CLEAN: 0/0 units, 2 deleted; files desired/dev; omits ¶units/
				stdout Terraform/good/d1-good.json; stdout Terraform/net/d1-; stdout Terraform/old/d1-old.json`,
		}, {
			Name: "the candidate of each step is verified",
			Given: `gate dev; recover opaque-unit -e dev --unit good --uid d1-good --source-revision HEAD
				accept dev; stderr ¶…and is the recovery of the opaque cleanup root good¶
				delete unit old -e dev --uid d1-old; accept dev; stderr ¶…and is the deletion of the opaque cleanup root old¶
				recover finalize-unit -e dev --unit old --uid d1-old --deletion-generation 1 --reason gone --confirm-external-cleanup
				checkout edited candidate; remove .gitopsctr/incarnations; amend Resolve Change`,
			Refuses: "check-candidate --head ${HEAD} --base ${desired/dev}",
			Says:    "the content of … cannot be reproduced",
			Allows:  "checkout main; accept dev; stderr ¶…and is the resolution of the opaque cleanup root old¶",
		}},
	}.Run(t)
}
