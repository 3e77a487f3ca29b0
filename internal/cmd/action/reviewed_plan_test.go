package action

import (
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestFailOnDestroyIgnoresSupersededFiles(t *testing.T) {
	run := report.Run{Units: []report.UnitResult{
		{Unit: "db", Outcome: report.Planned, Changes: driver.Changes{Replace: 1}},
		{Unit: "site", Outcome: report.Planned, Changes: driver.Changes{Destroy: 2, Superseded: 2}},
	}}
	if want, got := "the plan destroys or replaces resources of db", planForbidden(run, FailOn{Destroy: true}); want != got {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestInvalidReviewInputs(t *testing.T) {
	for name, value := range map[string]string{"reviewed-plan": "required", "approve": "true", "reviewed": "missing.json"} {
		given := map[string]string{"environment": "dev", name: value}
		_, err := Parse(func(input string) string { return given[input] }, Event{Name: "workflow_dispatch"}, t.TempDir())
		if refused, ok := errors.AsType[*InputError](err); !ok || refused.Input != name {
			t.Errorf("%s: %s: want an error about this input, got %v", name, value, err)
		}
	}
}
