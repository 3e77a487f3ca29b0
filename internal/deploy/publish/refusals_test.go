package publish_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func TestProposal(t *testing.T) {
	enginetest.Table{
		Steps: rivalSteps,
		Given: "unit dev/db; deploy dev; mark base desired/dev; set dev spec.changeGate pullRequest; release db v2; push",
		Rows: []enginetest.Row{{
			Name:      "a gated change before its merge",
			LeavesOut: "converge -e dev --yes",
			Says:      "open a pull request from",
			Allows:    "at desired/dev base; live dev/db v1; merge dev; deploy dev; live dev/db v2",
		}, {
			Name:      "a checkout without the gate",
			Given:     "checkout topic main; unset dev spec.changeGate; push",
			LeavesOut: "converge -e dev --yes",
			Says:      "main gives dev a change gate",
			Allows:    "at desired/dev base; branch main topic; deploy dev; live dev/db v2",
		}, {
			Name:    "a ref with another proposal",
			Given:   "apply -e dev --authored --candidate-ref review; release db v3; push",
			Refuses: "apply -e dev --authored --candidate-ref review",
			Says:    "the candidate ref review holds another proposal",
			Allows:  "checkout main main~; apply -e dev --authored --candidate-ref review; prints proposes exactly this already",
		}, {
			Name:    "a ref with the same files and another message",
			Given:   "apply -e dev --authored --candidate-ref review; checkout review; amend Apply Edit; checkout main",
			Refuses: "apply -e dev --authored --candidate-ref review",
			Says:    "the candidate ref review holds another proposal",
			Allows:  "branch review; apply -e dev --authored --candidate-ref review",
		}, {
			Name:    "a ref that another run takes first",
			Given:   "delete unit db -e dev --yes --candidate-ref review; race review",
			Refuses: "apply -e dev --authored --candidate-ref review",
			Says:    "the candidate ref review holds another proposal",
			Allows:  "apply -e dev --authored",
		}, {
			Name:    "a source branch as the ref",
			Given:   "branch topic main",
			Refuses: "apply -e dev --authored --candidate-ref topic",
			Says:    `"topic", which holds the Project document gitopsctr.yaml`,
			Allows:  "branch topic; apply -e dev --authored --candidate-ref topic",
		}, {
			Name:   "a base that keeps moving",
			Given:  "keep-committing",
			Blocks: "apply -e dev --authored",
			Says:   "gitopsctr/desired/dev moved each of the 5 times",
			Allows: "stop-committing; apply -e dev --authored; merge dev",
		}},
	}.Run(t)
}

var rivalSteps = map[string]enginetest.Step{
	"keep-committing": keepCommitting,
	"stop-committing": func(w *enginetest.World, _ string) { w.BeforeRequest = nil },
}

// keepCommitting adds a commit to the desired branch before each request.
func keepCommitting(w *enginetest.World, _ string) {
	const branch = "gitopsctr/desired/dev"
	head := w.At(branch)
	w.BeforeRequest = func(*http.Request) {
		next := head
		next.Parents = []string{w.Remote.Branches()[branch]}
		revision, err := w.Remote.Store(next)
		if err != nil {
			w.T.Error(err)
		}
		w.Remote.SetBranch(branch, revision)
	}
}

// takeCandidate copies the candidate's version of db to the worktree.
func takeCandidate(w *enginetest.World, _ string) {
	w.Write("units/db.yaml", w.At("candidate").Files["units/db.yaml"])
}

