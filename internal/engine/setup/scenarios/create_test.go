package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestCreateDocument(t *testing.T) {
	enginetest.Table{
		Worktree: true,
		Steps:    worktreeSteps,
		Rows: []enginetest.Row{{
			Name:    "a name that leads out of the repository",
			Refuses: "create environment ../../../qa",
			Says:    `"../qa/environment" is not a path inside the repository`,
			Then:    "wrote-nothing",
			Allows:  "create environment qa; cat deployment/environments/qa/environment.yaml; stdout name: qa",
		}, {
			Name:    "a Project in two files",
			Given:   "copy project .gitopsctr.yml; push",
			Refuses: "create project store --force",
			Says:    "one document in several files: .gitopsctr.yml, gitopsctr.yaml remove all but one",
			Then:    "wrote-nothing",
			Allows:  "remove project; create project store --force; cat .gitopsctr.yml; stdout name: store",
		}},
	}.Run(t)
}

func TestCreateWorkflow(t *testing.T) {
	const (
		create   = "create workflow --action acme/gitopsctr@v1"
		onGitHub = "write .github/CODEOWNERS * @acme/platform; "
		workflow = ".github/workflows/gitopsctr.yml"
	)
	enginetest.Table{
		Worktree: true,
		Steps:    worktreeSteps,
		Rows: []enginetest.Row{{
			Name:    "for an unknown forge",
			Refuses: create,
			Exit:    cli.ExitUsage,
			Says:    "the forge is unknown; create the directory .github, .gitea or .forgejo",
			Then:    "wrote-nothing",
			Allows:  onGitHub + create + "; cat " + workflow + "; stdout uses: acme/gitopsctr@v1",
		}, {
			Name:    "for a Project without environments",
			Given:   onGitHub + "remove dev prod; write deployment/environments/README.md None yet.; push",
			Refuses: create,
			Exit:    cli.ExitUsage,
			Says:    "the Project has no environment; create one with gitopsctr create environment",
			Then:    "wrote-nothing",
			Allows:  "create environment qa; " + create + "; cat " + workflow + "; stdout qa",
		}, {
			Name: "over a workflow that differs",
			// The step copy makes Git track the generated file.
			Given:   onGitHub + create + "; copy " + workflow + " " + workflow + "; push; " + create,
			Refuses: "create workflow --action acme/gitopsctr@v2",
			Says:    workflow + " differs from the workflow for the current documents…update it with --force",
			Then:    "wrote-nothing",
			Allows:  "create workflow --action acme/gitopsctr@v2 --force; cat " + workflow + "; stdout uses: acme/gitopsctr@v2",
		}},
	}.Run(t)
}
