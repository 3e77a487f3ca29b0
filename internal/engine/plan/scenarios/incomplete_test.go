package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The new Unit app needs a promoted value, so it has no plan.
func TestPageSaysOnceThatAUnitIsNotPlanned(t *testing.T) {
	const (
		plan    = "plan -e prod --markdown ${dir}/plan.md"
		warning = "the plan of this Unit is incomplete"
	)
	enginetest.Table{
		Given: "unit prod/db; deploy prod; unit prod/app; var prod/app size {fromPromotion: {}}",
		Rows: []enginetest.Row{{
			Name: "the table says it", Given: "set prod spec.policy.reviewedPlan warn; push",
			Succeeds: plan, Then: "stderr " + warning + "; cat plan.md; stdout ¶| `app`…not planned…¶; omits incomplete",
		}, {
			Name: "the deployment will stop", Given: "set prod spec.policy.reviewedPlan require; push",
			Succeeds: plan, Then: "cat plan.md; stdout will need approval",
		}},
	}.Run(t)
}

func TestLogDoesNotNameTheReferenceToAState(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; unit dev/app; set dev/app spec.inputs.db {fromReceipt: {unit: db, pointer: /applied/sourceRevision}}; deploy dev",
		Rows: []enginetest.Row{{
			Name: "its producer changes", Given: "release db v2; push",
			Succeeds: "plan -e dev", Prints: "the result of db (known after apply of db)", Then: "omits applied.sourceRevision",
		}},
	}.Run(t)
}