func TestUnreviewedMerge(t *testing.T) {
	enginetest.Table{
		Steps: map[string]enginetest.Step{"take-candidate": takeCandidate},
		Given: `unit dev/db; unit dev/app; deploy dev; mark base desired/dev; set dev spec.changeGate pullRequest; release db v2
			deploy dev`,
		Rows: []enginetest.Row{{
			Name:    "a Unit that was edited during the merge",
			Given:   "checkout desired/dev; var units/app.yaml size 9; merge-commit candidate; checkout main",
			Refuses: "converge -e dev --yes --authored=false",
			Says:    "its content is not the candidate's (units/app.yaml): it was changed during the merge",
			Allows: `checkout desired/dev base; write README.md text; merge-commit candidate; checkout main
				converge -e dev --yes --authored=false; live dev/db v2`,
		}, {
			Name: "an outdated candidate that was updated first",
			Given: `checkout desired/dev; var units/app.yaml size 9; push; checkout updated candidate; merge-commit desired/dev
				checkout desired/dev; take-candidate; merge-commit updated; checkout main`,
			Refuses: "converge -e dev --yes --authored=false",
			Says:    "is a merge of the candidate…but its content is not the candidate's",
			Allows:  "branch desired/dev candidate; converge -e dev --yes --authored=false; live dev/db v2",
		}, {
			Name: "an outdated candidate with another message",
			Given: `checkout reworded candidate; amend Apply Other; checkout desired/dev; var units/app.yaml size 9; push
				merge-commit reworded; checkout main`,
			Refuses: "converge -e dev --yes --authored=false",
			Says:    "is a merge of the candidate…but its content is not the candidate's",
			Allows:  "branch desired/dev reworded; converge -e dev --yes --authored=false; live dev/db v2",
		}, {
			Name:    "an outdated candidate",
			Given:   "checkout desired/dev; var units/app.yaml size 9; push; merge-commit candidate; checkout main",
			Refuses: "converge -e dev --yes --authored=false",
			Says:    "the branch had moved on since the candidate was made",
			Allows:  "apply -e dev --authored; merge dev; converge -e dev --yes --authored=false; live dev/db v2; live dev/app v1",
		}},
	}.Run(t)
}

// Git cannot lock a missing branch, so each row first creates the branch that moves.
func TestLostRace(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; unit dev/app; deploy dev; release db v2; push",
		Rows: []enginetest.Row{{
			Name:   "a hold that is placed before the push",
			Given:  "hold -e dev --unit app --reason earlier; hold -e dev --reason incident; race holds/dev holds/dev~",
			Skips:  "apply -e dev --authored",
			Says:   "the documents would change db",
			Allows: "lift-hold -e dev; deploy dev; live dev/db v2",
		}, {
			Name:    "a lease that is taken before the push",
			Given:   "lock dev/db; unlock dev/db; lock dev/db; race leases/dev leases/dev~",
			Refuses: "apply -e dev --authored",
			Says:    "Unit db cannot be changed on gitopsctr/desired/dev now",
			Allows:  "unlock dev/db; deploy dev; live dev/db v2",
		}},
	}.Run(t)
}

func TestUnreadableChange(t *testing.T) {
	t.Setenv("PATH", "")
	w := enginetest.New(t)
	w.Do("stack dev/shop; unit dev/db; push; apply -e dev --authored")
	publisher := publish.Publisher{Environments: w.Engine().Inspect.Environments}
	view, err := publisher.Environments.View(t.Context(), environment.Target{Environment: "dev"})
	w.Check(err)
	for _, row := range []struct {
		name    string
		edit    gitstate.Edit
		refused bool
	}{
		{"an invalid Unit", gitstate.Edit{Path: "units/db.yaml", Content: []byte("kind: Unknown")}, true},
		{"a Unit without its Stack", gitstate.Edit{Path: "stacks/shop.yaml", Delete: true}, true},
		{"a removed Unit", gitstate.Edit{Path: "units/db.yaml", Delete: true}, false},
	} {
		want := "<nil>"
		if row.refused {
			want = "the desired state that would be published cannot be read"
		}
		err := publisher.CheckChange(t.Context(), view, &publish.Change{Edits: []gitstate.Edit{row.edit}})
		if !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("%s: want %s, got %v", row.name, want, err)
		}
	}
}

func TestOnlyReplayableOperationsAreProposed(t *testing.T) {
	t.Parallel()
	propose := func(operation publish.Operation) error {
		change := &publish.Change{Operation: operation, Context: document.NewMap()}
		_, err := publish.CandidateID(&environment.Scope{}, "", change, gitstate.EmptySnapshot())
		return err
	}
	if err := propose("unknown"); !strings.Contains(fmt.Sprint(err), "check-candidate does not know it") {
		t.Errorf("want an unknown operation to be refused, got %v", err)
	}
	for _, operation := range publish.Operations() {
		if err := propose(operation); err != nil {
			t.Error(err)
		}
	}
}
