package action

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
)

// A repository variable may spell a boolean in any of the ways that GitHub's toolkit accepts.
func TestBooleanInputsIgnoreCase(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]bool{"true": true, "True": true, "TRUE": true, "false": false, "False": false, "FALSE": false} {
		j := newJob(t, map[string]string{"GITHUB_EVENT_NAME": "push", "GITHUB_SHA": "abc", "INPUT_OPERATION": "converge",
			"INPUT_ENVIRONMENT": "TRUE", "INPUT_REPAIR-DRIFT": value, "INPUT_AUTHORED": value, "INPUT_DRY": "False"})
		if code := j.run(answer{run: everythingRun()}, answer{run: everythingRun()}); code != 0 || strings.Contains(j.log.String(), "::warning") {
			t.Errorf("%q: exit code %d:\n%s", value, code, &j.log)
			continue
		}
		call, _ := j.requests[0].Call.(*convergeCall)
		if call.Request.RepairDrift != want || call.Request.Environment != "TRUE" {
			t.Errorf("%q: want a repair %t in TRUE, got %t in %s", value, want, call.Request.RepairDrift, call.Request.Environment)
		}
	}
}

func TestUnknownInputThatIsFalseIgnoresCase(t *testing.T) {
	t.Parallel()
	inputs := map[string]string{"lift-hold": "false"}
	for _, variable := range []string{"INPUT_DRY_RUN=False", "INPUT_LIFT_HOLD=FALSE"} {
		if err := misspelt([]string{variable}, []params.Operation{params.Rollback}, func(name string) string { return inputs[name] }); err != nil {
			t.Errorf("%s: %v", variable, err)
		}
	}
}
