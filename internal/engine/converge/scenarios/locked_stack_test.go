package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A run cannot mark a leased Unit, but it marks that Unit's Stack.
func TestStackRemovedDuringALeaseIsDeletedLater(t *testing.T) {
	const (
		deploy = "converge -e dev --authored --partition all --yes"
		finish = "converge -e dev --authored=false --yes"
		gone   = "live dev/shop/api none; live dev/shop/web none; live dev/db v1; files desired/dev; omits stacks/shop.yaml"
		stays  = "show desired/dev:units/shop/api.yaml; omits deletion"
	)
	removedDuring := func(unit string) string {
		return "lock dev/shop/" + unit + "; remove dev/shop; push; ! " + deploy + "; live dev/shop/api v1; unlock dev/shop/" + unit
	}
	enginetest.Table{
		Given: "unit dev/db; stack dev/shop; push; " + deploy,
		Rows: []enginetest.Row{{
			Name:     "by the next push",
			Given:    removedDuring("api") + "; unchanged plan -e dev --authored --partition all; prints shop/api (1 to destroy",
			Succeeds: deploy,
			Then:     gone,
		}, {
			Name:     "with the producer of the leased Unit",
			Given:    removedDuring("web"),
			Succeeds: deploy,
			Then:     "ran dev/shop/web dev/shop/api; " + gone,
		}, {
			Name:     "by a run without documents",
			Given:    removedDuring("api"),
			Succeeds: finish,
			Then:     gone,
		}, {
			Name:    "before its document returns",
			Given:   removedDuring("api") + "; stack dev/shop; push",
			Refuses: deploy,
			Says:    "finish the deletion with gitopsctr converge --environment dev --authored=false",
			Allows:  finish + "; " + gone + "; " + deploy + "; ran dev/shop/api dev/shop/web",
		}, {
			Name:     "not by the run of another partition",
			Given:    removedDuring("api") + "; unit dev/cache; push",
			Succeeds: "converge -e dev --yes --partition other --file deployment/environments/dev/units/cache.yaml",
			Then:     "ran dev/cache; " + stays,
		}, {
			Name:     "not by the deployment of another file",
			Given:    removedDuring("api") + "; release db v2; push",
			Succeeds: "converge -e dev --yes --file deployment/environments/dev/units/db.yaml",
			Then:     "ran dev/db; " + stays,
		}, {
			Name:     "not by the deployment of another Unit",
			Given:    removedDuring("api") + "; release db v2; push",
			Succeeds: "converge -e dev --yes --unit db",
			Then:     "ran dev/db; " + stays,
		}, {
			Name:     "without stopping the published work of another Unit",
			Given:    removedDuring("api") + "; release db v2; push; apply -e dev --file deployment/environments/dev/units/db.yaml",
			Succeeds: finish + " --unit db",
			Then:     "ran dev/db; live dev/shop/api v1",
		}, {
			Name:     "unless the deletion is cancelled",
			Given:    removedDuring("web") + "; stack dev/shop; push; delete stack shop -e dev --cancel --yes",
			Succeeds: deploy,
			Then:     "ran none; live dev/shop/api v1; live dev/shop/web v1 input=v1",
		}},
	}.Run(t)
}
