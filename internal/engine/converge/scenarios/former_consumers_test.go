package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestProducerOutlivesItsDeployedConsumers(t *testing.T) {
	const (
		markDB    = "remove dev/db; var dev/app input own; push; apply -e dev -f deployment/environments/dev/units; delete unit db -e dev --yes"
		dropAPI   = "unset template spec.unitTemplates.api; set template spec.unitTemplates.web.spec.terraform.variables.input own"
		destroyDB = "gitopsctr reconcile --environment dev --unit db"
		// markRenamed publishes no document but the producer's.
		markRenamed = `rename dev/db data; push; apply -e dev --source-revision HEAD -f deployment/environments/dev/units/data.yaml
			reconcile -e dev --unit data --yes; remove dev/data; push; delete unit data -e dev --yes`
	)
	enginetest.Table{
		Given: "unit dev/db; unit dev/app db; stack dev/shop; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "one run deploys the consumer, and then destroys the producer",
			Given:    markDB,
			Succeeds: "converge -e dev --yes",
			Then:     "ran dev/app dev/db; live dev/db none; live dev/app v1 input=own",
		}, {
			Name:      "the producer stays while its consumer fails",
			Given:     markDB + "; break dev/app; ! converge -e dev --yes; prints app still runs with its values; live dev/db v1",
			LeavesOut: "converge -e dev --yes --unit db",
			Says:      destroyDB,
			Then:      "live dev/db v1",
			Allows:    "mend dev/app; deploy dev; ran dev/app dev/db; live dev/db none",
		}, {
			Name:     "the printed command destroys the producer first",
			Given:    markDB,
			Succeeds: strings.TrimPrefix(destroyDB, "gitopsctr ") + " --yes",
			Then:     "prints although app still runs with its values; ran dev/db; live dev/db none; live dev/app v1 input=v1; deploy dev; live dev/app v1 input=own",
		}, {
			Name:      "that command leaves a producer that a document still reads",
			Given:     "delete unit db -e dev --yes",
			LeavesOut: strings.TrimPrefix(destroyDB, "gitopsctr ") + " --yes",
			Says:      "still needed by app",
			Then:      "live dev/db v1",
			Allows:    "delete unit db -e dev --cancel --yes",
		}, {
			Name:     "a consumer that is deleted before its deployment is destroyed first",
			Given:    markDB + "; remove dev/app; push; delete unit app -e dev --yes",
			Succeeds: "converge -e dev --yes",
			Then:     "ran dev/app dev/db; live dev/app none; live dev/db none",
		}, {
			Name:     "a teardown by hand is recorded",
			Given:    markDB,
			Succeeds: "delete unit db -e dev --torn-down-by-hand --yes",
			Then:     "deploy dev; ran dev/app",
		}, {
			Name:     "a successor that the consumer does not need follows the teardown",
			Given:    dropAPI + "; unit dev/api; push",
			Succeeds: "converge -e dev --yes",
			Then:     "ran dev/shop/web dev/shop/api dev/api",
		}, {
			Name:   "the Unit of a Stack stays while its consumer fails, and the other Units run",
			Given:  dropAPI + "; unit dev/api; push; break dev/shop/web; ! converge -e dev --yes; live dev/api v1",
			Blocks: "converge -e dev --yes",
			Says:   "shop/web still runs with its values",
			Then:   "live dev/shop/api v1",
			Allows: "mend dev/shop/web; deploy dev; live dev/shop/api none",
		}, {
			Name:     "a renamed consumer counts",
			Given:    "remove dev/db; var dev/app input own; rename dev/app site; push; apply -e dev -f deployment/environments/dev/units; delete unit db -e dev --yes",
			Succeeds: "converge -e dev --yes",
			Then:     "ran dev/app dev/db",
		}, {
			Name:      "a consumer that names a renamed producer by its earlier name counts",
			Given:     "remove dev/app; " + markRenamed,
			LeavesOut: "reconcile -e dev --unit data --yes",
			Says:      "still needed by app",
			Then:      "live dev/db v1",
			Allows:    "delete unit app -e dev --yes; converge -e dev --yes; ran dev/app dev/db; live dev/db none",
		}, {
			Name: "so does one in another environment",
			Given: `unit prod/edge; var prod/edge input {fromReceipt: {environment: dev, unit: db, pointer: /outputs/release}}; deploy prod
				var dev/app input own; deploy dev; remove prod/edge; ` + markRenamed,
			LeavesOut: "reconcile -e dev --unit data --yes",
			Says:      "still needed by prod:edge",
			Then:      "live dev/db v1",
			Allows:    "delete unit edge -e prod --yes; converge -e prod --yes; converge -e dev --yes; live dev/db none",
		}},
	}.Run(t)
}
