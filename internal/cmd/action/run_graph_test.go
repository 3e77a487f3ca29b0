package action

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// The graph shows only the affected Units and their neighbours.
func TestGraphOfARun(t *testing.T) {
	t.Parallel()
	unit := func(name string, outcome report.Outcome, producers ...string) report.UnitResult {
		return report.UnitResult{Unit: name, Outcome: outcome, Producers: producers}
	}
	run := report.Run{Units: []report.UnitResult{
		unit("app", report.Failed, "db"), unit("db", report.Unchanged, "net"), unit("dns", report.Unchanged, "net"), unit("net", report.Unchanged), unit("site", report.Applied, "app"),
	}}
	got, size := dependencyGraph(run)
	want := strings.Join([]string{
		"flowchart LR", `  n0["app"]`, `  n1["db"]`, `  n2["site"]`, "  n1 --> n0", "  n0 --> n2", "  style n0 " + red, "  style n2 " + green, "",
	}, "\n")
	if diff := cmp.Diff(want, got); diff != "" || size != 3 {
		t.Errorf("size %d, want 3; graph (-want +got):\n%s", size, diff)
	}
	if got, _ := dependencyGraph(report.Run{Units: []report.UnitResult{unit("a", report.Unchanged, "b"), unit("b", report.Unchanged)}}); got != "" {
		t.Errorf("a run that did nothing has the graph %s", got)
	}
}
