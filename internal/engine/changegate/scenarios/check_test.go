package scenarios

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// These commands check the commit that is checked out.
const (
	checkDev  = "check-candidate --head ${HEAD} --base ${desired/dev}"
	checkProd = "check-candidate --head ${HEAD} --base ${desired/prod}"
)

var candidateSteps = map[string]enginetest.Step{
	// edit checks out a copy of the candidate, and verify checks the original for an environment.
	"edit":   enginetest.Macro("checkout edited candidate"),
	"verify": enginetest.Macro("checkout candidate; check-candidate --head ${HEAD} --base ${desired/$1}"),
	// verify-squashed checks the candidate's tree under another message, as in a merge queue.
	"verify-squashed": func(w *enginetest.World, environment string) {
		squashed := w.At("candidate")
		squashed.Message = "Release (#9)\n"
		revision, err := w.Remote.Store(squashed)
		w.Check(err)
		w.Remote.SetBranch("queue", revision)
		w.Do("checkout queue; check-candidate --head ${HEAD} --base ${desired/" + environment + "}")
	},
	// forget removes a commit from the remote and from the clone.
	"forget": func(w *enginetest.World, name string) {
		id := w.Revision(name)
		w.Remote.Drop(id)
		w.Check(os.Remove(filepath.Join(w.Dir, ".git", "objects", id[:2], id[2:])))
	},
}

func TestCandidateCommit(t *testing.T) {
	enginetest.Table{
		Steps: candidateSteps,
		Given: "unit dev/db; deploy dev; set dev spec.changeGate pullRequest; release db v2; push; apply -e dev --authored",
		Rows: []enginetest.Row{{
			Name:    "a revision that is no commit ID",
			Given:   "checkout candidate",
			Refuses: "check-candidate --head HEAD --base ${desired/dev}",
			Exit:    cli.ExitUsage,
			Says:    "the head revision must be a full commit id",
			Allows:  "verify dev; prints is based directly on…authors for dev",
		}, {
			Name:    "another checkout",
			Refuses: "check-candidate --head ${candidate} --base ${desired/dev}",
			Says:    "check out the head of the pull request",
			Allows:  "verify dev",
		}, {
			Name:    "a second commit",
			Given:   "edit; commit; push",
			Refuses: checkDev,
			Says:    "was made on…and the accepted state is",
			Allows:  "verify dev",
		}, {
			Name:    "a candidate that was updated with a merge",
			Given:   "edit; merge-commit candidate",
			Refuses: checkDev,
			Says:    "has 2 parents, and a candidate is one commit",
			Allows:  "verify dev",
		}, {
			Name:    "a merge that adds content",
			Given:   "checkout queue desired/dev; write extra text; merge-commit candidate",
			Refuses: checkDev,
			Says:    "its content is not that commit's (extra): the combination is unreviewed",
			Allows:  "checkout queue desired/dev; merge-commit candidate; " + checkDev,
		}, {
			Name:    "a reworded edit",
			Given:   "edit; var units/db.yaml size 9; amend Apply Reworded",
			Refuses: checkDev,
			Says:    "it differs in units/db.yaml",
			Allows:  "edit; amend Apply Reworded; " + checkDev,
		}, {
			Name:    "a merge of an edit",
			Given:   "edit; var units/db.yaml size 9; amend; checkout queue desired/dev; merge-commit edited",
			Refuses: checkDev,
			Says:    "it differs in units/db.yaml",
			Allows:  "verify dev",
		}, {
			Name:    "documents that the remote lacks",
			Given:   "unit dev/app; commit; mark mine HEAD; apply -e dev --authored --allow-unpushed; checkout candidate; forget mine",
			Refuses: checkDev,
			Says:    "its documents or Receipts are unavailable",
			Allows: `checkout main; unit dev/app; push; apply -e dev -f deployment/environments/dev/units/app.yaml; release db v3; push
				verify dev; prints authors for dev`,
		}, {
			Name:    "a base that is no desired branch",
			Given:   "checkout desired/dev; commit; push; checkout candidate",
			Refuses: "check-candidate --head ${HEAD} --base ${HEAD~}",
			Says:    "is the accepted state of no environment that main configures",
			Allows:  "checkout main; apply -e dev --authored; verify dev",
		}, {
			Name:    "a remote without a default branch",
			Given:   "mark source main; branch main; checkout candidate",
			Refuses: checkDev,
			Says:    "the remote has no default branch to read the Project from",
			Allows:  "branch main source; verify dev",
		}, {
			Name:    "a default branch without a Project",
			Given:   "remove project; push; checkout candidate",
			Refuses: checkDev,
			Says:    "the branch main:",
			Allows:  "branch main main~; verify dev",
		}, {
			Name:    "an unreadable Unit",
			Given:   "edit; write units/db.yaml kind: Unknown; amend",
			Refuses: checkDev,
			Says:    "the candidate cannot be read",
			Allows:  "verify dev",
		}, {
			Name:    "a Unit without its Stack",
			Given:   "stack dev/shop; push; apply -e dev --authored; edit; remove stacks; amend",
			Refuses: checkDev,
			Says:    "the candidate cannot be read",
			Allows:  "verify dev",
		}, {
			Name: "an event whose base has moved",
			Given: `checkout desired/dev; commit; push; checkout candidate
				write event.json {"pull_request": {"head": {"sha": "${HEAD}"}, "base": {"sha": "${HEAD~}", "ref": "gitopsctr/desired/dev"}}}`,
			Refuses: "check-candidate --event ${dir}/event.json",
			Says:    "now, and the candidate is for",
			Allows:  "branch desired/dev HEAD~; check-candidate --event ${dir}/event.json",
		}},
	}.Run(t)
}

