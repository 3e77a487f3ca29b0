package scaffold

import (
	"strings"
	"testing"
)

// withSmokeTest adds a test of dev to a workflow, and makes staging wait for it. more holds further lines of the test's job.
func withSmokeTest(t *testing.T, workflow, more string) string {
	t.Helper()
	return edit(t, workflow, "  deploy-staging:\n    needs: [", "  deploy-staging:\n    needs: [smoke, ") +
		"\n  smoke:\n    needs: deploy-dev\n" + more + "    runs-on: ubuntu-latest\n    steps:\n      - run: make smoke\n"
}

func TestUpdateRunsATestWheneverALaterStageHasWork(t *testing.T) {
	t.Parallel()
	text, _ := updated(t, exampleWorkflow(), withSmokeTest(t, releasedWorkflow(t, "2b050b37"), ""))
	wantInJob(t, text, "smoke", "needs: [deploy-dev, route, plan-promotion]", "!failure() && !cancelled()", "needs.deploy-dev.result == 'success'",
		"outputs.deploy-staging, 'start'", "outputs.deploy-production, 'start'")
	for _, id := range []string{"deploy-staging", "deploy-production"} {
		wantInJob(t, text, id, "smoke]", `"rollback", "hold", "recover"`, "needs.smoke.result != 'success'")
	}

	w := exampleWorkflow()
	w.Stages = append(w.Stages, []string{"dr"})
	text, _ = updated(t, w, text)
	wantInJob(t, text, "smoke", "outputs.deploy-dr, 'start'")
	if n := strings.Count(text, "!failure() && !cancelled()\n"); n != 1 {
		t.Errorf("want the test's condition once, got it %d times:\n%s", n, text)
	}
}

func TestUpdateKeepsTheConditionOfATest(t *testing.T) {
	t.Parallel()
	for own, want := range map[string][]string{
		"${{ vars.A || vars.B }}": {"(vars.A || vars.B)\n", "&& !failure()"},
		"always()":                {"-route", "if: always()\n"},
	} {
		text, warnings := updated(t, exampleWorkflow(), withSmokeTest(t, releasedWorkflow(t, "2b050b37"), "    if: "+own+"\n"))
		wantInJob(t, text, "smoke", want...)
		if !strings.Contains(warnings, "the job smoke has its own condition") {
			t.Errorf("%s: want a warning, got %q", own, warnings)
		}
	}
}

func TestUpdateRunsAChainOfTests(t *testing.T) {
	t.Parallel()
	existing := edit(t, withSmokeTest(t, releasedWorkflow(t, "2b050b37"), ""), "needs: deploy-dev\n", "needs: [seed]\n") +
		"\n  seed:\n    needs: [deploy-dev]\n    uses: ./.github/workflows/seed.yml\n" +
		"\n  notify:\n    needs: [deploy-dev]\n    uses: ./.github/workflows/notify.yml\n"
	text, _ := updated(t, exampleWorkflow(), existing)
	wantInJob(t, text, "seed", "outputs.deploy-production, 'start'")
	wantInJob(t, text, "smoke", "needs: [seed, route, deploy-dev,", "needs.seed.result == 'success'", "outputs.deploy-production, 'start'")
	wantInJob(t, text, "notify", "-if:", "needs: [deploy-dev]")
}

func TestUpdateRefusesATestThatWaitsForItself(t *testing.T) {
	t.Parallel()
	existing := edit(t, withSmokeTest(t, releasedWorkflow(t, "2b050b37"), ""), "dev staging production", "staging dev production")
	if _, _, err := exampleWorkflow().Update([]byte(existing)); err == nil || !strings.Contains(err.Error(), "smoke needs a stage that waits for it") {
		t.Errorf("want an error about smoke, got %v", err)
	}
}
