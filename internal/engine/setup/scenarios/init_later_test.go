package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestInitAddsToAProject(t *testing.T) {
	const (
		root      = ` terraform {\n  backend "local" {}\n}\nvariable "input" { default = 1 }\noutput "release" { value = 1 }; `
		add       = "init --no-workflow --environments staging --backend-config path=/state/{environment}"
		reference = "var dev/app input {fromReceipt: {unit: db, pointer: /outputs/release}}; "
		lacks     = "does not copy references"
	)
	enginetest.Table{
		Worktree: true,
		Steps:    worktreeSteps,
		Given:    "unit dev/db; unit dev/app; write app/main.tf" + root + "set dev/app spec.source.path app; set project spec.unmanaged [modules]; push",
		Rows: []enginetest.Row{{
			Name:     "a new source of a promotion target",
			Succeeds: add + " --promote-from prod=staging",
			Says:     "prod/environment.yaml: …set spec.promotion.allowedSources to [staging] in place of [dev]",
			Then:     "omits --force; omits policy.promote",
			Allows:   "set prod spec.promotion.allowedSources [staging]; " + add + " --promote-from prod=staging; omits allowedSources",
		}, {
			Name:     "a second source",
			Succeeds: add + " --promote-from prod=dev --promote-from prod=staging",
			Says:     "set spec.promotion.allowedSources to [dev, staging]",
		}, {
			Name:     "the first source",
			Succeeds: add + " --promote-from dev=staging",
			Says:     "dev/environment.yaml: …set spec.promotion.allowedSources to [staging], and spec.policy.promote to proven",
		}, {
			Name:     "the other Units have no references",
			Succeeds: add,
			Then:     "prints staging/units/app.yaml; omits " + lacks,
		}, {
			Name:     "a reference, a secret and a dependency",
			Given:    reference + "set dev/app spec.secretEnv {KEY: APP_KEY}; set dev/app spec.dependsOn [db]; push",
			Succeeds: add,
			Says:     "staging/units/app.yaml: init " + lacks + "…dev/units/app.yaml…spec.terraform.variables.input…spec.secretEnv.KEY…db in spec.dependsOn",
			Then:     add + "; omits " + lacks,
		}, {
			Name:     "the other Unit has another name",
			Given:    reference + "rename dev/app shop; push",
			Succeeds: add,
			Says:     lacks + "…dev/units/shop.yaml",
		}, {
			Name:     "a new root",
			Given:    reference + "write dns/main.tf" + root + "push",
			Succeeds: add + " --exclude app",
			Then:     "prints staging/units/dns.yaml; omits " + lacks,
		}},
	}.Run(t)
}
