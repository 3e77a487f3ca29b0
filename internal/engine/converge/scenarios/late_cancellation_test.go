package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestNothingAdvisesACancellationThatIsTooLate(t *testing.T) {
	const sameState = "unit dev/data; set dev/data spec.terraform.backend.path /state/dev/shop/api; push"
	enginetest.Table{
		Given: `unit dev/db; stack dev/shop; deploy dev; mark good desired/dev; release shop v2; deploy dev; remove dev/shop; push
			delete stack shop -e dev --yes; break dev/shop/api; ! converge -e dev --yes; live dev/shop/web none`,
		Rows: []enginetest.Row{{
			Name:    "a rollback of the Stack",
			Refuses: "rollback -e dev --stack shop --to ${good} --reason back --yes",
			Says:    "shop is being deleted…it is too late to keep it",
			Allows:  "omits --cancel; mend dev/shop/api; deploy dev; stack dev/shop; deploy dev; ran dev/shop/api dev/shop/web",
		}, {
			Name:    "a rollback of its last Unit",
			Refuses: "rollback -e dev --unit shop/api --to ${good} --reason back --yes",
			Says:    "shop/api is being deleted…it is too late to keep it",
			Allows:  "omits --cancel",
		}, {
			Name:     "a plan after an edit of its files",
			Given:    "release shop v3; push",
			Succeeds: "plan -e dev",
			Says:     "destroying this Unit ignores the changes",
			Then:     "omits cancel",
		}, {
			Name:    "a rename",
			Given:   "stack dev/shop; rename dev/shop store; push",
			Refuses: "apply -e dev --authored",
			Says:    "marked for deletion",
			Allows:  "omits --cancel",
		}, {
			Name:    "its restored document",
			Given:   "stack dev/shop; push",
			Refuses: "apply -e dev --authored -o json",
			Says:    "is being deleted",
			Allows:  "omits cancel",
		}, {
			Name:    "the cancellation for its last Unit",
			Refuses: "delete unit shop/api -e dev --cancel --yes",
			Says:    "shop/web is already torn down",
			Allows:  "omits delete stack",
		}, {
			Name:    "a new Unit with its state",
			Given:   sameState,
			Refuses: "apply -e dev --authored",
			Says:    "stop managing it, which destroys nothing more",
			Allows:  "omits --cancel; run-printed delete --yes; live dev/shop/api v2; apply -e dev --authored",
		}},
	}.Run(t)
}

func TestStatusAfterACancelledDeletion(t *testing.T) {
	const cancel = "; delete unit db -e dev --cancel --yes; unit dev/db; push"
	enginetest.Table{
		Given: "unit dev/db; unit dev/app; deploy dev; remove dev/db; push",
		Rows: []enginetest.Row{{
			Name: "forgets a teardown that was blocked",
			Given: "set dev spec.policy.destroy approve; push; delete unit db -e dev --yes; ! converge -e dev --yes; status -e dev; " +
				"stdout teardown was blocked" + cancel,
			Succeeds: "status -e dev",
			Prints:   "¶CLEAN db",
			Then:     "omits teardown; describe unit db -e dev; omits Last attempt",
		}, {
			Name:     "keeps one that may have destroyed something",
			Given:    "break dev/db; delete unit db -e dev --yes; ! converge -e dev --yes" + cancel,
			Succeeds: "status -e dev",
			Prints:   "teardown failed",
			Then:     "mend dev/db; deploy dev; ran dev/db",
		}},
	}.Run(t)
}
