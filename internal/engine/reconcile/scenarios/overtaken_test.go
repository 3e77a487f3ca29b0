package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestAnotherRunDuringTheQuestion(t *testing.T) {
	enginetest.Table{
		Steps: map[string]enginetest.Step{"agree-after": agreeAfter},
		Given: `unit dev/app; unit dev/cron; deploy dev
			release app v2; push; apply -e dev --authored`,
		Rows: []enginetest.Row{{
			Name:      "a newer release of the Unit makes the answer expire",
			Given:     "release app v3",
			LeavesOut: "agree-after deploy dev",
			Prints:    "another run has changed app meanwhile, so your answer no longer applies",
			Allows:    "live dev/app v3",
		}, {
			Name:     "a release of another Unit does not",
			Given:    "release cron v2",
			Succeeds: "agree-after deploy dev --unit cron",
			Then:     "omits no longer applies; live dev/app v2; live dev/cron v2",
		}},
	}.Run(t)
}

// agreeAfter STEP reconciles app in a terminal. The step happens during the question, which must be the only one.
func agreeAfter(w *enginetest.World, step string) {
	questions := 0
	exit := w.InTerminal(func(string) bool {
		if questions++; questions > 1 {
			return false
		}
		w.Do(step)
		return true
	}, "reconcile", "-e", "dev", "--unit", "app")
	if exit != 0 || questions != 1 {
		w.T.Fatalf("want exit code 0 after one question, got %d after %d:\n%s", exit, questions, w.Stdout)
	}
}
