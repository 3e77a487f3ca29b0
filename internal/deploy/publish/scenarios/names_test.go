package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A candidate's ID omits its message, its reference records and the modes of its files.
func TestProposalWhoseNameIsTaken(t *testing.T) {
	const (
		propose = "apply -e dev --authored"
		second  = "CANDIDATE gitopsctr/candidates/dev/…-2 is at"
		// rerun finds the new candidate, also after the first name has become free.
		rerun = "unchanged " + propose + "; prints -2 proposes exactly this already; "
		merge = "checkout candidate; check-candidate --base ${desired/dev} --head ${HEAD}; checkout main; merge dev; deploy dev; "
	)
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			"claim-approval": claimApproval,
		},
		Given: "unit dev/db; unit dev/app db; deploy dev; set dev spec.changeGate pullRequest; release app v2; push; " + propose,
		Rows: []enginetest.Row{{
			Name:     "by the same files with a trailer",
			Given:    "claim-approval",
			Succeeds: propose,
			Says:     second,
			Then:     "prints -2 supersedes it; show candidate; omits Approved-Change; " + rerun + merge + "prints as it is merged; live dev/app v2 input=v1",
		}, {
			Name:     "by other reference records",
			Given:    "checkout candidate; write .gitopsctr/references/extra.json {}; amend; checkout main",
			Succeeds: propose,
			Says:     second,
			Then:     "files candidate; omits extra.json; " + rerun + merge + "live dev/app v2 input=v1",
		}, {
			Name:    "by files that a user has amended, which would be removed as superseded",
			Given:   "checkout candidate; var units/app.yaml size 9; amend; checkout main",
			Refuses: propose,
			Says:    "holds another proposal",
			Allows:  "release app v3; push; " + propose,
		}, {
			Name:    "and the template has no ID",
			Given:   "set dev spec.refs.candidate review/{environment}; push; " + propose + "; release app v3; push",
			Refuses: propose,
			Says:    "the candidate ref review/dev holds another proposal",
			Allows:  "branch review/dev; " + propose,
		}},
	}.Run(t)
}

// claimApproval gives the last candidate the trailer that a later level of an approved chain has.
func claimApproval(w *enginetest.World, _ string) {
	old, commit := w.Revision("candidate"), w.At("candidate")
	commit.Message += "\nApproved-Change: " + w.Revision("desired/dev") + " (level 2 of 2)\n"
	revision, err := w.Remote.Store(commit)
	if err != nil {
		w.T.Fatal(err)
	}
	for branch, head := range w.Remote.Branches() {
		if head == old {
			w.Remote.SetBranch(branch, revision)
		}
	}
}
