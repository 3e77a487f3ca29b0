package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestUnitWithoutADocument(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/app; unit dev/old; deploy dev; omits not authored; remove dev/old; push",
		Rows: []enginetest.Row{{
			Name:     "a plan and its page name the command that deletes it",
			Succeeds: "plan -e dev --markdown ${dir}/plan.md",
			Prints:   "STAYS old: not authored any more, stays until it is deleted (add --keep-resources to keep its resources):",
			Then: "stdout ¶…gitopsctr delete unit --environment dev --name old --uid ${uid dev/old}¶; cat plan.md; " +
				"stdout ¶### ✅ Plan for `dev`: no changes… 1 removed Unit stays deployed¶; " +
				"stdout to delete `old`, run `gitopsctr delete unit --environment dev --name old --uid ${uid dev/old}`.; " +
				"stdout To keep the resources of `old` instead, run `gitopsctr delete unit … old --uid ${uid dev/old} --keep-resources`.",
		}, {
			Name:  "it stays until that command has run",
			Skips: "converge -e dev --yes",
			Says:  "STAYS old: not authored any more…RESULT CLEAN: 2/2 units",
			Then: "--output json status -e dev; " +
				"stdout \"deleteWith\": \"gitopsctr delete unit --environment dev --name old --uid ${uid dev/old}\"; " +
				"stderr STAYS old: not authored any more; job environment=dev; stdout ¶…`old`… | stays deployed | its document was removed",
			Allows: `delete unit --environment dev --name old --uid ${uid dev/old}; deploy dev; stderr RESULT CLEAN: 1/1 units, 1 deleted
				omits not authored
				status -e dev; omits STAYS`,
		}, {
			Name:     "the plan of another file does not name it",
			Succeeds: "plan -e dev --source-revision HEAD -f deployment/environments/dev/units/app.yaml",
			Then:     "omits not authored",
		}, {
			Name:     "the last one is named too, but not a Unit that is applied from elsewhere",
			Given:    "unit dev/other; copy dev/other elsewhere/other.yaml; remove dev/other dev/app; push",
			Succeeds: "converge -e dev --yes",
			Says:     "STAYS app: not authored any more",
			Then: `status -e dev; stdout STAYS app: not authored any more; apply -e dev -f elsewhere/other.yaml --source-revision HEAD
				status -e dev; stdout STAYS app: not authored any more; omits STAYS other`,
		}},
	}.Run(t)
}

func TestRemovedDirectory(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/old; stack dev/orders; stack dev/billing; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "a wrong path is still to be corrected",
			Given:   "set dev/old spec.source.path modules/odl; push",
			Refuses: "plan -e dev",
			Says:    "correct the path, or commit the file",
			Then:    "omits retire",
			Allows:  "set dev/old spec.source.path modules/old; push; plan -e dev",
		}, {
			Name:    "the printed steps retire a Unit",
			Given:   "remove modules/old; push; validate; stderr to retire the Unit, remove its document too",
			Refuses: "plan -e dev",
			Says:    `units/old.yaml:…"modules/old" does not exist in the source revision any more`,
			Allows:  "remove dev/old; push; run-printed delete; deploy dev; live dev/old none",
		}, {
			Name:    "and a Stack",
			Given:   "remove modules/billing; push",
			Refuses: "converge -e dev --yes",
			Says:    ", or run: gitopsctr delete",
			Allows:  "remove dev/billing; push; run-printed delete; deploy dev; live dev/billing/api none; live dev/orders/api v1",
		}},
	}.Run(t)
}

func TestDeletionOfRemovedDocuments(t *testing.T) {
	enginetest.Table{
		Worktree: true,
		Given: `unit dev/db; stack dev/alpha; stack dev/beta; deploy dev; unit dev/smoke; deploy dev
			set dev spec.policy.reviewedPlan require; push`,
		Rows: []enginetest.Row{{
			Name:     "a deletion by name warns while the document exists",
			Succeeds: "delete stack alpha -e dev --dry-run",
			Says:     "WARN …stacks/alpha.yaml still defines alpha",
			Then:     "remove dev/alpha; push; delete stack alpha -e dev --dry-run; omits still defines",
		}, {
			Name: "an uncommitted removal does not count",
			Given: `remove dev/smoke; delete unit smoke -e dev --dry-run; stderr units/smoke.yaml still defines smoke…creates it again
				omits still defines…still defines`,
			Skips:  "delete removed -e dev --yes",
			Says:   "SKIP every Unit of dev has a document at HEAD",
			Allows: "push; delete removed -e dev --yes; stderr MARK smoke",
		}, {
			Name:    "nor does a branch that never had the document",
			Given:   "checkout old main~~; commit Diverge",
			Refuses: "delete removed -e dev --yes",
			Says:    "does not contain the deployed commit",
			Allows:  "checkout main; delete removed -e dev --yes",
		}, {
			Name:    "it needs consent, and its teardown needs the review",
			Given:   "remove dev/alpha; push; plan -e dev --out ${dir}/plan.json",
			Refuses: "delete removed -e dev",
			Says:    "alpha/web…run again with --yes",
			Allows: `delete removed -e dev --yes; ! converge -e dev --yes; stderr not reviewed; live dev/alpha/web v1 input=v1
				deploy dev --reviewed ${dir}/plan.json; stderr RESULT CLEAN: 4/4 units, 2 deleted`,
		}, {
			Name:     "behind a gate, all marks are one candidate",
			Given:    "remove dev/smoke dev/beta; gate dev",
			Succeeds: "delete removed -e dev --yes",
			Then:     "accept dev; stderr is the deletion of beta… smoke",
		}},
	}.Run(t)
}

func TestMemberThatLeavesItsPartition(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/net; unit dev/solo; deploy dev --authored --partition core; copy dev/solo solo.yaml; remove dev/solo; push",
		Rows: []enginetest.Row{{
			Name: "it is destroyed, and its tombstone has the partition",
			Given: "show desired/dev:units/net.yaml; stdout gitopsctr.io/partition: core; " +
				"unchanged apply -e dev --authored --partition core --dry-run; stderr solo (marked for deletion); " +
				"unchanged plan -e dev --authored --partition core --markdown ${dir}/plan.md; cat plan.md; " +
				"stdout ¶> `solo` is deleted. It destroys `release`",
			Succeeds: "converge -e dev --authored --partition core --yes",
			Says:     "RESULT CLEAN: 1/1 units, 1 deleted",
			Then: `ran dev/solo; live dev/solo none; copy solo.yaml deployment/environments/dev/units/solo.yaml
				deploy dev --authored --partition core; ran dev/solo; live dev/solo v1`,
		}, {
			Name:     "one that returns during its deletion is destroyed and created again",
			Given:    "apply -e dev --authored --partition core; copy solo.yaml deployment/environments/dev/units/solo.yaml; push",
			Succeeds: "converge -e dev --authored --partition core --yes",
			Says:     "DESTROY SUCCEEDED: solo…RESULT CLEAN: 2/2 units",
			Then:     "ran dev/solo dev/solo; live dev/solo v1",
		}},
	}.Run(t)
}
