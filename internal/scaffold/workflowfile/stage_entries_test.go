package workflowfile

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

func promotedWorkflow(stages string, promoted ...string) Workflow {
	w := stagedWorkflow(stages)
	w.Promoted = promoted
	return w
}

func stageChoices(workflow string) []string {
	choices := scalars(field(formIn(parseNode(workflow)), "environment", "options"))
	return slices.DeleteFunc(choices, func(choice string) bool { return !strings.HasPrefix(choice, "stage of ") })
}

func TestFormOffersEachStageOfSeveralEnvironments(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, before, stages string
		want                 []string
	}{
		{name: "no such stage", stages: "dev eu"},
		{name: "two stages", stages: "dev,qa staging eu,us", want: []string{"stage of dev", "stage of eu"}},
		{name: "an environment in two stages", stages: "dev,qa eu dev,us", want: []string{"stage of dev", "stage of us"}},
		{name: "a new first environment", before: "dev eu,us", stages: "dev ap,eu,us", want: []string{"stage of eu"}},
		{name: "a removed one", before: "dev ap,eu,us", stages: "dev eu,us", want: []string{"stage of eu"}},
	} {
		existing := ""
		if c.before != "" {
			existing, _ = updated(t, stagedWorkflow(c.before), "")
		}
		text, _ := updated(t, stagedWorkflow(c.stages), existing)
		if diff := cmp.Diff(fmt.Sprint(c.want), fmt.Sprint(stageChoices(text))); diff != "" || strings.Contains(text, startJob) {
			t.Errorf("%s: want no job for promotions, and the choices (-want +got):\n%s", c.name, diff)
		}
	}
}

func TestUpdateAddsAndRemovesThePromotionOfAStage(t *testing.T) {
	t.Parallel()
	one, two := promotedWorkflow("dev staging eu", "eu"), promotedWorkflow("dev staging eu,us", "eu", "us")
	fresh, _ := updated(t, one, "")
	single := editJob(t, fresh, promotionJob, "      - name: Plan the", "      - run: login ${{ inputs.environment }}\n      - name: Plan the")
	single = editJob(t, single, routeJob, "ubuntu-latest", "own")
	single = editJob(t, single, "deploy-eu", "      - name: Deploy,", "      - if: inputs.environment == 'eu'\n        run: who may release\n      - name: Deploy,")
	single, _ = updated(t, one, withSmokeTest(t, single, ""))

	text, warnings := updated(t, two, single)
	wantInJob(t, text, promotionJob, "matrix:", "name: ${{ matrix.environment }}-plan", "login ${{ matrix.environment }}",
		"environment: ${{ matrix.environment }}", "name: gitopsctr-promotion-${{ matrix.environment }}")
	wantInJob(t, text, startJob, "runs-on: own", "-environment: ", "-secrets", "-write")
	wantInJob(t, text, "stage-3", "plan-promotion, start-promotion, smoke]", "name: gitopsctr-promotion-${{ matrix.environment }}")
	wantInJob(t, text, "smoke", "plan-promotion, start-promotion]")
	if want := `inputs.environment can now be "stage of eu"; check its uses in stage-3,`; !strings.Contains(warnings, want) {
		t.Errorf("want the warning %q, got %q", want, warnings)
	}

	text, _ = updated(t, one, text)
	wantInJob(t, text, promotionJob, "-matrix", "login ${{ inputs.environment }}", "name: gitopsctr-promotion\n")
	if strings.Contains(text, startJob) || strings.Contains(text, plansOutput) || len(stageChoices(text)) > 0 {
		t.Errorf("want no part of a stage's promotion in:\n%s", text)
	}
}

func TestUpdateKeepsATeamJobThatIsNamedStartPromotion(t *testing.T) {
	t.Parallel()
	w := promotedWorkflow("dev eu", "eu")
	text, _ := updated(t, w, "")
	text += teamJob(startJob, "steps: [{uses: gitopsctr/gitopsctr@v1, with: {operation: promote}}]") + teamJob("notify", "needs: "+startJob)
	text, _ = updated(t, w, text)
	wantInJob(t, text, startJob, "operation: promote")
	wantInJob(t, text, "notify", startJob)
	if _, _, err := promotedWorkflow("dev eu,us", "eu", "us").Update([]byte(text)); err == nil || !strings.Contains(err.Error(), startJob) {
		t.Errorf("want an error that names the job, got %v", err)
	}
}

func TestWorkflowsOfStagesPassActionlint(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	actionlint, dir := hosttest.Tool(t, "actionlint"), t.TempDir()
	var tenants []string
	for i := range 32 {
		tenants = append(tenants, fmt.Sprintf("prod-tenant-%02d", i))
	}
	args := []string{"-shellcheck=", "-pyflakes="}
	for _, w := range []Workflow{
		promotedWorkflow("dev prod-eu,prod-us", "prod-eu", "prod-us"),
		promotedWorkflow("dev staging-eu,staging-us prod-ap,prod-eu,prod-us", "staging-eu", "prod-ap", "prod-eu", "prod-us"),
		promotedWorkflow("shared dev staging "+strings.Join(tenants, ","), append(tenants, "staging")...),
	} {
		w.Needs = map[string]Needs{w.Promoted[0]: {Downloads: true, Secrets: []string{"KEY"}, Clouds: clouds[:1]}}
		text, _ := updated(t, w, "")
		file := filepath.Join(dir, fmt.Sprintf("%d-environments.yml", len(w.environments())))
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		args = append(args, file)
	}
	if output, err := exec.CommandContext(t.Context(), actionlint, args...).CombinedOutput(); err != nil {
		t.Errorf("actionlint: %v\n%s", err, output)
	}
}
