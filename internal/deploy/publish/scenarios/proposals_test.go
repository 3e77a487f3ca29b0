package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestFirstProposal(t *testing.T) {
	const (
		propose = "apply -e dev --authored"
		named   = propose + " --candidate-ref "
	)
	enginetest.Table{
		Given: "unit dev/app; set dev spec.changeGate pullRequest; push",
		Rows: []enginetest.Row{{
			Name:   "a dry run does not create the branch",
			Skips:  propose + " --dry",
			Says:   "¶DRY gitopsctr/desired/dev would change: app (new Unit)¶",
			Allows: propose + "; stderr INIT gitopsctr/desired/dev now exists, empty, at…: the base of pull requests",
		}, {
			Name:    "the desired ref is no candidate ref",
			Refuses: named + "gitopsctr/desired/dev",
			Says:    `the candidate ref of dev is "gitopsctr/desired/dev", the desired ref of dev: a proposal needs a branch of its own`,
			Allows:  named + "review",
		}, {
			Name:    "nor is the observed ref",
			Refuses: named + "gitopsctr/observed/dev",
			Says:    "the observed ref of dev",
			Allows:  named + "review",
		}, {
			Name:    "nor a pin",
			Refuses: named + "gitopsctr/pins/x",
			Says:    "is reserved",
			Allows:  named + "review",
		}, {
			Name:    "nor a source branch",
			Given:   "branch review main",
			Refuses: named + "review",
			Says:    "name a branch that only gitopsctr writes, for example gitopsctr/candidates/dev/mine",
			Allows:  named + "gitopsctr/candidates/dev/mine",
		}, {
			Name:    "nor a branch at the first commit",
			Given:   propose + "; branch review desired/dev",
			Refuses: named + "review",
			Says: `the candidate ref review holds another proposal, …"Initialize desired dev state", and this one is "Apply desired resources to dev": ` +
				"merge or close that one and delete its branch, or name another ref with --candidate-ref",
			Allows: "branch review; " + named + "review",
		}, {
			Name:  "it is found again, and nothing runs before its merge",
			Given: propose,
			Skips: propose,
			Says:  "KEEP gitopsctr/candidates/dev/…proposes exactly this already",
			Then: `stdout ${candidate}; unchanged converge -e dev --authored=false --yes; unchanged converge -e dev --yes
				stderr KEEP gitopsctr/candidates/dev`,
			Allows: "merge dev; converge -e dev --authored=false --yes; live dev/app v1",
		}, {
			Name:     "its branch is removed after the merge, and nothing is left to propose",
			Given:    propose + "; merge dev",
			Succeeds: propose,
			Says:     "REMOVED gitopsctr/candidates/dev/…, as it is merged",
			Then:     "unchanged " + propose + " --verbose; stderr KEEP gitopsctr/desired/dev is already resolved; branches; omits candidates",
		}},
	}.Run(t)
}

func TestProposalThatIsOver(t *testing.T) {
	const (
		propose = "apply -e dev --authored"
		onlyOne = "get candidates -e dev -o name; stdout candidate/; omits candidate/…candidate/"
	)
	enginetest.Table{
		Given: "unit dev/web; deploy dev; set dev spec.changeGate pullRequest; release web v2; push; " + propose,
		Rows: []enginetest.Row{{
			Name:     "a converge removes a merged one",
			Given:    "merge dev",
			Succeeds: "converge -e dev --authored=false --yes",
			Says:     "REMOVED gitopsctr/candidates/dev/…, as it is merged",
			Then:     "branches; omits candidates",
		}, {
			Name: "an outdated one is listed until it is proposed again",
			Given: `checkout desired/dev; commit; push; checkout main; converge -e dev --authored=false --yes; omits REMOVED
				get candidates -e dev; stdout outdated a new proposal: gitopsctr/desired/dev has moved on`,
			Succeeds: propose,
			Says:     "REMOVED gitopsctr/candidates/dev/…, as it was proposed again on the current state",
			Then:     onlyOne,
		}, {
			Name:     "a newer commit on the same state supersedes it",
			Given:    "release web v3; push",
			Succeeds: propose,
			Says:     "REMOVED gitopsctr/candidates/dev/…, as gitopsctr/candidates/dev/…supersedes it",
			Then:     onlyOne,
		}},
	}.Run(t)
}

// Behind a gate, there is nothing to review until the document of a Unit changes.
func TestWaitingUnitsAreNoProposal(t *testing.T) {
	const converge = "converge -e prod --authored --yes"
	enginetest.Table{
		Given: "unit dev/app; var dev/app image i1; unit prod/app; var prod/app image {fromPromotion: {}}; " +
			"set prod spec.changeGate pullRequest; deploy dev",
		Rows: []enginetest.Row{{
			Name:   "before the first promotion",
			Skips:  converge,
			Says:   "WAIT app: no promotion is active…KEEP nothing is proposed for gitopsctr/desired/prod until its Units' references resolve",
			Then:   "stderr RESULT WAIT: 0/1 units clean…waiting: app; unchanged apply -e prod --authored; stderr KEEP nothing is proposed",
			Allows: "promote -e prod; stderr CANDIDATE",
		}, {
			Name:   "while a promotion waits for its merge",
			Given:  "promote -e prod",
			Skips:  converge,
			Says:   "waiting: app",
			Then:   "omits PROPOSE; omits CANDIDATE; unchanged converge -e prod --yes",
			Allows: "merge prod; " + converge + "; live prod/app v1 image=i1",
		}, {
			Name:     "a new document is proposed with those that wait, and a clean Unit with a document in review waits too",
			Given:    "promote -e prod; merge prod; " + converge + "; unit prod/web; unit prod/later web; push",
			Succeeds: converge,
			Says:     "CANDIDATE",
			Then: "var prod/app size 2; push; " + converge + `; stderr app: its new desired state waits for the merge of gitopsctr/candidates/
				stderr RESULT WAIT: 0/…waiting: app,`,
		}},
	}.Run(t)
}

// Two candidates were made on one base, and both are merged without a conflict. Nobody has seen them together.
func TestSecondMergeOnOneBase(t *testing.T) {
	const byFile = "apply -e dev --source-revision HEAD -f deployment/environments/dev/units/"
	enginetest.Table{
		Given: `unit dev/one; unit dev/two; deploy dev; set dev spec.changeGate pullRequest; var dev/one size 2; push; ` + byFile + `one.yaml
			mark first candidate; var dev/two size 2; push; ` + byFile + `two.yaml; checkout desired/dev; merge-commit first; checkout main
			converge -e dev --authored=false --yes; ran dev/one; checkout desired/dev; merge-commit candidate; checkout main`,
		Rows: []enginetest.Row{{
			Name:    "runs no driver until a new candidate is merged",
			Refuses: "converge -e dev --authored=false --yes",
			Says: "its content is not the candidate's (units/one.yaml): the branch had moved on since the candidate was made " +
				"this state is unreviewed, so no driver runs for it: make a new candidate on it",
			Then: "unchanged ! reconcile -e dev --unit two --yes; stderr this state is unreviewed",
			Allows: `var dev/two size 3; push; apply -e dev --authored; checkout desired/dev; merge-commit candidate; checkout main
				converge -e dev --authored=false --yes; live dev/two v1 size=3`,
		}},
	}.Run(t)
}
