package scenarios

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

var cloneSteps = map[string]enginetest.Step{
	// clone-file PATH TEXT writes a file of the clone's Git directory, such as a ref.
	"clone-file": func(w *enginetest.World, args string) {
		file, text, _ := strings.Cut(args, " ")
		gittest.Write(w.T, filepath.Join(w.Dir, ".git", file), text+"\n")
	},
	// pages-branch FILE pushes the branch pages with this one file.
	"pages-branch": func(w *enginetest.World, file string) {
		revision, err := w.Remote.Store(gittest.Content{Files: map[string]string{file: "name: web\n"}, Message: "Pages\n", Time: w.At("HEAD").Time})
		w.Check(err)
		w.Remote.SetBranch("pages", revision)
	},
}

func TestStateBranchWithAnotherUse(t *testing.T) {
	enginetest.Table{
		Worktree: true,
		Steps:    cloneSteps,
		Given:    "unit dev/db; push",
		Rows: []enginetest.Row{{
			Name:    "the branch of another environment",
			Refuses: "apply -e dev --authored --desired-ref gitopsctr/desired/prod",
			Says:    `the desired ref of dev is "gitopsctr/desired/prod", the desired ref of prod`,
			Allows:  "apply -e dev --authored --desired-ref gitopsctr/desired/preview",
		}, {
			Name:    "a branch below that of another environment",
			Refuses: "apply -e dev --authored --desired-ref gitopsctr/desired/prod/x",
			Says:    "a branch and a directory of branches cannot have the same name",
			Allows:  "apply -e dev --authored --desired-ref gitopsctr/desired/prod-x",
		}, {
			Name:    "a branch that a later environment needs for the other role",
			Refuses: "converge -e dev --yes --observed-ref gitopsctr/desired/later",
			Says:    `the observed ref of dev is "gitopsctr/desired/later", the desired ref of later`,
			Allows:  "converge -e dev --yes --observed-ref gitopsctr/observed/later",
		}, {
			Name:    "another spelling of a branch",
			Given:   "clone-file refs/heads/topic ${HEAD}",
			Refuses: "apply -e dev --authored --desired-ref heads/topic",
			Says:    `which is another spelling of the branch "topic"`,
			Allows:  "apply -e dev --authored --desired-ref heads/state",
		}, {
			Name:    "the checked-out branch",
			Given:   "clone-file refs/heads/topic ${HEAD}; clone-file HEAD ref: refs/heads/topic",
			Refuses: "apply -e dev --authored --desired-ref topic",
			Says:    `"topic", the branch that the worktree is on`,
			Allows:  "apply -e dev --authored --desired-ref state",
		}, {
			Name:    "the default branch that the clone knows",
			Given:   "clone-file refs/remotes/origin/HEAD ref: refs/remotes/origin/trunk",
			Refuses: "apply -e dev --authored --desired-ref trunk",
			Says:    `"trunk", the default branch of the remote`,
			Allows:  "apply -e dev --authored --desired-ref state",
		}, {
			Name:    "the default branch of the remote, at the field that names it",
			Given:   "set dev spec.refs.desired main; push",
			Refuses: "apply -e dev --authored",
			Says:    `/spec/refs/desired: the desired ref of dev is "main", the default branch of the remote`,
			Allows:  "set dev spec.refs.desired state; push; apply -e dev --authored",
		}, {
			Name:    "a source branch of the clone",
			Given:   "clone-file refs/heads/topic ${HEAD}",
			Refuses: "apply -e dev --authored --desired-ref topic",
			Says:    `"topic", which holds the Project document gitopsctr.yaml`,
			Allows:  "apply -e dev --authored --desired-ref state",
		}, {
			Name:    "a source branch of the remote",
			Given:   "branch topic HEAD",
			Refuses: "apply -e dev --authored --desired-ref topic",
			Says:    `"topic", which holds the Project document gitopsctr.yaml`,
			Allows:  "branch topic; apply -e dev --authored --desired-ref topic",
		}, {
			Name:    "a branch with other files",
			Given:   "pages-branch index.html",
			Refuses: "apply -e dev --authored --desired-ref pages",
			Says:    "which holds index.html and no document of a desired branch",
			Allows:  "pages-branch README.md; apply -e dev --authored --desired-ref pages",
		}, {
			Name:    "a branch with other documents in the directory of Units",
			Given:   "pages-branch units/metric.yaml",
			Refuses: "converge -e dev --yes --observed-ref pages",
			Says:    "which holds units/metric.yaml and no document of an observed branch",
			Allows:  "pages-branch README.md; converge -e dev --yes --observed-ref pages",
		}, {
			Name:    "a copy of the observed branch as the desired one",
			Given:   "deploy dev; branch copy observed/dev",
			Refuses: "apply -e dev --authored --desired-ref copy",
			Says:    "and no document of a desired branch",
			Allows:  "branch copy desired/dev; apply -e dev --authored --desired-ref copy",
		}, {
			Name:    "a candidate ref of another environment",
			Given:   "set dev spec.changeGate pullRequest; push",
			Refuses: "apply -e dev --authored --candidate-ref gitopsctr/desired/prod",
			Says:    `the candidate ref of dev is "gitopsctr/desired/prod", the desired ref of prod`,
			Allows:  "apply -e dev --authored --candidate-ref review",
		}, {
			Name:    "the desired ref as candidate ref, in a checkout without the gate",
			Given:   "set dev spec.changeGate pullRequest; push; checkout main main~",
			Refuses: "apply -e dev --authored --candidate-ref gitopsctr/desired/dev",
			Says:    `the candidate ref of dev is "gitopsctr/desired/dev", the desired ref of dev`,
			Allows:  "apply -e dev --authored --candidate-ref review",
		}},
	}.Run(t)
}

func TestDeletedDesiredBranch(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "that a Receipt names",
			Given:   "mark lost desired/dev; branch desired/dev",
			Refuses: "converge -e dev --yes",
			Says:    "it was deleted, and this is not a new environment…git push origin ${lost}:refs/heads/gitopsctr/desired/dev",
			Then:    "! get units -e dev; stderr this is not a new environment",
			Allows:  "branch desired/dev lost; unchanged converge -e dev --yes",
		}, {
			Name:    "that a teardown record names",
			Given:   "delete unit db -e dev --yes; converge -e dev --authored=false --yes; branch desired/dev",
			Refuses: "converge -e dev --yes",
			Says:    "this is not a new environment",
			Allows:  "branch observed/dev; deploy dev; live dev/db v1",
		}},
	}.Run(t)
}
