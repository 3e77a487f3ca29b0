package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// Each Unit has its own name and directory. All link to one release, as Terragrunt units include one file.
func TestTerragruntUnitsPairByTheirPaths(t *testing.T) {
	hosttest.Long(t)
	const release = "promote -e prod --converge --yes"
	steps := tenantSteps()
	steps["terragrunt"] = func(w *enginetest.World, args string) {
		unit, dir, _ := strings.Cut(args, " ")
		w.Write(dir+"/terragrunt.hcl", "inputs = {}\n")
		w.Write(dir+"/main.tf", "output \"release\" { value = 1 }\n")
		w.Write(dir+"/release", gittest.LinkTo+"../../../modules/common/release")
		w.Do(strings.ReplaceAll("unit UNIT; set UNIT spec.terraform.terragrunt {}; set UNIT spec.terraform.backend {}; set UNIT spec.source.path "+dir, "UNIT", unit))
	}
	// europe runs the module of dev's Units, and reports has another one.
	const stranger = `release warehouse v1; terragrunt prod/reports live/reports/app
		module test/eu/app common; module test/us/app common; module live/eu/app common; module live/reports/app warehouse; deploy dev; ` + release + "; "
	steps["module"] = func(w *enginetest.World, args string) {
		dir, module, _ := strings.Cut(args, " ")
		w.Write(dir+"/terragrunt.hcl", `terraform { source = "../../../modules/`+module+`" }`)
	}
	enginetest.Table{
		Steps: steps,
		Given: `set prod spec.policy {promote: proven}; release common v1
			terragrunt dev/one test/eu/app; terragrunt dev/two test/us/app; terragrunt prod/europe live/eu/app; terragrunt prod/asia live/ap/app
			deploy dev; ` + release,
		Rows: []enginetest.Row{{
			Name:     "the source has not run the release",
			Given:    "release common v2; push",
			Succeeds: release,
			Then:     "live prod/europe v1; deploy dev; " + release + "; live prod/europe v2; live prod/asia v2",
		}, {
			Name:    "it failed in the counterpart",
			Given:   "release common v2; fail one",
			Refuses: release + " --unit europe",
			Says:    "one",
			Allows:  "deploy dev; " + release + "; live prod/europe v2",
		}, {
			Name:    "it failed in a Unit with an equal ending",
			Given:   "release common v2; fail two",
			Refuses: release + " --unit asia",
			Says:    "two failed in dev with the release that asia would get",
			Allows:  release + " --unit europe; live prod/europe v2",
		}, {
			Name:    "two Units share a counterpart, and only the second has a failed voter",
			Given:   "terragrunt prod/pacific live/pa/app; deploy dev; " + release + "; release common v2; fail two",
			Refuses: release + " --unit europe --unit pacific",
			Says:    "two failed in dev with the release that pacific would get",
			Allows:  release + " --unit europe; live prod/europe v2; live prod/pacific v1",
		}, {
			Name:     "that Unit failed with another release",
			Given:    "release common v2; fail two; release common v3; deploy dev --unit one",
			Succeeds: release + " --unit asia",
			Then:     "live prod/asia v3",
		}, {
			Name:    "a closer Unit is not deployed yet",
			Given:   "terragrunt dev/three test/ap/app; push",
			Refuses: release + " --unit asia",
			Says:    "dev has not deployed three",
			Allows:  "deploy dev; " + release + " --unit asia",
		}, {
			Name:     "a Unit that only the target has",
			Given:    "terragrunt prod/audit live/eu/audit; release common v2; push",
			Succeeds: release,
			Then:     "live prod/audit v2; live prod/europe v1",
		}, {
			Name:     "a Unit with another module does not wait for an equal ending",
			Given:    stranger + "release common v2; fail one",
			Succeeds: release + " --unit reports",
			Then:     "live prod/reports v2; ! " + release + " --unit europe; live prod/europe v1",
		}, {
			Name:     "nor for one that is not deployed yet",
			Given:    stranger + "terragrunt dev/three test/reports/app; module test/reports/app common; release common v2; push",
			Succeeds: release + " --unit reports",
			Then:     "live prod/reports v2",
		}, {
			Name: "it waits if both include a file beside them",
			Given: stranger + `write common/app.hcl inputs = {}
				write test/eu/app/terragrunt.hcl include { path = "../../../common/app.hcl" }\nterraform { source = "../../../modules/common" }
				write live/reports/app/terragrunt.hcl include { path = "../../../common/app.hcl" }\nterraform { source = "../../../modules/warehouse" }
				release common v2; fail one`,
			Refuses: release + " --unit reports",
			Says:    "dev is not clean",
			Allows:  "deploy dev; " + release + " --unit reports",
		}, {
			Name:     "a rollback does not name a Unit with another module",
			Given:    stranger + "release common v2; deploy dev; " + release,
			Succeeds: "rollback -e dev --unit one --to previous --reason slow --converge --yes",
			Says:     "prod still runs the withdrawn release of asia, europe",
			Then:     "omits reports",
		}},
	}.Run(t)
}
