package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestHoldInAPromotedEnvironment(t *testing.T) {
	enginetest.Table{
		Given: "services; deploy dev; promote -e prod",
		Rows: []enginetest.Row{{
			Name:     "a published promotion is finished by name",
			Succeeds: "hold -e prod --reason freeze",
			Then:     "deploy prod; ran none; run-printed converge --yes; live prod/orders/web v1 input=v1; live prod/billing/web v1 input=v1",
		}, {
			Name: "a job holds one service, and a promotion of all releases the other",
			Given: `deploy prod; job environment=prod operation=hold services=orders reason=incident
				stdout HOLD no run applies documents that change orders/api, orders/web; release orders v2; release billing v2; deploy dev`,
			LeavesOut: "promote -e prod",
			Says:      "RESULT HELD: orders left out",
			Then:      "deploy prod; live prod/orders/web v1 input=v1; live prod/billing/web v2 input=v2",
			Allows:    "lift-hold -e prod; ship; live prod/orders/web v2 input=v2",
		}, {
			Name: "behind a gate it applies at once",
			Given: `deploy prod; hold -e prod --stack billing --reason audit; gate prod; release orders v2; deploy dev
				promote -e prod --stack orders
				hold -e prod --stack orders --reason wait`,
			Skips:  "promote -e prod --stack orders",
			Says:   "RESULT HELD",
			Allows: "job environment=prod operation=lift-hold unit=orders; stdout LIFTED the hold on prod (wait); omits ¶…LIFTED…audit",
		}},
	}.Run(t)
}

func TestRestoredValueOfAnotherEnvironment(t *testing.T) {
	enginetest.Table{
		Given: `environment shared; unit shared/db; unit dev/idle; set prod spec.policy.changesBy promotion
			unit prod/web; var prod/web input {fromReceipt: {environment: shared, unit: db, pointer: /outputs/release}}
			unit prod/worker; unit prod/report worker; deploy shared; deploy dev; promote -e prod; deploy prod; mark good desired/prod
			release db bad; release worker bad; deploy shared; promote -e prod; deploy prod; live prod/web v1 input=bad`,
		Rows: []enginetest.Row{{
			Name:     "it stays, however many rollbacks follow",
			Given:    "rollback -e prod --to ${good} --unit web --reason errors --yes; deploy prod",
			Succeeds: "rollback -e prod --to ${good} --unit worker --reason errors --yes",
			Then:     "deploy prod; deploy prod; live prod/web v1 input=v1; live prod/worker v1",
		}, {
			Name:     "after the lift, a new value arrives on the restored promotion",
			Given:    "rollback -e prod --to ${good} --reason errors --yes; deploy prod; lift-hold -e prod; release db new; deploy shared",
			Succeeds: "converge -e prod --yes",
			Says:     "RESULT CLEAN",
			Then:     "live prod/web v1 input=new; live prod/worker v1",
		}},
	}.Run(t)
}

func TestPushAfterARollback(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/web; var dev/web size one; deploy dev; mark good desired/dev; var dev/web size two; deploy dev
			rollback -e dev --to ${good} --reason incident --converge --yes`,
		Rows: []enginetest.Row{{
			Name:  "status, plan and apply name the hold",
			Skips: "apply -e dev --authored",
			Says:  "RESULT HELD",
			Then: `status -e dev; stdout hold dev was rolled back to
				unchanged plan -e dev; stdout STALE a hold stops the deployment, because the documents would change web`,
			Allows: `apply -e dev --authored --lift-hold; stderr LIFTED the hold on dev (incident); show holds/dev:hold.json
				stdout "holds": []`,
		}, {
			Name: "reverted documents are applied with others, and the next edit is left out",
			Given: `var dev/web size one; unit dev/api; push; job environment=dev; stdout RESULT CLEAN: 2/2 units…drivers ran for api
				var dev/web size four; push`,
			Skips: "converge -e dev --yes",
			Says:  "RESULT HELD: web left out… 2/2 units clean… no drivers ran",
			Allows: `job environment=dev operation=lift-hold; job environment=dev operation=lift-hold
				stdout RESULT UNCHANGED: no hold was lifted
				job environment=dev; live dev/web v1 size=four`,
		}, {
			Name: "a run that lifts the hold of an undeployed rollback runs no driver",
			Given: `deploy dev --lift-hold; rollback -e dev --to ${good} --reason again --unit web
				stderr HOLD no run applies documents that change web until it is lifted`,
			Succeeds: "converge -e dev --lift-hold --yes",
			Says:     "LIFTED the hold on dev (again)…RESULT CLEAN: 1/1 units… no drivers ran",
		}},
	}.Run(t)
}
