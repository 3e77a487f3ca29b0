package tables

import (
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
		{"a shared module", "write modules/shared/main.tf # two", "`app`: its files changed"},
		{"a second file and a field", "release app v2; var dev/app size 2", "| `terraform.variables…` changed… its files changed |"},
	} {
		rows = append(rows, enginetest.Row{Name: c.name, Given: "write modules/app/a.tfvars size = 3; " + c.edit + "; push",
			Skips: plan, Prints: "PLANNED", Then: "print-file plan.md; stdout " + c.because, Allows: "deploy dev; ran dev/app"})
	}
	enginetest.Table{Steps: map[string]enginetest.Step{"print-file": printFile}, Rows: rows,
		Given: `unit dev/app; write modules/app/b.tfvars size = 1; write modules/shared/main.tf # one
			write modules/app/shared.tf module "shared" { source = "../shared" }; deploy dev`}.Run(t)
}
