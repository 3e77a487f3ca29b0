package export

import (
	"bytes"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Another job posts the plan of a fork from its file, and must promise no deployment either.
func TestSavedPlanStaysATrial(t *testing.T) {
	t.Parallel()
	for _, want := range []bool{true, false} {
		var file bytes.Buffer
		if err := WriteJSON(&file, report.Run{Operation: report.OpPlan, Result: report.RunPlanned, Trial: want}); err != nil {
			t.Fatal(err)
		}
		if got, err := ReadPlan(&file); err != nil || got.Trial != want {
			t.Errorf("want trial %t, got %t, %v", want, got.Trial, err)
		}
	}
}

// The comment on a fork's pull request is made from the saved plan. Behind a gate, it must not say that the merge deploys.
func TestSavedPlanKeepsItsGate(t *testing.T) {
	t.Parallel()
	for _, want := range []bool{true, false} {
		var file bytes.Buffer
		if err := WriteJSON(&file, report.Run{Operation: report.OpPlan, Result: report.RunPlanned, Gated: want}); err != nil {
			t.Fatal(err)
		}
		if got, err := ReadPlan(&file); err != nil || got.Gated != want {
			t.Errorf("want gated %t, got %t, %v", want, got.Gated, err)
		}
	}
}

// A fork's job writes the file, so its words for a result or a severity are untrusted.
func TestSavedPlanHasOnlyKnownValues(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		result   report.Result
		severity report.Severity
		refused  bool
	}{
		"known values":        {report.RunPlanned, report.Warning, false},
		"an unknown result":   {"approved", report.Warning, true},
		"an unknown severity": {report.RunPlanned, "stop-commands", true},
	} {
		var file bytes.Buffer
		run := report.Run{Operation: report.OpPlan, Result: c.result, Problems: []report.Problem{{Severity: c.severity, Message: "text"}}}
		if err := WriteJSON(&file, run); err != nil {
			t.Fatal(err)
		}
		if _, err := ReadPlan(&file); (err != nil) != c.refused {
			t.Errorf("%s: want refused %t, got %v", name, c.refused, err)
		}
	}
}
