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
