package workflowfile

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// editJob applies edit to the text of one job.
func editJob(t *testing.T, workflow, id string, pairs ...string) string {
	t.Helper()
	before, rest, _ := strings.Cut(workflow, "\n  "+id+":\n")
	return before + "\n  " + id + ":\n" + edit(t, rest, pairs...)
}

// guarded gives a job a test to wait for, its own runner and a step that limits who may release.
func guarded(t *testing.T, workflow, id string) string {
	t.Helper()
	return editJob(t, workflow, id, "needs: [", "needs: [e2e, ", "ubuntu-latest", "locked", "    steps:\n", "    steps:\n      - run: who may release\n")
}

func teamJob(id, lines string) string { return "\n  " + id + ":\n    " + lines + "\n" }

func TestUpdateKeepsGuardsWithTheirEnvironments(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, before, edited, after string
		guard, want, unguarded      string // IDs of jobs
		says                        string
	}{
		{name: "a second region", before: "dev eu", after: "dev eu,us", guard: "deploy-eu", want: "stage-2", unguarded: "deploy-dev",
			says: "the job stage-2 has your steps from deploy-eu, and now also deploys us"},
		{name: "a stage takes over the ID", before: "dev eu,us", after: "dev acme,bank eu,us", guard: "stage-2", want: "stage-3", unguarded: "stage-2",
			says: "the job stage-2 is now stage-3"},
		{name: "a stage before it goes", before: "dev a,b eu,us", after: "dev eu,us", guard: "stage-3", want: "stage-2", says: "stage-2 is removed"},
		{name: "a region goes", before: "dev eu,us", after: "dev us", guard: "stage-2", want: "deploy-us", unguarded: "deploy-dev"},
		{name: "a stage is split", before: "dev eu,us", edited: "dev eu us", after: "dev eu,us", guard: "stage-2", want: "deploy-eu deploy-us",
			says: "the job stage-2 is now deploy-eu and deploy-us"},
		{name: "stages are joined", before: "dev eu us", edited: "dev eu,us", after: "dev eu,us", guard: "deploy-eu deploy-us", want: "stage-2"},
		{name: "a rename", before: "dev prod", after: "dev live", guard: "deploy-prod", want: "deploy-live", unguarded: "deploy-dev"},
		{name: "an environment is repeated", before: "hub", after: "hub eu hub", guard: "deploy-hub", want: "deploy-hub stage-3"},
		{name: "a repetition moves", before: "hub eu hub", after: "hub dev eu hub", guard: "stage-3", want: "stage-4", unguarded: "deploy-hub"},
	} {
		for _, gitea := range []bool{false, true} {
			t.Run(c.name, func(t *testing.T) {
				t.Parallel()
				before, after := stagedWorkflow(c.before), stagedWorkflow(c.after)
				before.Gitea, after.Gitea = gitea, gitea
				existing, _ := updated(t, before, "")
				for id := range strings.FieldsSeq(c.guard) {
					existing = guarded(t, existing, id)
				}
				if c.edited != "" {
					existing = edit(t, existing, `"`+c.before+`"`, `"`+c.edited+`"`)
				}

				text, warnings := updated(t, after, existing+teamJob("e2e", "uses: ./e2e.yml"))

				for id := range strings.FieldsSeq(c.want) {
					wantInJob(t, text, id, "e2e]", "runs-on: locked", "needs.e2e.result != 'success'", "who may release")
				}
				for id := range strings.FieldsSeq(c.unguarded) {
					wantInJob(t, text, id, "operation: deliver", "-e2e", "-locked", "-who may release")
				}
				if !strings.Contains(warnings, c.says) {
					t.Errorf("want a warning with %q, got %q", c.says, warnings)
				}
			})
		}
	}
}

func TestUpdateOfUneditedStagesEqualsANewFile(t *testing.T) {
	t.Parallel()
	workflow := func(stages string) Workflow {
		w := stagedWorkflow(stages)
		w.Prefix, w.Promoted, w.Leases = "platform-", []string{"eu"}, true
		w.Needs = map[string]Needs{"eu": {Downloads: true, Secrets: []string{"KEY"}}}
		return w
	}
	for _, c := range [][2]string{{"dev eu", "dev eu,us"}, {"dev eu,us", "dev a,b eu,us"}, {"dev eu,us", "dev eu"}, {"dev eu us", "dev eu,us"}} {
		existing, _ := updated(t, workflow(c[0]), "")
		want, _ := updated(t, workflow(c[1]), "")
		got, _ := updated(t, workflow(c[1]), edit(t, existing, `"`+c[0]+`"`, `"`+c[1]+`"`))
		if !sameValue(parseNode(want), parseNode(got)) {
			t.Errorf("from %q to %q (-new +updated):\n%s", c[0], c[1], cmp.Diff(want, got))
		}
	}
}