// Each operation's candidate passes as it was proposed, and fails after an edit.
func TestEditedCandidate(t *testing.T) {
	enginetest.Table{
		Steps: candidateSteps,
		Given: `unit dev/db; unit dev/app; unit dev/cron; deploy dev; release db v2; deploy dev
			set dev spec.changeGate pullRequest; push`,
		Rows: []enginetest.Row{{
			Name:    "apply",
			Given:   "release db v3; push; apply -e dev --authored; edit; var units/db.yaml size 9; amend",
			Refuses: checkDev,
			Says:    "cannot be reproduced…it differs in units/db.yaml",
			Allows:  "verify dev",
		}, {
			Name: "apply of a file outside the environment",
			Given: `copy dev/db other/large.yaml; var other/large.yaml size 2; push; apply -e dev -f other; edit
				var units/db.yaml size 9; amend`,
			Refuses: checkDev,
			Says:    "cannot be reproduced",
			Allows:  "verify dev; prints authors for dev in other",
		}, {
			Name:    "rollback",
			Given:   "rollback -e dev --to previous --reason bad; edit; var units/app.yaml size 9; amend",
			Refuses: checkDev,
			Says:    "cannot be reproduced…it differs in units/app.yaml",
			Allows:  "verify dev; prints is the rollback to; verify-squashed dev",
		}, {
			Name:    "delete",
			Given:   "delete unit db -e dev --yes; edit; remove units/app.yaml; amend",
			Refuses: checkDev,
			Says:    "cannot be reproduced",
			Allows:  "verify dev; prints is the deletion of db",
		}, {
			Name:    "delete removed",
			Given:   "remove dev/db dev/app; push; delete removed -e dev --yes; edit; remove units/cron.yaml; amend",
			Refuses: checkDev,
			Says:    "cannot be reproduced",
			Allows:  "verify dev; prints is the deletion of app, db",
		}, {
			Name:    "delete with kept resources",
			Given:   "delete unit db -e dev --yes --keep-resources; edit; remove .gitopsctr/incarnations; amend",
			Refuses: checkDev,
			Says:    "cannot be reproduced",
			Allows:  "verify dev; prints is the removal, without teardown, of db",
		}, {
			Name:    "cancelled deletion",
			Given:   "delete unit db -e dev --yes; merge dev; delete unit db -e dev --yes --cancel; edit; var units/db.yaml size 9; amend",
			Refuses: checkDev,
			Says:    "cannot be reproduced",
			Allows:  "verify dev; prints is the cancellation of the deletion of db",
		}, {
			Name:    "progress of a Stack",
			Given:   "stack dev/shop; deploy dev; merge dev; deploy dev --authored=false; edit; remove units/cron.yaml; amend",
			Refuses: checkDev,
			Says:    "cannot be reproduced",
			Allows:  "verify dev",
		}},
	}.Run(t)
}

func TestPromotionCandidate(t *testing.T) {
	enginetest.Table{
		Steps: candidateSteps,
		Given: "unit dev/db; unit prod/db; set prod spec.changeGate pullRequest; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "an edited promotion",
			Given:   "promote -e prod; edit; var units/db.yaml size 9; amend",
			Refuses: checkProd,
			Says:    "cannot be reproduced…it differs in units/db.yaml",
			Allows:  "verify prod; prints is the promotion of dev to prod; verify-squashed prod",
		}, {
			Name:    "an edited proven promotion",
			Given:   "set prod spec.policy.promote proven; push; promote -e prod; edit; var units/db.yaml size 9; amend",
			Refuses: checkProd,
			Says:    "the recorded promotion now has another result",
			Allows:  "verify prod",
		}, {
			Name:    "a promotion from before the policy",
			Given:   "promote -e prod; set prod spec.policy.promote proven; push; checkout candidate",
			Refuses: checkProd,
			Says:    "the candidate was not made under promote: proven",
			Allows:  "checkout main; promote -e prod; verify prod",
		}},
	}.Run(t)
}
