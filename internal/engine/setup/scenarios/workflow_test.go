package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestStagesOfAChainOfPromotions(t *testing.T) {
	const (
		workflow = ".github/workflows/gitopsctr.yml"
		update   = "create workflow --force --dry-run"
		chain    = "create environment prod-us --promote-from prod; "
		// oneStage is the file of an earlier release for that chain.
		oneStage = chain + "write " + workflow + ` env: {GITOPSCTR_STAGES: "dev prod,prod-us"}; `
	)
	enginetest.Table{
		Worktree: true,
		Given:    "unit dev/app; write .github/CODEOWNERS text; push",
		Rows: []enginetest.Row{{
			Name:     "a new workflow",
			Given:    chain,
			Succeeds: update,
			Prints:   `GITOPSCTR_STAGES: "dev prod prod-us"`,
		}, {
			Name:     "regions with one source",
			Given:    "create environment prod-us --promote-from dev",
			Succeeds: update,
			Prints:   `GITOPSCTR_STAGES: "dev prod,prod-us"`,
		}, {
			Name:     "a new target",
			Given:    "create workflow; " + chain,
			Succeeds: update,
			Prints:   `GITOPSCTR_STAGES: "dev prod prod-us"`,
		}, {
			Name:     "existing stages stay",
			Given:    oneStage + "create environment prod-ap --promote-from prod-us",
			Succeeds: update,
			Prints:   `GITOPSCTR_STAGES: "dev prod,prod-us prod-ap"`,
		}, {
			Name:     "a new source does not join its target",
			Given:    "create environment prod-ap --promote-from dev; " + oneStage + "create environment prod-us --promote-from prod-ap --force",
			Succeeds: update,
			Prints:   `GITOPSCTR_STAGES: "dev prod-ap prod,prod-us"`,
		}, {
			Name:    "a file of a newer release",
			Given:   "write " + workflow + " # Layout 1000.",
			Refuses: "create workflow --force",
			Says:    "it has layout 1000…upgrade gitopsctr",
			Then:    "omits start again",
			Allows:  "write " + workflow + " # Layout 1.; create workflow --force",
		}},
	}.Run(t)
}

func TestWorkflowOfARenamedBranch(t *testing.T) {
	const (
		update  = "create workflow --force"
		warning = "which does not exist"
	)
	workflow := func(triggers, source string) string {
		return "write .github/workflows/gitopsctr.yml on: {pull_request: {branches: [" + triggers + "]}, push: {branches: [" + triggers + `]}}\n` +
			"jobs: {route: {steps: [{uses: gitopsctr/gitopsctr@v1, with: {operation: route, source-branch: " + source + "}}]}}"
	}
	enginetest.Table{
		Worktree: true,
		Given:    "unit dev/app; write .github/CODEOWNERS text; push; branch develop main",
		Rows: []enginetest.Row{{
			Name:     "the file has the old name",
			Given:    workflow("master", "master"),
			Succeeds: update,
			Says:     "the branch master, " + warning + "…on.pull_request.branches, on.push.branches and the source-branch of the job route",
			Then:     update + "; stderr " + warning,
			Allows:   workflow("main", "main") + "; " + update + "; omits " + warning,
		}, {
			Name:     "only the triggers have the new name",
			Given:    workflow("master, main", "master"),
			Succeeds: update,
			Says:     "new name in the source-branch of the job route",
		}, {
			Name:     "further triggers",
			Given:    workflow("main, develop, next", "main"),
			Succeeds: update,
			Then:     "omits " + warning,
		}, {
			Name:     "a source branch beside the default branch",
			Given:    workflow("develop", "refs/heads/develop"),
			Succeeds: update,
			Then:     "omits " + warning + "; branch develop; " + update + "; stderr the branch develop, " + warning,
		}, {
			Name:     "a pattern",
			Given:    workflow(`"ma*"`, "main"),
			Succeeds: update,
			Then:     "omits " + warning,
		}},
	}.Run(t)
}
