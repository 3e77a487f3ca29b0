package tables

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

const (
	repositoryWithARoot = `remove project dev prod; write network/main.tf terraform {\n  backend "local" { path = "/state/network" }\n}; push`
	printEnvironment    = "cat deployment/environments/production/environment.yaml; "
)

func TestInitBesideAnOldWorkflow(t *testing.T) {
	const old = ".github/workflows/terraform.yml"
	enginetest.Table{
		Steps: worktreeSteps,
		Given: "write " + old + " run: terraform apply; " + repositoryWithARoot,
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
