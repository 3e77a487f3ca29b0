package runner

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestDiagnosticIsInAFileOfTheRepository(t *testing.T) {
	t.Parallel()
	files := map[string]string{"app/main.tf": "app/main.tf", "net/a b.tf": "net/a b.tf", "app/link.tf": "shared/versions.tf"}
	resolve := func(name string) (string, bool) { return files[name], files[name] != "" }
	const warning = "Warning: Deprecated\n  on main.tf line 2:\n"
	for message, want := range map[string]report.Position{
		"Error: Invalid\n\n  on main.tf line 7, in locals:":   {File: "app/main.tf", Line: 7},
		"│ Error: Invalid\n│ \n│   on ../net/a b.tf line 12:": {File: "net/a b.tf", Line: 12},
		"Error: Invalid\n  on link.tf line 1:":                {File: "shared/versions.tf", Line: 1},
		"Deprecated:\nwith a.b,\n  on main.tf line 2:":        {File: "app/main.tf", Line: 2},
		warning + "Error: Invalid\n  on main.tf line 7:":      {File: "app/main.tf", Line: 7},

		warning + "Error: no credentials\n" + warning:              {},
		"Error: Invalid\n  on .terraform/modules/net/a.tf line 1:": {},
		"Error: Invalid\n  on generated.tf line 1:":                {},
		"Error: Invalid\n  on ../../main.tf line 1:":               {},
		"Error: Invalid\n  on /main.tf line 1:":                    {},
	} {
		if got := diagnosticPosition(message, "app", resolve); got != want {
			t.Errorf("%q: want %v, got %v", message, want, got)
		}
	}
}

func TestHelmErrorIsInATemplateOfTheRepository(t *testing.T) {
	t.Parallel()
	const page, helpers, subchart = "chart/templates/a.yaml", "chart/templates/_helpers.tpl", "chart/charts/db/templates/b.yaml"
	resolve := func(name string) (string, bool) { return name, name == page || name == helpers || name == subchart }
	const call = "shop/templates/a.yaml:4:16\n  executing \"shop/templates/a.yaml\" at <include>:\n    error calling include:\n"
	for message, want := range map[string]report.Position{
		"parse error at (shop/templates/a.yaml:3): unexpected EOF":     {File: page, Line: 3},
		"execution error at (shop/charts/db/templates/b.yaml:2:5): no": {File: subchart, Line: 2},
		"YAML parse error on shop/templates/a.yaml: yaml: line 9: bad": {File: page},
		call + "shop/templates/_helpers.tpl:7:1":                       {File: helpers, Line: 7},
		call + "shop/charts/common/templates/_helpers.tpl:7:1":         {File: page, Line: 4},
		"parse error at (shop/charts/redis/templates/a.yaml:3): bad":   {},
	} {
		if got := diagnosticPosition(message, "chart", resolve); got != want {
			t.Errorf("%q: want %v, got %v", message, want, got)
		}
	}
}
