package workflows

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// An expectedRun is one run of a workflow, with the jobs and the Units that must run in it.
type expectedRun struct {
	script  string // runs first, with the functions of ../releases/testdata/steps.sh
	trigger string // see newEvent
	// rerun, if set in place of trigger, is an earlier run whose jobs all run again.
	rerun *workflowRun
	jobs  string
	ran   []string // in any order
	logs  string   // a part of the jobs' logs
}

const (
	manual    = "workflow_dispatch operation="
	checkJobs = "check(dev) check(staging-eu) check(staging-us) check(prod)"
)

// workflowRuns holds sequences of runs. Each sequence starts in the state after testdata/workflow.sh.
var workflowRuns = map[string][]expectedRun{
	"stages": {
		{script: "git checkout --quiet -b change; version v2 site; push", trigger: "pull_request", jobs: checkJobs},
		{
			script:  "git checkout --quiet -B main; git push --quiet origin main",
			trigger: "push", jobs: "route deploy-dev stage-2(staging-eu) stage-2(staging-us)",
			ran: []string{"dev site v2", "staging-eu site v2", "staging-us site v2"},
		},
		{
			script:  "edit $environments/staging-us/units/site.yaml 'apply: deploy' 'apply: deploy large'; push",
			trigger: manual + "converge", jobs: "route stage-2(staging-us)",
			ran: []string{"staging-us site v2 large"},
		},
		{trigger: "schedule", jobs: checkJobs + " route"},
		{
			script:  "version v3 site; edit $environments/dev/units/site.yaml 'apply: deploy' 'apply: exit 1'; push",
			trigger: "push", jobs: "route deploy-dev:failed",
		},
	},
	"promotion": {
		{
			script:  "version v3 orders-app worker; push; converge dev",
			trigger: manual + "plan-promotion environment=prod", jobs: "route plan-promotion",
		},
		{
			trigger: manual + "promote environment=prod from=dev service=orders", jobs: "route plan-promotion deploy-prod",
			ran: []string{"prod orders/app v3 server=2 zone=v1 size=1 text=t1"},
		},
		{
			trigger: manual + "rollback environment=prod service=orders revision=prod-two reason=errors", jobs: "route deploy-prod",
			ran: []string{"prod orders/app v2 server=2 zone=v1 size=1 text=t1"},
		},
	},
	"hold": {
		{trigger: manual + "hold environment=dev reason=freeze", jobs: "route deploy-dev"},
		{script: "version v3 worker; push", trigger: "push", jobs: "route:failed"},
		{trigger: manual + "lift-hold environment=dev", jobs: "route deploy-dev"},
		{trigger: manual + "converge environment=dev", jobs: "route deploy-dev", ran: []string{"dev worker v3 image=i2 zone=v1"}},
	},
	"maintenance": {
		{trigger: manual + "status", jobs: "route"},
		{trigger: manual + "recover environment=dev", jobs: "route deploy-dev"},
		{trigger: manual + "reapply environment=staging-eu unit=site", jobs: "route stage-2(staging-eu)", ran: []string{"staging-eu site v1"}},
		{
			script:  "rm $environments/dev/units/site.yaml $environments/dev/units/worker.yaml; push",
			trigger: manual + "delete environment=dev unit=site", jobs: "route deploy-dev",
			ran: []string{"dev site destroyed"},
		},
		{trigger: manual + "delete-removed environment=dev", jobs: "route deploy-dev", ran: []string{"dev worker destroyed"}},
	},
	"recovery": {
		{
			script:  "gitopsctr delete unit site --environment dev --yes",
			trigger: manual + "cancel-delete environment=dev unit=site", jobs: "route deploy-dev",
		},
		{
			script:  "rm $environments/dev/units/site.yaml; push; gitopsctr delete unit site --environment dev --yes",
			trigger: manual + "confirm-destroyed environment=dev unit=site", jobs: "route deploy-dev",
		},
		{
			script: `edit gitopsctr.yaml 'effectLease: null' 'effectLease: {store: {branch: {ref: gitopsctr/leases}}}'
			terraform_unit vpc x; push; converge dev`,
			trigger: manual + "replace-resource environment=dev unit=vpc id=x.y", jobs: "route deploy-dev", ran: []string{"apply dev-vpc.x one"},
		},
		{
			script:  `rm "$LAB/live/dev-vpc.x"`,
			trigger: manual + "rebuild-without-state environment=dev unit=vpc", jobs: "route deploy-dev", ran: []string{"apply dev-vpc.x one"},
		},
		{trigger: manual + "unlock-state environment=dev unit=vpc id=lock-1", jobs: "route deploy-dev"},
		{script: "fail_with killed vpc two", trigger: manual + "release-lease environment=dev unit=vpc id=TOKEN", jobs: "route deploy-dev"},
		{script: "fail_with unsaved vpc three", trigger: manual + "push-unsaved-state environment=dev unit=vpc", jobs: "route deploy-dev"},
		{script: "fail_with unsaved vpc four", trigger: manual + "confirm-state-stored environment=dev unit=vpc id=TOKEN", jobs: "route deploy-dev"},
		{trigger: manual + "converge environment=dev", jobs: "route deploy-dev", ran: []string{"apply dev-vpc.x four"}},
	},
}

