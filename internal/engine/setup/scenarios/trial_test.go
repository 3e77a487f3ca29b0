package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

const (
	repositoryWithARoot = `remove project dev prod; write network/main.tf terraform {\n  backend "local" { path = "/state/network" }\n}; push`
	printEnvironment    = "cat deployment/environments/production/environment.yaml; "
)

func TestInitBesideAnOwnWorkflow(t *testing.T) {
	const (
		own       = ".github/workflows/deploy.yml"
		generated = ".github/workflows/gitopsctr.yml"
	)
	withStep := func(step string) string { return "write " + own + " jobs: {deploy: {steps: [" + step + "]}}; push" }
	enginetest.Table{
		Worktree: true,
		Steps:    worktreeSteps,
		Given:    repositoryWithARoot,
		Rows: []enginetest.Row{{
			Name:      "it writes no second one",
			Given:     withStep("{uses: acme/gitopsctr@v1}"),
			LeavesOut: "init",
			Says:      own + ": runs gitopsctr…gitopsctr create workflow",
			Then:      "omits " + generated + "; " + printEnvironment,
			Allows:    "create workflow; cat " + generated + "; init; omits runs gitopsctr",
		}, {
			Name:     "another Action",
			Given:    withStep("{uses: actions/checkout@v7}"),
			Succeeds: "init",
			Then:     "cat " + generated,
		}, {
			Name:     "the workflow of another Project",
			Given:    withStep("{uses: acme/gitopsctr@v1, with: {working-directory: other}}"),
			Succeeds: "init",
			Then:     "cat " + generated,
		}},
	}.Run(t)
}

func TestInitBesideAnOldWorkflow(t *testing.T) {
	const old = ".github/workflows/terraform.yml"
	enginetest.Table{
		Worktree: true,
		Steps:    worktreeSteps,
		Given:    "write " + old + " run: terraform apply; " + repositoryWithARoot,
		Rows: []enginetest.Row{{
			Name:     "a trial keeps it",
			Succeeds: "init --no-workflow",
			Says:     old + ": seems to deploy…at the switch",
			Then:     "omits in the commit that adds them; " + printEnvironment + "stdout reviewedPlan: deletions",
		}, {
			Name:     "a new workflow replaces it",
			Succeeds: "init",
			Says:     old + ": seems to deploy…in the commit that adds them",
		}, {
			Name:     "the switch names it once",
			Given:    "init --no-workflow; push",
			Succeeds: "create workflow",
			Says:     old + ": seems to deploy…in the commit that adds this workflow",
			Then:     "create workflow --force; omits seems to deploy",
		}, {
			Name:     "the switch has removed it",
			Given:    "init --no-workflow; push; remove " + old + "; write .github/workflows/trial.yml uses: acme/gitopsctr@v1",
			Succeeds: "create workflow",
			Then:     "omits seems to deploy",
		}},
	}.Run(t)
}
