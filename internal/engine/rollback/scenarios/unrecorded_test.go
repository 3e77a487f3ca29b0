package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestRollbackToAStateWithoutReferenceRecords(t *testing.T) {
	enginetest.Table{
		Rows: []enginetest.Row{{
			Name: "the references are those of the documents that the state was built from",
			Given: `database dev/db; unit dev/app; var dev/app input {fromReceipt: {unit: db, pointer: /outputs/id}}
				var dev/app size db-1
				echo dev/job; set dev/job spec.inputs {VALUE: db-1, DB: {fromReceipt: {unit: db, pointer: /outputs/id}}}
				unit dev/zone; var dev/zone input {fromReceipt: {unit: db, pointer: /outputs/zone}}; stack dev/shop
				set template spec.unitTemplates.api.spec.terraform.variables.input {fromReceipt: {unit: db, pointer: /outputs/id}}
				deploy dev; forget-references; mark good desired/dev
				set dev/db spec.inputs.RELEASE bad; release app v2; release zone v2; release shop v2
				var dev/app size {fromReceipt: {unit: db, pointer: /outputs/id}}
				set dev/job spec.inputs.VALUE {fromReceipt: {unit: db, pointer: /outputs/id}}; deploy dev`,
			Succeeds: "rollback -e dev --to ${good} --reason bad --unit db --stack shop --yes",
			Then: `replace outputs.json db-1 db-2; deploy dev --authored=false; stderr CLEAN: 6/6 units
				live dev/app v1 input=db-2 size=db-1
				live dev/shop/api v1 input=db-2; show desired/dev:units/job.yaml; stdout VALUE: db-1 DB: db-2; status -e dev --exit-code
				set dev spec.policy.reviewedPlan require; push; plan -e dev --lift-hold --out ${dir}/plan.json
				deploy dev --lift-hold --reviewed ${dir}/plan.json; rollback -e dev --to ${good} --reason bad --yes
				deploy dev --authored=false
				live dev/app v1 input=db-2 size=db-1; live dev/shop/api v1 input=db-2; live dev/zone v1 input=north
				set dev spec {changeGate: pullRequest}; replace outputs.json db-2 db-3; push
				reconcile -e dev --unit db --reapply --accept-new-result --yes; deploy dev --authored=false; mark before desired/dev
				accept dev
				same-file units/zone.yaml before; files desired/dev; omits references/app.json
				show desired/dev:units/app.yaml; stdout input: db-3; show desired/dev:units/job.yaml; stdout VALUE: db-1 DB: db-3`,
		}, {
			Name: "it reaches the consumer if the producer has its earlier result",
			Given: `database dev/db; unit dev/app; var dev/app input {fromReceipt: {unit: db, pointer: /outputs/id}}; deploy dev
				forget-references; mark good desired/dev; set dev/db spec.inputs.RELEASE bad; release app v2; deploy dev`,
			Succeeds: "rollback -e dev --to ${good} --reason bad --yes",
			Then:     "deploy dev --authored=false; live dev/app v1 input=db-1; status -e dev --exit-code",
		}},
	}.Run(t)
}

func TestConsumerWhoseDocumentWasNeverCommitted(t *testing.T) {
	enginetest.Table{
		Worktree: true,
		Rows: []enginetest.Row{{
			Name: "it waits for its document after a rollback with another result",
			Given: `database dev/db; echo dev/app; set dev/app spec.inputs.VALUE {fromReceipt: {unit: db, pointer: /outputs/id}}
				deploy dev
				set dev/db spec.inputs.RELEASE local; set dev/app spec.inputs.RELEASE local
				converge -e dev --yes --file ${dir}/deployment/environments/dev/units --allow-unpushed; checkout main
				forget-references; mark good desired/dev; deploy dev; rollback -e dev --to ${good} --reason bad --yes
				replace outputs.json db-1 db-2`,
			LeavesOut: "converge -e dev --yes --authored=false",
			Says:      "app: …db has a new result…revert the documents and run converge --lift-hold",
			Allows:    "deploy dev --lift-hold; show observed/dev:units/app.yaml; stdout value: db-2",
		}},
	}.Run(t)
}