// TestWorkflowsOfTheLastRelease upgrades the Action under testdata/generated.yml, the workflow of release 0d5f5c8f.
func TestWorkflowsOfTheLastRelease(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	start := newLab(t)
	writeFile(t, start.path("clone/"+workflowFile), readFile(t, "testdata/generated.yml"))
	start.play(`. "$TESTDATA/project.sh"`+"\n"+readFile(t, "testdata/workflow.sh"), "PROJECT=proven")
	t.Run("interface", func(t *testing.T) {
		released := start.workflow()
		released.wantDeclared(t)
		for _, operation := range released.On.Form.Inputs["operation"].Options {
			if !hasRun(operation) {
				t.Errorf("no run has the form's operation %s", operation)
			}
		}
	})
	t.Run("update", func(t *testing.T) {
		t.Parallel()
		start.copy(t).wantWorkflowUpdate()
	})
	t.Run("the field stack", func(t *testing.T) {
		t.Parallel()
		l := start.copy(t)
		l.inProcess = true
		l.wantRun(expectedRun{
			script:  "edit " + workflowFile + " '^      service:' '      stack:'; version v3 worker; push",
			trigger: "push", jobs: "route:failed", logs: "stack must be named service",
		})
	})
	for name, runs := range workflowRuns {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := start.copy(t)
			l.inProcess = true
			for _, run := range runs {
				l.wantRun(run)
			}
		})
	}
}

func hasRun(operation string) bool {
	for _, runs := range workflowRuns {
		for _, run := range runs {
			if slices.Contains(strings.Fields(run.trigger), "operation="+operation) {
				return true
			}
		}
	}
	return false
}

func (l *lab) wantRun(want expectedRun) (run *workflowRun) {
	l.t.Helper()
	l.play(want.script)
	writeFile(l.t, l.path("effects"), "")
	if want.rerun != nil {
		run = want.rerun.nextAttempt()
	} else {
		run = l.runWorkflow(want.trigger)
	}
	if got := strings.Join(run.jobs, " "); got != want.jobs {
		l.t.Fatalf("%s: want the jobs %q, got %q\n%s", want.trigger, want.jobs, got, run.log.String())
	}
	ran := strings.FieldsFunc(readFile(l.t, l.path("effects")), func(r rune) bool { return r == '\n' })
	if diff := cmp.Diff(want.ran, ran, cmpopts.EquateEmpty(), cmpopts.SortSlices(strings.Compare)); diff != "" {
		l.t.Fatalf("%s: Units that ran (-want +got):\n%s\n%s", want.trigger, diff, run.log.String())
	}
	if !strings.Contains(run.log.String(), want.logs) {
		l.t.Fatalf("%s: want %q in the logs:\n%s", want.trigger, want.logs, run.log.String())
	}
	return run
}

// wantWorkflowUpdate checks that an update adds a new environment, and keeps the team's step and the ref of the Action.
func (l *lab) wantWorkflowUpdate() {
	t := l.t
	released := l.workflow()
	const deliverStep = "      - name: Deploy, or run the manual operation\n"
	const login = "example/login@v1"
	file := l.path("clone/" + workflowFile)
	writeFile(t, file, strings.Replace(readFile(t, file), deliverStep, "      - uses: "+login+"\n"+deliverStep, 1))
	l.play(`
		cp -R $environments/staging-eu $environments/qa
		edit $environments/qa/environment.yaml staging-eu qa
		gitopsctr create workflow --force`)

	updated := l.workflow()
	updated.wantDeclared(t)
	if want, got := "dev qa staging-eu,staging-us prod", updated.Env["GITOPSCTR_STAGES"]; got != want {
		t.Errorf("want the stages %q, got %q", want, got)
	}
	if want, got := released.gitopsctrStep(t, "deploy-dev").Uses, updated.gitopsctrStep(t, "deploy-qa").Uses; got != want {
		t.Errorf("want the new job to use %s, got %s", want, got)
	}
	if !slices.ContainsFunc(updated.Jobs["deploy-dev"].Steps, func(step workflowStep) bool { return step.Uses == login }) {
		t.Errorf("deploy-dev lost the step %s", login)
	}

	first := readFile(t, file)
	l.play("gitopsctr create workflow --force")
	if diff := cmp.Diff(first, readFile(t, file)); diff != "" {
		t.Errorf("a second update changed the file (-first +second):\n%s", diff)
	}
}
