package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestRecordedReferences(t *testing.T) {
	enginetest.Table{
		Rows: []enginetest.Row{{
			Name: "a literal that equals an output is no reference, and a new reference with that value changes only the record",
			Given: `database dev/db; command dev/app
				set dev/app spec.inputs {DB: {fromReceipt: {unit: db, pointer: /outputs/id}}, ZONE: north}; deploy dev
				show desired/dev:.gitopsctr/references/app.json
				stdout "/inputs/DB": { "fromReceipt": { "pointer": "/outputs/id", "unit": "db"
				replace outputs.json north south; reconcile -e dev --unit db --reapply --yes; status -e dev --exit-code
				set dev/app spec.inputs.ZONE south; deploy dev; mark before desired/dev
				set dev/app spec.inputs.ZONE {fromReceipt: {unit: db, pointer: /outputs/zone}}; push`,
			Succeeds: "converge -e dev --yes",
			Then: `at desired/dev~ before; same-file units/app.yaml before; show desired/dev:.gitopsctr/references/app.json
				stdout /outputs/zone
				replace outputs.json south west; reconcile -e dev --unit db --reapply --yes
				exits 3 status -e dev --exit-code; stdout WAIT app … reason …db has changed /outputs/zone`,
		}, {
			Name: "a state without records is left alone, has a cautious status, and gains them with its next change",
			Given: `database dev/db; unit dev/app; var dev/app input {fromReceipt: {unit: db, pointer: /outputs/id}}; unit dev/web
				deploy dev
				forget-references; unchanged deploy dev; replace outputs.json north south; reconcile -e dev --unit db --reapply --yes
				exits 3 status -e dev --exit-code; stdout WAIT app … reason …db has a new result; deploy dev; forget-references
				release web v2; push`,
			Succeeds: "converge -e dev --yes",
			Then:     "show desired/dev:.gitopsctr/references/app.json; stdout /outputs/id",
		}, {
			Name: "during a rollback, an edit to a value that a restored producer happens to have is not exempt from review",
			Given: `database dev/db; unit dev/app; var dev/app input {fromReceipt: {unit: db, pointer: /outputs/id}}
				var dev/app size small
				unit dev/web; var dev/web input {fromReceipt: {unit: db, pointer: /outputs/zone}}; deploy dev; mark good desired/dev
				release web v2; deploy dev; set dev spec.policy.reviewedPlan require; push
				rollback -e dev --to ${good} --reason bad --yes; deploy dev --authored=false
				release web v1; var dev/web input.fromReceipt.pointer /outputs/id; deploy dev; stderr RESULT HELD
				live dev/web v1 input=north
				var dev/web input.fromReceipt.pointer /outputs/zone; var dev/app size north; push`,
			Blocks: "converge -e dev --yes",
			Says:   "not reviewed",
			Allows: "plan -e dev --out ${dir}/plan.json; deploy dev --reviewed ${dir}/plan.json; live dev/app v1 input=db-1 size=north",
		}},
	}.Run(t)
}

func TestReferenceRecordsOfACandidate(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/db; unit dev/app; deploy dev; gate dev; var dev/app input {fromReceipt: {unit: db, pointer: /outputs/release}}
			push
			apply -e dev --authored`,
		Rows: []enginetest.Row{{
			Name:    "an edited record is refused",
			Given:   "checkout edited candidate; replace .gitopsctr/references/app.json /input /size; amend",
			Refuses: "check-candidate --head ${HEAD} --base ${desired/dev}",
			Says:    "it differs in .gitopsctr/references/app.json",
			Allows:  "checkout main; accept dev",
		}, {
			Name:     "a candidate without records passes, and proposing it again keeps it",
			Given:    "checkout candidate; remove .gitopsctr/references; amend",
			Succeeds: "check-candidate --head ${HEAD} --base ${desired/dev}",
			Then:     "checkout main; unchanged apply -e dev --authored",
		}},
	}.Run(t)
}
