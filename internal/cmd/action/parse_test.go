package action

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/engine/startpolicy"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func parse(inputs map[string]string, event Event) (Job, error) {
	return Parse(func(name string) string { return inputs[name] }, event, "/repo")
}

var (
	own  = Proposal{Head: "a/b", Base: "a/b", Ref: "feature", SHA: "head"}
	fork = Proposal{Head: "x/b", Base: "a/b", Ref: "main", SHA: "head"}
)

func TestInputErrors(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name   string
		inputs map[string]string
		want   string
	}{
		{"booleans come first", map[string]string{"operation": "bogus", "dry": "True", "plan": "yes"}, `input "dry" is "True"; use "true" or "false"`},
		{"reapply is a boolean", map[string]string{"operation": "bogus", "reapply": "1"}, `input "reapply" is "1"; use "true" or "false"`},
		{"plan before dry", map[string]string{"operation": "converge", "plan": "true", "dry": "true"}, `input "plan" cannot be used with the operation converge; it is for reconcile, promote or rollback`},
		{"dry before files", map[string]string{"operation": "reconcile", "dry": "true", "files": "a"}, `input "dry" cannot be used with the operation reconcile; it is for apply, rollback, promote or delete`},
		{"files before partition", map[string]string{"operation": "rollback", "files": "a", "partition": "p"}, `input "files" cannot be used with the operation rollback; it is for apply, converge, promote or plan`},
		{"partition before required", map[string]string{"operation": "verify", "partition": "p"}, `input "partition" cannot be used with the operation verify; it is for apply, converge, promote or plan`},
		{"unknown operation", map[string]string{"operation": "deploy"}, `input "operation" is "deploy", which is not an operation; use prepare, apply, converge, reconcile, promote, rollback, plan, verify, comment, check-candidate, hold, lift-hold, delete, recover, unlock-state, push-unsaved-state, status, get or validate`},
		{"environment first", map[string]string{"operation": "rollback"}, `input "environment" is required by the operation rollback; set it`},
		{"then the rest in order", map[string]string{"operation": "rollback", "environment": "dev", "rollback-revision": "r"}, `input "reason" is required by the operation rollback; set it`},
		{"reconcile needs a unit", map[string]string{"operation": "reconcile", "environment": "dev"}, `input "unit" is required by the operation reconcile; set it`},
		{"the promotion of a partition needs files", map[string]string{"operation": "promote", "to-environment": "b", "partition": "p"}, `input "files" is required; set it, or enable authored to use the environment's own documents`},
		{"prepare refuses require-source-ref", map[string]string{"operation": "prepare", "environment": "dev", "require-source-ref": "main"}, `input "require-source-ref" cannot be used with the operation prepare; remove it, and test github.ref in the job's if condition`},
		{"units and partition", map[string]string{"operation": "converge", "environment": "dev", "units": "a", "partition": "p"}, `input "partition" cannot be used together with unit; remove one of them`},
		{"empty element", map[string]string{"operation": "verify", "environment": "dev", "units": "a, ,b"}, `input "units" has an empty element; separate names by single commas`},
		{"only a comma", map[string]string{"operation": "verify", "environment": "dev", "units": ","}, `input "units" has an empty element; separate names by single commas`},
		{"fail-on", map[string]string{"operation": "verify", "environment": "dev", "fail-on": "drifted"}, `input "fail-on" has the element "drifted"; use failed, unpublished, stuck, stale, waiting, drift, destroy and unplanned, separated by commas`},
		{"max-parallel", map[string]string{"operation": "verify", "environment": "dev", "max-parallel": "0"}, `input "max-parallel" is "0"; use a whole number from 1`},
		{"lock-timeout", map[string]string{"operation": "verify", "environment": "dev", "lock-timeout": "60"}, `input "lock-timeout" is "60"; use a duration such as "90s" or "5m"`},
		{"event without default", map[string]string{"environment": "dev"}, `input "operation" is empty, and the event "issues" has no default operation; set it`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			_, err := parse(tt.inputs, Event{Name: "issues"})
			if usage := (*params.InputError)(nil); !errors.As(err, &usage) {
				t.Fatalf("error = %v, want an InputError", err)
			}
			if diff := cmp.Diff(tt.want, err.Error()); diff != "" {
				t.Errorf("error (-want +got):\n%s", diff)
			}
		})
	}
}

