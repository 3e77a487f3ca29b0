package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestMarkdownOfAFailedPlanHasItsErrors(t *testing.T) {
	const plan = "plan -e dev --markdown ${dir}/plan.md"
	var rows []enginetest.Row
	for _, c := range []struct{ name, edit, error string }{
		{"a removed directory", "remove modules/app/main.tf modules/app/release", "does not exist in the source revision"},
		{"an invalid Unit", "set dev/app spec.colour red", "colour"},
		{"an invalid Environment", "set dev spec.colour red", "colour"},
	} {
		rows = append(rows, enginetest.Row{Name: c.name, Given: c.edit + "; push", Refuses: plan, Says: c.error,
			Then: "cat plan.md; stdout Plan for `dev`…" + c.error, Allows: "checkout before good; " + plan})
	}
	enginetest.Table{Given: "unit dev/app; deploy dev; mark good HEAD", Rows: rows}.Run(t)
}
