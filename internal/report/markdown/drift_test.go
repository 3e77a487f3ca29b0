package markdown

import (
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Without the generated workflow, the issue has the command. It also remembers a Unit that this check did not select.
func TestDriftIssue(t *testing.T) {
	t.Parallel()
	run := report.Run{Operation: "verify", Environment: "dev", Result: report.RunDrifted, Units: []report.UnitResult{
		{Unit: "app", Kind: "Terraform", Outcome: report.Drifted, Action: report.Verify, Changes: driver.Changes{Update: 1}, PlanText: "  ~ x\n"},
		{Unit: "net", Outcome: report.Verified},
	}}
	now := time.Date(2026, 5, 9, 12, 0, 0, 0, time.UTC)
	got := DriftIssue(run, Options{Workflow: Workflow{Name: "Operate", URL: "https://forge.test/o"}},
		DriftFacts{Since: map[string]time.Time{"app": now.Add(-75 * time.Hour), "db": now}, Now: now})
	for _, want := range []string{"1 of 3 Units differs from Git, and 1 Unit was not checked", "!   x\n",
		"| `app` | update 1 resource | 2026-05-06 09:00 UTC (3 days) |", "- `db` (drifted at its last check): not selected",
		"[Operate](https://forge.test/o)", "`gitopsctr reconcile --environment dev --unit app --reapply`",
		"To repair it, start a manual run that reapplies `app`, or run"} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in:\n%s", want, got)
		}
	}
}

// The check leaves out a Command without a verify command, so nothing is known about what it has deployed.
func TestDriftPageCallsNoUncheckedUnitUnchanged(t *testing.T) {
	t.Parallel()
	deployment := report.Run{Operation: report.OpConverge, Environment: "dev", Result: report.RunClean, Units: []report.UnitResult{
		{Unit: "migrate", Kind: "Command", Outcome: report.Unchanged, State: report.Clean},
		{Unit: "net", Kind: "Terraform", Outcome: report.Unchanged, State: report.Clean},
	}}
	check := report.Run{Operation: report.OpVerify, Environment: "dev", Result: report.RunClean, Units: []report.UnitResult{
		{Unit: "net", Kind: "Terraform", Outcome: report.Verified, State: report.Clean},
	}}
	l := newLayout(check, Options{}, SummaryLimit)
	got := l.render(l.after(deployment, false))
	for _, want := range []string{"No drift in `dev`", "1 Unit is outside the drift check</summary>\n\n- `migrate`\n",
		"1 Unit matches Git</summary>\n\n- `net`\n"} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in:\n%s", want, got)
		}
	}
	if strings.Contains(got, "unchanged") {
		t.Errorf("want no unchanged Unit in:\n%s", got)
	}
}
