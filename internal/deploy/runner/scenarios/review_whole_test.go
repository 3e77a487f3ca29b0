package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestDocumentsAreNoReviewedFilesOfACommand(t *testing.T) {
	const (
		job      = "deployment/environments/dev/units/team/job.yaml"
		other    = "deployment/environments/prod/units/team/job.yaml"
		converge = "converge -e dev --yes --reviewed plan.json"
	)
	enginetest.Table{
		Given: "write " + job + " {apiVersion: unit.gitopsctr.io/v1, kind: Command, metadata: {name: job}, " +
			"spec: {source: {path: .}, commands: {apply: exit 0}}}; deploy dev; set dev spec.policy.reviewedPlan require; write run.sh v2; push",
		Rows: []enginetest.Row{{
			Name:   "a document in a subdirectory, and another file",
			Given:  "plan -e dev --out plan.json; copy " + job + " " + other + "; write settings.yaml {}; push",
			Blocks: converge,
			Says:   "not reviewed",
			Allows: "remove settings.yaml; push; " + converge,
		}},
	}.Run(t)
}
