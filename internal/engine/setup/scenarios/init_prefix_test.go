package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The roots lack a backend setting, so init skips them, and creates no environment for them.
func TestPromotionBetweenPrefixedEnvironments(t *testing.T) {
	root := func(dir string) string { return "write " + dir + `/main.tf terraform {\n  backend "s3" {}\n}; ` }
	enginetest.Table{
		Worktree: true,
		Given:    emptyRepo + root("envs/eun1-dev/app") + root("envs/eun1-prod/app") + "push",
		Rows: []enginetest.Row{{
			Name:    "the error has the names with their prefix",
			Refuses: "init --no-workflow --promote-from prod=dev",
			Exit:    cli.ExitUsage,
			Says:    "two of the environments eun1-dev, eun1-prod…pass --promote-from eun1-prod=eun1-dev instead",
			Allows:  "init --no-workflow --promote-from eun1-prod=eun1-dev; cat deployment/environments/eun1-prod/environment.yaml; stdout eun1-dev",
		}},
	}.Run(t)
}
