package scenarios

import (
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/report"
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
			Name:    "a source branch that is pushed meanwhile",
			Given:   "branch topic main; race topic",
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
			Says:    "db cannot be changed now, because of the lock",
			Allows:  "unlock dev/db; deploy dev; live dev/db v2",
		}},
	}.Run(t)
}

// No operation should make these changes, so the rows call the Publisher themselves.
func TestChangeIsCheckedAgain(t *testing.T) {
	t.Setenv("PATH", "")
	start := enginetest.New(t)
	start.Do("stack dev/shop; unit dev/db; push; apply -e dev --authored; set dev spec.changeGate pullRequest; push")
	const unreadable = "the desired state that would be published cannot be read"
	valid := gitstate.Edit{Path: "units/db.yaml", Delete: true}
	for _, row := range []struct {
		name, given string
		edit        gitstate.Edit
		refusal     string
	}{
		{name: "a valid change", edit: valid},
		{name: "an invalid Unit", edit: gitstate.Edit{Path: "units/db.yaml", Content: []byte("kind: Unknown")}, refusal: unreadable},
		{name: "a Unit without its Stack", edit: gitstate.Edit{Path: "stacks/shop.yaml", Delete: true}, refusal: unreadable},
		{name: "a branch that only the checkout names", given: "branch copy desired/dev; set dev spec.refs.desired copy", edit: valid, refusal: "copy"},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			w := start.Fork(t)
			w.Do(row.given)
			before := w.Remote.Branches()
			publisher := publish.Publisher{Environments: w.Engine().Inspect.Environments, Emit: func(report.Event) {}}
			view, err := publisher.Environments.View(t.Context(), environment.Target{Environment: "dev"})
			w.Check(err)
			_, err = publisher.Publish(t.Context(), view, publish.ChangeBuilder{Make: func(*environment.View) (*publish.Change, error) {
				return &publish.Change{Operation: publish.Apply, Context: document.NewMap(), Message: "Edit", Edits: []gitstate.Edit{row.edit}}, nil
			}})
			if row.refusal == "" {
				w.Check(err)
				return
			}
			if !strings.Contains(fmt.Sprint(err), row.refusal) {
				t.Errorf("want %q, got %v", row.refusal, err)
			}
			if !maps.Equal(before, w.Remote.Branches()) {
				t.Error("a branch moved")
			}
		})
	}
}

func TestRequireForge(t *testing.T) {
	t.Parallel()
	for remote, want := range map[string]string{
		t.TempDir():                        "the remote is on no forge",
		"https://github.invalid/acme/shop": "there is no token for github.invalid: set GH_TOKEN",
		"https://gitlab.invalid/acme/shop": "gitopsctr does not use GitLab's API",
		"git@gitlab.invalid:acme/shop.git": "gitopsctr does not use GitLab's API",
		"https://forge.invalid/acme/shop":  "there is no token for forge.invalid, or its API is not known",
	} {
		store, err := gitstate.Open(t.Context(), gitstate.Options{RemoteURL: remote, Dir: t.TempDir()}) // it makes no request
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = store.Close() })
		publisher := publish.Publisher{Environments: &environment.Repository{Store: store, Queue: push.NewQueue(store, 0)}}
		if _, err := publisher.RequireForge(); !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("%s: want %q, got %v", remote, want, err)
		}
		publisher.OpenForge = func(_, _ string) (publish.Forge, error) { return struct{ publish.Forge }{}, nil }
		if _, err := publisher.RequireForge(); err != nil {
			t.Errorf("%s with a forge: %v", remote, err)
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
