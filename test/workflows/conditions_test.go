package workflows

import (
	"slices"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/workflowfile"
)

// threeStages runs v1 of app in dev, in two regions of staging and in prod, and v1 of web in dev. A deployment fails while $LAB has the file
// broken-ENVIRONMENT.
const threeStages = `
	document() { printf 'apiVersion: %sgitopsctr.io/v1\nkind: %s\nmetadata: {name: %s}\nspec: %s\n' "$@"; }
	unit() {
		mkdir -p $environments/$1/units
		document '' Environment $1 '{}' >$environments/$1/environment.yaml
		document unit. Command $2 "{source: {path: services/$2}, commands: {apply: test ! -e \$LAB/broken-$1 && deploy}}" >$environments/$1/units/$2.yaml
	}
	document '' Project fleet '{effectLease: null}' >gitopsctr.yaml
	unit dev app; unit dev web; unit staging-eu app; unit staging-us app; unit prod app
	mkdir .github
	gitopsctr create workflow --action example/gitopsctr@v1
	version v1 app web; push
	for name in dev staging-eu staging-us prod; do converge $name; done`

// TestWorkflowConditions runs a new workflow through the events and results that its conditions tell apart.
func TestWorkflowConditions(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	const enlarge = "enlarge() { edit $environments/$1/units/app.yaml '&& deploy' '\\&\\& deploy large'; }; "
	start := newLab(t)
	start.play(threeStages)
	for name, story := range map[string]func(*lab){
		"a pull request": func(l *lab) {
			opened := l.wantRun(expectedRun{script: "git checkout --quiet -b change; version v2 web; push", trigger: "pull_request", jobs: checkJobs})
			// The test merge lacks the commit from which dev then runs the same files of app.
			l.play("git checkout --quiet main; version v2 app; push; converge dev; version v1 app; push; converge dev")
			l.wantRun(expectedRun{trigger: "pull_request edited", jobs: checkJobs, logs: "the planned commit is behind main"})
			l.wantRun(expectedRun{rerun: opened, jobs: checkJobs, logs: "the planned commit is behind main"})
			l.wantRun(expectedRun{trigger: "pull_request edited dependabot[bot]", jobs: checkJobs, logs: "PLANNED: 1 not planned"})
			l.wantRun(expectedRun{trigger: "pull_request labeled"})
		},
		"stages without work": func(l *lab) {
			l.wantRun(expectedRun{script: enlarge + "enlarge staging-us; enlarge prod; push", trigger: "push",
				jobs: "route stage-2(staging-us) deploy-prod", ran: []string{"staging-us app v1 large", "prod app v1 large"}})
			l.wantRun(expectedRun{script: "version v2 web; push", trigger: "schedule",
				jobs: checkJobs + " route deploy-dev", ran: []string{"dev web v2"}})
			// The Action has started the next stage when a later step of the job fails.
			l.wantRun(expectedRun{script: "edit " + workflowFile + " '# The state contains secrets.*' '- run: exit 1'; version v2 app; push", trigger: "push",
				jobs: "route deploy-dev:failed", ran: []string{"dev app v2"}})
		},
		"re-runs": func(l *lab) {
			first := l.wantRun(expectedRun{script: `touch "$LAB/broken-staging-eu"; version v2 app; push`, trigger: "push",
				jobs: "route deploy-dev stage-2(staging-eu):failed stage-2(staging-us)", ran: []string{"dev app v2", "staging-us app v2"}})
			l.wantRun(expectedRun{script: `rm "$LAB/broken-staging-eu"`, rerun: first,
				jobs: "route stage-2(staging-eu) deploy-prod", ran: []string{"staging-eu app v2", "prod app v2"}})
			l.wantRun(expectedRun{script: "version v2 web; push; converge dev", rerun: first, jobs: "route:failed", logs: "already has the newer commit"})
		},
		"a test of the team": func(l *lab) {
			l.play(`
				printf '\n  test:\n    if: inputs.unit != '"'web'"'\n    steps: [{run: test ! -e "$LAB/failing"}]\n' >>` + workflowFile + `
				edit ` + workflowFile + ` 'needs: \[route\]' 'needs: [route, test]'
				gitopsctr create workflow --force
				touch "$LAB/failing"; version v2 web; push`)
			l.wantRun(expectedRun{trigger: "push", jobs: "route test:failed"})
			l.wantRun(expectedRun{trigger: manual + "converge environment=dev unit=web", jobs: "route deploy-dev:failed"})
			l.wantRun(expectedRun{script: `rm "$LAB/failing"`, trigger: "push", jobs: "route test deploy-dev", ran: []string{"dev web v2"}})
			l.wantRun(expectedRun{script: `touch "$LAB/failing"`, trigger: manual + "hold environment=prod reason=freeze", jobs: "route test:failed deploy-prod"})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			story(start.copy(t))
		})
	}
}

// The two jobs of stage 2 end at different moments, so one can start stage 3 and the other stage 4, which stage 3 then starts again.
func TestStageThatTwoJobsStart(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	text, err := workflowfile.Workflow{Branch: "main", Stages: [][]string{{"dev"}, {"a", "b"}, {"qa"}, {"eu", "us", "ap"}}}.YAML()
	check(t, err)
	var file workflow
	check(t, yaml.Unmarshal(text, &file))
	lists := func(members string) jobResult {
		return jobResult{"success", map[string]string{"stage-4": "start", "stage-4-environments": members}}
	}
	for name, test := range map[string]struct {
		needs map[string]jobResult
		want  []string
	}{
		"two lists":       {map[string]jobResult{"stage-2": lists(`"eu","us"`), "deploy-qa": lists(`"us","ap"`)}, []string{"us", "ap"}},
		"one list":        {map[string]jobResult{"route": lists(`"eu"`), "deploy-qa": {Result: "skipped"}}, []string{"eu"}},
		"a withheld list": {map[string]jobResult{"route": {"success", map[string]string{"stage-4": "start"}}}, []string{"eu", "us", "ap"}},
	} {
		if got := file.Jobs["stage-4"].members(t, contexts{"needs": test.needs}); !slices.Equal(test.want, got) {
			t.Errorf("%s: want %q, got %q", name, test.want, got)
		}
	}
}