func TestParse(t *testing.T) {
	t.Parallel()
	abc, dev := Trust{TrustedCommits: []string{"abc"}}, environment.Target{Environment: "dev"}
	repo, elsewhere := params.Settings{Directory: "/repo"}, params.Settings{Directory: "/elsewhere", MaxParallel: 4, LockTimeout: 5 * time.Minute}
	commit := apply.Request{Target: dev, Authored: true, Default: true, SourceRevision: "abc"}
	plan := &planCall{Request: plan.Request{ApplyRequest: commit, Unmerged: true}, UnderReview: underReview{Configured: true}}
	planOfFork := *plan
	planOfFork.Fork = true
	tests := []struct {
		name   string
		inputs map[string]string
		event  Event
		want   Job
	}{
		{
			"push converges what the commit says",
			map[string]string{"environment": "dev", "working-directory": "app", "fail-on": "waiting, drift", "dry": "false"},
			Event{Name: "push", SHA: "abc"},
			Job{Requests: []Request{{Operation: params.Converge, Environment: "dev", Call: &convergeCall{Request: &converge.Request{ApplyRequest: commit, Trigger: startpolicy.Routine}}, Trust: abc, Settings: params.Settings{Directory: "/repo/app"}, Reporting: Reporting{FailOn: params.FailOn{Waiting: true, Drift: true}}}}},
		},
		{
			"files of a push",
			map[string]string{"environment": "dev", "files": "a.yaml\n\n b c.yaml \r\n", "source-revision": "def"},
			Event{Name: "workflow_dispatch", SHA: "abc"},
			Job{Requests: []Request{{Operation: params.Converge, Environment: "dev", Call: &convergeCall{Request: &converge.Request{ApplyRequest: apply.Request{Target: dev, Files: []string{"a.yaml", "b c.yaml"}, SourceRevision: "def"}}}, Trust: abc, Settings: repo}}},
		},
		{
			"schedule converges and verifies",
			map[string]string{"environment": "dev", "working-directory": "/elsewhere", "max-parallel": "4", "lock-timeout": "5m"},
			Event{Name: "schedule", SHA: "abc"},
			Job{Requests: []Request{
				{Operation: params.Converge, Environment: "dev", Call: &convergeCall{Request: &converge.Request{ApplyRequest: commit, Trigger: startpolicy.Routine}}, Trust: abc, Settings: elsewhere},
				{Operation: params.Verify, Environment: "dev", Call: &verifyCall{Request: &reconcile.VerifyRequest{Target: dev, SkipUnverifiable: true}}, Trust: abc, Settings: elsewhere},
			}},
		},
		{
			"pull request plans",
			map[string]string{"environment": "dev", "terraform-version": "1.9.8", "github-token": "tok"},
			Event{Name: "pull_request", SHA: "abc", Proposal: own},
			Job{Requests: []Request{{Operation: params.Plan, Environment: "dev", Call: plan, Trust: Trust{TrustedCommits: []string{"abc", "head"}}, Settings: params.Settings{Directory: "/repo", TerraformVersion: "1.9.8", Token: "tok"}}}},
		},
		{
			"foreign pull request plans without drivers",
			map[string]string{"environment": "dev"},
			Event{Name: "pull_request", SHA: "abc", Proposal: fork},
			Job{Requests: []Request{{Operation: params.Plan, Environment: "dev", Call: &planOfFork, Settings: repo, Trust: Trust{Untrusted: &driver.UntrustedSource{Reason: "the pull request comes from another repository, x/b"}}}}},
		},
		{
			"merge group plans without drivers, as it does not say whose code it is",
			map[string]string{"environment": "dev"},
			Event{Name: "merge_group", SHA: "abc"},
			Job{Requests: []Request{{Operation: params.Plan, Environment: "dev", Call: plan, Settings: repo, Trust: Trust{Untrusted: &driver.UntrustedSource{Reason: "a merge group may contain pull requests from forks, and the event merge_group does not identify them"}}}}},
		},
		{
			"merge group that is allowed",
			map[string]string{"environment": "dev", "allow-unknown-source": "true"},
			Event{Name: "merge_group", SHA: "abc"},
			Job{Requests: []Request{{Operation: params.Plan, Environment: "dev", Call: plan, Settings: repo}}},
		},
		{
			"a named converge does what an event's does",
			map[string]string{"operation": "converge", "environment": "dev", "unit": "a"},
			Event{Name: "workflow_dispatch", SHA: "abc"},
			Job{Requests: []Request{{Operation: params.Converge, Environment: "dev", Call: &convergeCall{Request: &converge.Request{ApplyRequest: commit, Units: []string{"a"}}}, Trust: abc, Settings: repo}}},
		},
		{
			"converge applies nothing with authored false",
			map[string]string{"operation": "converge", "authored": "false", "environment": "dev", "unit": "a", "units": "b, a,"},
			Event{Name: "push", SHA: "abc"},
			Job{Requests: []Request{{Operation: params.Converge, Environment: "dev", Call: &convergeCall{Request: &converge.Request{Trigger: startpolicy.Routine, ApplyRequest: apply.Request{Target: dev, Default: true}, Units: []string{"b", "a"}}}, Trust: abc, Settings: repo}}},
		},
		{
			"a rollback is deployed",
			map[string]string{"operation": "rollback", "environment": "dev", "unit": "a", "rollback-revision": "r", "reason": "why"},
			Event{Name: "workflow_dispatch", SHA: "abc"},
			Job{Requests: []Request{
				{Operation: params.Rollback, Environment: "dev", Call: &rollbackCall{Request: &rollback.Request{Target: dev, Selection: rollback.Selection{Units: []string{"a"}, ToDesiredRevision: "r", Reason: "why"}}}, Trust: abc, Settings: repo},
				{Operation: params.Converge, Environment: "dev", Call: &convergeCall{Request: &converge.Request{ApplyRequest: apply.Request{Target: dev}}}, Trust: abc, Settings: repo},
			}},
		},
		{
			"named verify fails on drift",
			map[string]string{"operation": "verify", "environment": "dev", "unit": "a"},
			Event{Name: "schedule", SHA: "abc"},
			Job{Requests: []Request{{Operation: params.Verify, Environment: "dev", Call: &verifyCall{Request: &reconcile.VerifyRequest{Target: dev, Units: []string{"a"}}}, Trust: abc, Settings: repo, Reporting: Reporting{FailOn: params.FailOn{Drift: true}}}}},
		},
		{
			"unused inputs cause warnings",
			map[string]string{"operation": "promote", "from-environment": "a", "to-environment": "b", "files": "f", "refresh": "false", "comment-mode": "off", "package-source": "git", "git-author-name": "N"},
			Event{Name: "push", SHA: "abc"},
			Job{
				Requests: []Request{{Operation: params.Promote, Environment: "b", Call: &promoteCall{Request: &promote.Request{From: "a", To: "b", Files: []string{"f"}, SpecificationRevision: "abc"}}, Trust: abc, Settings: params.Settings{Directory: "/repo", Author: gitstate.Identity{Name: "N"}}}},
				Warnings: []string{
					`input "refresh" is ignored: the operation promote does not use it`,
					`input "comment-mode" is ignored: the operation promote does not use it`,
					`input "package-source" is ignored: this version of the action does not use it`,
				},
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			got, err := parse(tt.inputs, tt.event)
			if err != nil {
				t.Fatal(err)
			}
			if tt.inputs["fail-on"] == "" {
				for i := range tt.want.Requests {
					tt.want.Requests[i].FailOn.Unpublished, tt.want.Requests[i].FailOn.Stuck = true, true
				}
			}
			for i := range tt.want.Requests {
				tt.want.Requests[i].FailOn.OutdatedTemplate = tt.event.Name == "schedule"
			}
			if diff := cmp.Diff(tt.want, got, wholeCalls); diff != "" {
				t.Errorf("job (-want +got):\n%s", diff)
			}
		})
	}
}

