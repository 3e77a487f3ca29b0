package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestRepeatedRollbackGoesBackOnce(t *testing.T) {
	const (
		previous = "rollback -e dev --service db --to previous --reason bad --converge --yes"
		toV2     = "rollback -e dev --service db --to v2 --reason bad --converge --yes"
		// fails leaves db broken, and partly changed.
		fails = "release db v3; push; break dev/db; ! converge -e dev --yes; drift dev/db partly; "
	)
	enginetest.Table{
		Given: "unit dev/db; unit dev/app db; unit dev/other; deploy dev; release db v2; tag v2; deploy dev",
		Rows: []enginetest.Row{{
			Name: "the release and its rollback have failed", Given: fails + "! " + previous + "; mend dev/db",
			Succeeds: previous, Then: "live dev/db v2; " + previous + "; live dev/db v1",
		}, {
			Name: "the rollback was only published", Given: fails + "rollback -e dev --service db --to previous --reason bad; mend dev/db",
			Succeeds: previous, Then: "live dev/db v2",
		}, {
			Name: "the same with a tag", Given: fails + "! " + toV2 + "; mend dev/db",
			Succeeds: toV2, Then: "live dev/db v2; ! " + toV2 + "; prints dev already runs v2",
		}, {
			Name: "it has failed in a consumer that it restores", Given: "release db v3; release app v3; deploy dev; break dev/app; ! " + previous + "; mend dev/app",
			Succeeds: previous, Then: "live dev/db v2; live dev/app v1 input=v2",
		}, {
			Name:     "another service of the same rollback does not count",
			Given:    "release db v3; release other v3; deploy dev; break dev/other; ! rollback -e dev --to previous --reason bad --converge --yes",
			Succeeds: previous, Then: "live dev/db v1",
		}},
	}.Run(t)
}
