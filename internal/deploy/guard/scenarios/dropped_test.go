package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestCheckoutThatLacksMergedDocuments(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; unit prod/db; tag fork; deploy dev",
		Rows: []enginetest.Row{{
			Name:   "cannot promote over them",
			Given:  "var prod/db size 2; push; promote -e prod; checkout topic fork; write notes.txt unrelated; push",
			Skips:  "promote -e prod",
			Says:   "STALE…lacks",
			Allows: "checkout main; promote -e prod --converge --yes; live prod/db v1 size=2",
		}, {
			Name: "cannot delete a Unit that was added behind a change gate",
			Given: "set dev spec.changeGate pullRequest; tag gated; write deployment/environments/dev/units/job.yaml " + job + `
				push; apply -e dev --authored; merge dev; checkout main gated`,
			Refuses: "delete removed -e dev --yes",
			Says:    "is older than the document of job, and has not removed it",
			Allows:  "checkout main; remove dev/job; push; delete removed -e dev --yes",
		}},
	}.Run(t)
}
