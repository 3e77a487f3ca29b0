package markdown_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/export"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

func TestCommentShowsRefreshResults(t *testing.T) {
	t.Parallel()
	exact := &report.Forecast{Certainty: report.Exact}
	run := report.Run{Operation: "plan", Environment: "dev", Result: report.RunPlanned, Units: []report.UnitResult{
		{Unit: "app", Outcome: report.Planned, Forecast: exact, Changes: driver.Changes{Unrefreshed: true}},
		{Unit: "db", Outcome: report.Planned, Forecast: exact, Changes: driver.Changes{
			Create: 1, External: []driver.ResourceChange{{Address: "policy.p", Action: "update", Incidental: true}, {Address: `user.u["hunter22"]`, Action: "destroy"}}}},
	}}
	var stored bytes.Buffer
	if err := export.WriteJSON(&stored, report.MaskedRun(run, driver.NewMasker("hunter22").String)); err != nil {
		t.Fatal(err)
	}
	read, err := export.ReadPlan(&stored)
	if err != nil {
		t.Fatal(err)
	}
	got := markdown.Comment(read, markdown.Options{})
	for _, want := range []string{"up to 2 Units change", "perhaps change, not refreshed", "Changed outside Git:\n\n- `user.u[\"***\"]` was deleted"} {
		if !strings.Contains(got, want) {
			t.Errorf("the comment lacks %q:\n%s", want, got)
		}
	}
}
