package console

import (
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestTerminalColoursOnlyChanges(t *testing.T) {
	t.Parallel()
	const hunk = "@@ -1 +1,2 @@ args\n - kept\n+- new\n"
	coloured := regexp.MustCompile(`\| \x1b\[[\d;]+m *(.*)\x1b`)
	for kind, c := range map[string]struct {
		plan string
		want []string
	}{
		"Terraform":   {"  ~ a = <<-EOT\n        - kept\n      + - new\n    EOT\n", []string{"~ a = <<-EOT", "+ - new"}},
		"HelmRelease": {"# Pod a: update\n" + hunk + "# Pod b: update\n" + hunk, []string{"+- new", "+- new"}},
		"Command":     {"- kept\n", nil},
	} {
		var out strings.Builder
		terminal := NewTerminal(&out, true)
		terminal.ReportTo(&out, true)
		terminal.Event(report.UnitFinished{Result: report.UnitResult{Unit: "a", Kind: kind, Outcome: report.Planned,
			Changes: driver.Changes{Update: 1}, PlanText: c.plan}})
		var got []string
		for _, match := range coloured.FindAllStringSubmatch(out.String(), -1) {
			got = append(got, match[1])
		}
		if diff := cmp.Diff(c.want, got); diff != "" || !strings.Contains(out.String(), "- kept\n") {
			t.Errorf("%s: coloured lines of %q (-want +got):\n%s", kind, out.String(), diff)
		}
	}
}
