package scenarios

import (
	"encoding/json"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// twoReleases has deployed v1 of app, which is the state "good", and then v2.
const twoReleases = "unit dev/app; unit dev/cron; deploy dev; mark good desired/dev; release app v2; deploy dev"

var rollbackSteps = map[string]enginetest.Step{
	"restore": enginetest.Macro("rollback -e dev --to ${good} --unit app --reason bad"),
	// as-old-release replaces the file of holds by its newest hold, which is the form that older releases wrote.
	"as-old-release": enginetest.Macro("checkout holds/dev; unwrap-hold; amend; checkout main"),
	"unwrap-hold": func(w *enginetest.World, _ string) {
		var stored struct{ Holds []json.RawMessage }
		if err := json.Unmarshal([]byte(w.At("holds/dev").Files["hold.json"]), &stored); err != nil {
			w.T.Fatal(err)
		}
		w.Write("hold.json", string(stored.Holds[len(stored.Holds)-1]))
	},
	// overwrite MARK does the same, and puts that file on top of an earlier commit of the hold branch.
	"overwrite":  enginetest.Macro("as-old-release; mark single holds/dev; checkout holds/dev $1; copy-holds single; push; checkout main"),
	"copy-holds": func(w *enginetest.World, revision string) { w.Write("hold.json", w.At(revision).Files["hold.json"]) },
}

func TestHoldOfProposedRollback(t *testing.T) {
	enginetest.Table{
		Steps: rollbackSteps,
		Given: twoReleases + "; set dev spec.changeGate pullRequest; push",
		Rows: []enginetest.Row{{
			Name:   "it begins with the merge",
			Given:  "restore; apply -e dev --authored; stderr RESULT UNCHANGED; merge dev; deploy dev --authored=false",
			Skips:  "apply -e dev --authored",
			Says:   "RESULT HELD",
			Allows: "live dev/app v1; lift-hold -e dev; apply -e dev --authored; stderr RESULT PROPOSED",
		}, {
			Name:     "it is abandoned if another candidate is merged",
			Given:    "restore; release cron v2; deploy dev; merge dev; release app v3; push",
			Succeeds: "apply -e dev --authored",
			Says:     "RESULT PROPOSED",
		}, {
			Name:   "an older release has overwritten another hold with it",
			Given:  "hold -e dev --unit cron --reason audit; mark audit holds/dev; branch holds/dev; restore; overwrite audit; release cron v2; push",
			Skips:  "apply -e dev --authored",
			Says:   "(audit)",
			Allows: "release cron v1; release app v3; push; apply -e dev --authored; stderr RESULT PROPOSED",
		}},
	}.Run(t)
}

func TestStoredAndImpliedHolds(t *testing.T) {
	enginetest.Table{
		Steps: rollbackSteps,
		Given: twoReleases + "; restore; deploy dev --authored=false",
		Rows: []enginetest.Row{{
			Name:   "the single hold of an older release",
			Given:  "as-old-release",
			Skips:  "converge -e dev --yes",
			Says:   "(bad)",
			Allows: "lift-hold -e dev; deploy dev; live dev/app v2",
		}, {
			Name: "a rollback of a release that wrote no hold branch",
			Given: `deploy dev --lift-hold; checkout desired/dev; commit Apply; push; checkout main; restore; deploy dev --authored=false
				branch holds/dev`,
			Skips:  "converge -e dev --yes",
			Says:   "dev was rolled back to…(bad)",
			Allows: "lift-hold -e dev; deploy dev; live dev/app v2",
		}, {
			Name:     "a release that places holds has lifted one by deleting the branch",
			Given:    "branch holds/dev",
			Succeeds: "deploy dev",
			Then:     "live dev/app v2",
		}, {
			Name:    "an unreadable file",
			Given:   "checkout holds/dev; write hold.json {; push; checkout main",
			Refuses: "converge -e dev --yes",
			Says:    "read the hold at",
			Allows:  "branch holds/dev holds/dev~; deploy dev --lift-hold; live dev/app v2",
		}, {
			Name:    "a branch that only the checkout names",
			Given:   "branch copy desired/dev; set dev spec.refs.desired copy",
			Refuses: "hold -e dev --reason audit",
			Says:    "copy…main",
			Allows:  "unset dev spec.refs; hold -e dev --reason audit",
		}},
	}.Run(t)
}