func TestUpdateRenamesAStageInTheTeamsJobs(t *testing.T) {
	t.Parallel()
	existing, _ := updated(t, stagedWorkflow("dev eu,us"), "")
	existing += teamJob("smoke", "needs: stage-2\n    uses: ./smoke.yml") +
		teamJob("notify", "needs: [route, stage-2]\n    if: failure() && needs.route.outputs.stage-2 && needs['stage-2'].result\n    uses: ./n.yml")
	existing, _ = updated(t, stagedWorkflow("dev eu,us"), existing)

	text, _ := updated(t, stagedWorkflow("dev a,b eu,us"), existing)

	wantInJob(t, text, "smoke", "needs: [stage-3]", "needs.stage-3.result == 'success'", "-stage-2")
	wantInJob(t, text, "notify", "needs: [route, stage-3]", "needs.route.outputs.stage-3 && needs['stage-3'].result")
}

func TestUpdateSplitsAStage(t *testing.T) {
	t.Parallel()
	existing, _ := updated(t, stagedWorkflow("dev eu,us"), "")
	existing = editJob(t, existing, "stage-2", "environment: ${{ matrix.environment }}\n    permissions", "environment: aws-${{ matrix.environment }}\n    permissions",
		"    steps:\n", "    steps:\n      - if: matrix.environment == 'us'\n        run: login ${{ matrix.environment }}\n")
	existing, _ = updated(t, stagedWorkflow("dev eu,us"), existing+teamJob("smoke", "needs: stage-2\n    uses: ./smoke.yml"))

	text, _ := updated(t, stagedWorkflow("dev eu,us"), edit(t, existing, `"dev eu,us"`, `"dev eu us"`))

	wantInJob(t, text, "deploy-eu", "environment: aws-eu", "eu", " == ", "run: login eu", "-matrix")
	wantInJob(t, text, "smoke", "needs: [deploy-eu, deploy-us]", "-stage-2")
}

func TestUpdateRefusesAnEditWithoutAPlace(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, before, edited, after string
		job                         string
		edits                       []string
		team, want                  string
	}{
		{name: "a GitHub environment for one region", before: "dev eu", after: "dev eu,us",
			job: "deploy-eu", edits: []string{"environment: eu", "environment: live"}, want: `the GitHub environment "live" of the job deploy-eu`},
		{name: "the same, written for every region", before: "dev eu", after: "dev eu,us",
			job: "deploy-eu", edits: []string{"environment: eu", "environment: live-${{ matrix.environment }}"}},
		{name: "the same, while the stage keeps its environment", before: "dev eu", after: "dev qa eu",
			job: "deploy-eu", edits: []string{"environment: eu", "environment: live"}},
		{name: "a runner in one of two joined stages", before: "dev eu us", edited: "dev eu,us", after: "dev eu,us",
			job: "deploy-us", edits: []string{"ubuntu-latest", "locked"}, want: "the jobs deploy-eu and deploy-us become stage-2, but differ in runs-on"},
		{name: "a step in one of them", before: "dev eu us", edited: "dev eu,us", after: "dev eu,us",
			job: "deploy-us", edits: []string{"    steps:\n", "    steps:\n      - {name: Releasers, run: check}\n"}, want: `differ in the step "Releasers"`},
		{name: "a test in one of them", before: "dev eu us", edited: "dev eu,us", after: "dev eu,us",
			job: "deploy-us", edits: []string{"needs: [", "needs: [mine, "}, team: "uses: ./e2e.yml"},
		{name: "the result of a split stage", before: "dev eu,us", edited: "dev eu us", after: "dev eu,us",
			team: "needs: stage-2\n    if: always() && needs.stage-2.result == 'failure'", want: "the job mine reads stage-2, which becomes deploy-eu and deploy-us"},
		{name: "a removed stage whose ID is taken", before: "dev a,b eu,us", after: "dev eu,us",
			team: "needs: stage-2", want: "the job mine needs stage-2, which deployed a and b"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			existing, _ := updated(t, stagedWorkflow(c.before), "")
			if c.job != "" {
				existing = editJob(t, existing, c.job, c.edits...)
			}
			if c.edited != "" {
				existing = edit(t, existing, `"`+c.before+`"`, `"`+c.edited+`"`)
			}
			if c.team != "" {
				existing += teamJob("mine", c.team)
			}
			_, _, err := stagedWorkflow(c.after).Update([]byte(existing))
			if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("want the error %q, got %v", c.want, err)
			}
		})
	}
}

func TestUpdateNamesEachStepThatItAdds(t *testing.T) {
	t.Parallel()
	w := stagedWorkflow("dev prod")
	existing, _ := updated(t, w, "")
	if _, warnings := updated(t, w, edit(t, existing, `"dev prod"`, `"prod dev"`)); strings.Count(warnings, "adds the step") != 1 {
		t.Errorf("want only the step that now stops dev, got %q", warnings)
	}
	w.Needs = map[string]Needs{"prod": {Host: true, Downloads: true, DefaultToolDirs: []string{"net"}}}

	_, warnings := updated(t, w, existing)

	var got []string
	for line := range strings.SplitSeq(warnings, "\n") {
		if step, found := strings.CutPrefix(line, "the update adds the step "); found {
			got = append(got, step)
		}
	}
	want := []string{
		`"Cache tools and providers" (actions/cache@v6) to check and deploy-prod`,
		`"Set up OpenTofu" (opentofu/setup-opentofu@v2) to check and deploy-prod; it puts the latest release first on PATH, unless you set its input tofu_version`,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