func TestForeignPullRequests(t *testing.T) {
	t.Parallel()
	full := func(op params.Operation, dry string) map[string]string {
		return map[string]string{"operation": string(op), "environment": "dev", "unit": "u", "from-environment": "a", "to-environment": "b", "rollback-revision": "r", "reason": "r", "dry": dry}
	}
	tests := []struct {
		op      params.Operation
		dry     string
		allowed bool
	}{
		{params.Prepare, "", true}, {params.Plan, "", true}, {params.Apply, "true", true},
		{params.Apply, "", false}, {params.Converge, "", false}, {params.Reconcile, "", false}, {params.Verify, "", false}, {params.Rollback, "true", false}, {params.Promote, "true", false},
	}
	for _, tt := range tests {
		inputs := full(tt.op, tt.dry)
		for _, name := range unusedBy(tt.op, inputs) {
			delete(inputs, name)
		}
		if tt.op == params.Apply || tt.op == params.Promote {
			inputs["files"] = "f"
		}
		inputs["allow-unknown-source"] = "true" // is not for forks
		job, err := parse(inputs, Event{Name: "pull_request_target", Proposal: fork})
		switch {
		case tt.allowed && (err != nil || job.Requests[0].Untrusted == nil):
			t.Errorf("%s: error %v, want a static request", tt.op, err)
		case !tt.allowed && err == nil:
			t.Errorf("%s is not refused", tt.op)
		}
		if _, err := parse(inputs, Event{Name: "pull_request", Proposal: own}); err != nil {
			t.Errorf("%s of the repository's own pull request: %v", tt.op, err)
		}
	}
}

func TestSecretsDoNotShow(t *testing.T) {
	t.Parallel()
	req := Request{Settings: params.Settings{Token: "hunter2"}}
	encoded, err := json.Marshal(req)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{fmt.Sprint(req), fmt.Sprintf("%+v", req), fmt.Sprintf("%#v", req), fmt.Sprintf("%q", req.Token), string(encoded)} {
		if strings.Contains(text, "hunter2") {
			t.Errorf("the secret shows in %s", text)
		}
	}
	if got := req.Token.Reveal(); got != "hunter2" {
		t.Errorf("Reveal = %q", got)
	}
}

// wholeCalls compares the unexported parts of a Call too.
var wholeCalls = cmp.Exporter(func(reflect.Type) bool { return true })
