package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestReasonNamesOnlyASoleChangedFile(t *testing.T) {
	const plan = "plan -e dev --markdown ${dir}/plan.md"
	var rows []enginetest.Row
	for _, c := range []struct{ name, edit, because string }{
		{"no other input", "write modules/unused/main.tf # two", "`app`: `modules/app/a.tfvars` changed"},
		{"a second file", "release app v2", "| its files changed |"},
		{"a removed file", "remove modules/app/b.tfvars", "`app`: its files changed"},
		{"a shared module", "write modules/shared/main.tf # two", "`app`: its files changed… local module ../shared changed"},
		{"a second file and a field", "release app v2; var dev/app size 2", "| `terraform.variables…` changed… its files changed |"},
	} {
		rows = append(rows, enginetest.Row{Name: c.name, Given: "write modules/app/a.tfvars size = 3; " + c.edit + "; push",
			Skips: plan, Prints: "PLANNED", Then: "cat plan.md; stdout " + c.because, Allows: "deploy dev; ran dev/app"})
	}
	enginetest.Table{Rows: rows,
		Given: `unit dev/app; write modules/app/b.tfvars size = 1; write modules/shared/main.tf # one
			write modules/app/shared.tf module "shared" { source = "../shared" }; deploy dev`}.Run(t)
}

func TestReasonNamesNoFileOfAnotherEnvironment(t *testing.T) {
	var rows []enginetest.Row
	for _, c := range []struct{ name, edit, because string }{
		{"a module", "release shared v2", `"modules/shared/release changed"`},
		{"a file", "release app v2", `"modules/app/release changed"`},
		{"a setting", "var dev/app size 2", `"terraform.variables.size changed"`},
		{"its own var file", "zone dev/app b", `"modules/app/dev.tfvars changed"`},
	} {
		rows = append(rows, enginetest.Row{Name: c.name, Given: "zone prod/app b; " + c.edit + "; push",
			Succeeds: "plan -e dev -o json", Then: "stdout " + c.because + "; omits prod.tfvars"})
	}
	enginetest.Table{Rows: rows, Given: `unit dev/app; unit prod/app; share app; zone dev/app a; zone prod/app a
		set dev/app spec.terraform.varFiles [dev.tfvars]; set prod/app spec.terraform.varFiles [prod.tfvars]; deploy dev`}.Run(t)
}

func TestReasonBlamesOnlyEditedSettings(t *testing.T) {
	const plan = "; deploy dev; action operation=promote from-environment=dev to-environment=prod plan=true"
	action := func(w *enginetest.World, inputs string) {
		if w.Job(strings.Fields(inputs)...) != 0 {
			w.T.Fatalf("the job failed:\n%s", w.Stdout)
		}
		w.Stdout = w.Summary()
	}
	var rows []enginetest.Row
	for _, c := range []struct{ name, steps, because string }{
		{"rendered files", "release site v2; push; apply -e dev --authored --dry-run", "site (source inputs changed)"},
		{"a promoted module", "release shared v2" + plan, "`modules/shared/release` changed"},
		{"a setting beside that value", "var dev/app image i2; var prod/app size 2" + plan, "`terraform.variables.size` changed"},
		{"a promoted value", "var dev/app image i2" + plan, "`terraform.variables.image` changed"},
	} {
		rows = append(rows, enginetest.Row{Name: c.name, Succeeds: "validate", Then: c.steps + "; prints " + c.because + "; omits its settings changed"})
	}
	enginetest.Table{Steps: map[string]enginetest.Step{"action": action}, Rows: rows,
		Given: `unit dev/db; unit prod/db; share db; manifests dev/site; unit dev/app; unit prod/app
			var dev/app image i1; var prod/app image {fromPromotion: {}}; set dev spec.promotionPolicy.minimumEvidence materialized
			deploy dev; promote -e prod --converge --yes`}.Run(t)
}
