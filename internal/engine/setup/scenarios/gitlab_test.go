package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestAdviceOnGitLab(t *testing.T) {
	const advice = "GitLab…docs/guides/other-ci.md"
	enginetest.Table{
		Worktree: true,
		Steps:    worktreeSteps,
		Given:    "write .gitlab-ci.yml script: terraform apply; " + repositoryWithARoot,
		Rows: []enginetest.Row{{
			Name:     "init",
			Succeeds: "init",
			Says:     advice,
			Then:     "omits .github; " + printEnvironment + "omits reviewedPlan",
		}, {
			Name:    "create workflow",
			Given:   "init --no-workflow; push",
			Refuses: "create workflow",
			Exit:    cli.ExitUsage,
			Says:    advice,
			Then:    "omits .github",
			Allows:  "write .github/CODEOWNERS text; create workflow",
		}},
	}.Run(t)
}
