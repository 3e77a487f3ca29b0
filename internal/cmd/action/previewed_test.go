package action

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/cmd/workflow"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Linux starts no process that has a variable of more than 128 KiB, and the runner passes each input as one.
func TestRouteRefusesAPreviewThatNoJobCouldReceive(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		environment string
		// effects is the number for each environment.
		effects int
		advice  string
	}{
		"a large stage":       {"stage of eu", 5_000, ""},
		"a larger stage":      {"stage of eu", 5_100, "one environment at a time"},
		"one of its members":  {"eu", 5_100, ""},
		"a large environment": {"eu", 10_100, "one service at a time"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			event := filepath.Join(t.TempDir(), "event.json")
			payload := `{"inputs": {"operation": "lift-hold", "environment": "` + test.environment + `"}}`
			if err := os.WriteFile(event, []byte(payload), 0o644); err != nil {
				t.Fatal(err)
			}
			j := newJob(t, map[string]string{"GITHUB_EVENT_NAME": "workflow_dispatch", "GITHUB_EVENT_PATH": event, "GITHUB_SHA": "abc",
				"GITHUB_REF": "refs/heads/main", "GITOPSCTR_STAGES": "eu,us", "INPUT_OPERATION": "route", "INPUT_SOURCE-BRANCH": "main"})
			var preview answer
			preview.published.Effects = &report.Effects{}
			for i := range test.effects {
				preview.published.EffectIDs = append(preview.published.EffectIDs, operation.NewEffectID(report.EffectDeploy, strconv.Itoa(i)))
			}

			code := j.run(preview, preview)

			outputs, err := readFileCommands(read(t, j.output))
			if err != nil {
				t.Fatal(err)
			}
			starts, size := test.advice == "", len("INPUT_PREVIEWED-EFFECTS="+outputs[workflow.PreviewedEffects])
			if (code == params.ExitOK) != starts || (outputs["next"] != "") != starts || size >= 128<<10 {
				t.Errorf("want a job to start: %t; got the exit code %d, next=%q and a variable of %d bytes", starts, code, outputs["next"], size)
			}
			if summary := read(t, j.summary); !strings.Contains(summary, test.advice) {
				t.Errorf("want the advice %q, got:\n%s", test.advice, summary)
			}
		})
	}
}
