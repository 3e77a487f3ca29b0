package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestInit(t *testing.T) {
	const (
		root    = `write network/main.tf terraform {\n  backend "local" { path = "/state/network" }\n}; push`
		adopted = "; cat deployment/environments/production/units/network.yaml; stdout kind: Terraform"
		staged  = "init --environments dev,prod --backend-config path=/state/{environment} --promote-from "
		linked  = staged + "prod=dev; cat deployment/environments/prod/environment.yaml; stdout allowedSources:…dev"
	)
	enginetest.Table{
		Worktree: true,
		Steps:    worktreeSteps,
		Given:    "remove project dev prod; write README.md Shop; push",
		Rows: []enginetest.Row{{
			Name:    "a repository with nothing to adopt",
			Refuses: "init",
			Exit:    cli.ExitUsage,
			Says:    "no Terraform root module found…use gitopsctr create for single documents",
			Then:    "wrote-nothing",
			Allows:  root + "; init" + adopted,
		}, {
			Name:    "a repository whose only root module cannot be read",
			Given:   "write network/main.tf terraform {; push",
			Refuses: "init",
			Exit:    cli.ExitUsage,
			Says:    "LOOK AT…network…no root module can be adopted yet",
			Then:    "wrote-nothing",
			Allows:  root + "; init" + adopted,
		}, {
			Name:    "an answer for a root module that does not exist",
			Given:   root,
			Refuses: "init --workspace storage:default",
			Exit:    cli.ExitUsage,
			Says:    "--workspace…storage",
			Then:    "wrote-nothing",
			Allows:  "init --workspace network:default" + adopted,
		}, {
			Name:    "a promotion without a source",
			Given:   root,
			Refuses: staged + "prod",
			Exit:    cli.ExitUsage,
			Says:    `--promote-from "prod" must have the form TARGET=SOURCE with two environment names`,
			Then:    "wrote-nothing",
			Allows:  linked,
		}, {
			Name:    "a promotion from an unknown environment",
			Given:   root,
			Refuses: staged + "prod=qa",
			Exit:    cli.ExitUsage,
			Says:    `--promote-from "prod=qa"…with two of the environments dev…prod…add --environments qa,prod`,
			Then:    "wrote-nothing",
			Allows:  linked,
		}, {
			Name:    "a promotion to an unknown environment",
			Given:   root,
			Refuses: staged + "live=dev",
			Exit:    cli.ExitUsage,
			Says:    `--promote-from "live=dev"…add --environments dev,live`,
			Then:    "wrote-nothing",
			Allows:  linked,
		}},
	}.Run(t)
}
