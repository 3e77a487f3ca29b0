package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestSummaryOfACancelledJob(t *testing.T) {
	const cancelled = "release app v2; interrupt dev/app; push"
	enginetest.Table{Steps: steps, Given: waiting, Rows: []enginetest.Row{{
		Name: "nothing has failed", Given: cancelled,
		Succeeds: "pushed fails", Prints: "Deployment to `dev` was cancelled…`app` may be partly deployed…run the job again",
		Then: "omits failed; omits Fix the cause; mend dev/app; rerun passes; live dev/app v2 input=v1",
	}, {
		Name: "a Unit has failed before", Given: "release other v2; break dev/other; release db v2; " + cancelled,
		Succeeds: "pushed fails", Prints: "Deployment to `dev` failed: …`other`…Fix the cause",
	}}}.Run(t)
}
