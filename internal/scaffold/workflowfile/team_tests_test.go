package workflowfile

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
	text, _ := updated(t, exampleWorkflow(), withSmokeTest(t, exampleFile(t), ""))
	wantInJob(t, text, "smoke", "needs: [deploy-dev, route, plan-promotion]", "!failure() && !cancelled()", "needs.deploy-dev.result == 'success'",
		"outputs.deploy-staging, 'start'", "outputs.deploy-production, 'start'")
	for _, id := range []string{"deploy-staging", "deploy-production"} {
		wantInJob(t, text, id, "smoke]", `"rollback", "hold", "cancel-delete"`, "needs.smoke.result != 'success'")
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
		text, warnings := updated(t, exampleWorkflow(), withSmokeTest(t, exampleFile(t), "    if: "+own+"\n"))
		wantInJob(t, text, "smoke", want...)
		if !strings.Contains(warnings, "the job smoke has its own condition") {
			t.Errorf("%s: want a warning, got %q", own, warnings)
		}
	}
}

func TestUpdateRunsAChainOfTests(t *testing.T) {
	t.Parallel()
	existing := edit(t, withSmokeTest(t, exampleFile(t), ""), "needs: deploy-dev\n", "needs: [seed]\n") +
		"\n  seed:\n    needs: [deploy-dev]\n    uses: ./.github/workflows/seed.yml\n" +
		"\n  notify:\n    needs: [deploy-dev]\n    uses: ./.github/workflows/notify.yml\n"
	text, _ := updated(t, exampleWorkflow(), existing)
	wantInJob(t, text, "seed", "outputs.deploy-production, 'start'")
	wantInJob(t, text, "smoke", "needs: [seed, route, deploy-dev,", "needs.seed.result == 'success'", "outputs.deploy-production, 'start'")
	wantInJob(t, text, "notify", "needs: [deploy-dev]", "needs.deploy-dev.result == 'success'", "-'start'")
}

func TestUpdateRefusesATestThatWaitsForItself(t *testing.T) {
	t.Parallel()
	existing := edit(t, withSmokeTest(t, exampleFile(t), ""), "dev staging production", "staging dev production")
	if _, _, err := exampleWorkflow().Update([]byte(existing)); err == nil || !strings.Contains(err.Error(), "smoke needs a stage that waits for it") {
		t.Errorf("want an error about smoke, got %v", err)
	}
}

func TestUpdateRunsTheJobsAfterAStage(t *testing.T) {
	t.Parallel()
	const (
		condition = "if: |-\n      !failure() && !cancelled()\n"
		deployed  = "      && needs.deploy-production.result == 'success'\n    uses"
	)
	generated, _ := updated(t, exampleWorkflow(), "")
	for name, c := range map[string]struct {
		job     string
		want    []string
		changed bool
	}{
		"after the last stage": {"needs: deploy-production", []string{"needs: deploy-production\n", condition + deployed}, true},
		"after several stages": {"needs: [deploy-production, deploy-dev]", []string{condition + deployed}, true},
		"after such a job": {"needs: smoke",
			[]string{"needs: [smoke, deploy-production]", condition + "      && needs.smoke.result == 'success'\n" + deployed}, true},
		"with a condition": {"needs: deploy-production\n    if: ${{ vars.A || vars.B }}",
			[]string{"(vars.A || vars.B)\n      && !failure() && !cancelled()\n" + deployed}, true},
		"a failure notification": {"needs: deploy-production\n    if: failure()", []string{"if: failure()\n    uses"}, false},
		"after no stage":         {"needs: check", []string{"-if:"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			text, warnings := updated(t, exampleWorkflow(), generated+
				"\n  last:\n    "+c.job+"\n    uses: ./last.yml\n\n  smoke:\n    needs: deploy-production\n    uses: ./smoke.yml\n")
			wantInJob(t, text, "last", c.want...)
			if named := strings.Contains(warnings, "the job last now runs whenever deploy-production succeeds"); named != c.changed {
				t.Errorf("want the job named as changed: %t, got %q", c.changed, warnings)
			}
		})
	}
}

func TestUpdateFollowsAJobThatMoves(t *testing.T) {
	t.Parallel()
	generated, _ := updated(t, exampleWorkflow(), "")
	follower, _ := updated(t, exampleWorkflow(), generated+"\n  smoke:\n    needs: deploy-staging\n    if: vars.A\n    uses: ./smoke.yml\n")

	text, _ := updated(t, exampleWorkflow(), edit(t, follower, "  deploy-production:\n    needs: [", "  deploy-production:\n    needs: [smoke, "))
	wantInJob(t, text, "smoke", testRemark, "(vars.A)\n", "outputs.deploy-production, 'start'", "-"+followerRemark)

	text, _ = updated(t, exampleWorkflow(), edit(t, follower, "  smoke:\n    needs: deploy-staging", "  smoke:\n    needs: check"))
	wantInJob(t, text, "smoke", "needs: check\n    if: vars.A\n    uses")
}
