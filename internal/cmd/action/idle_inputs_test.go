package action

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

var inputAnnotation = regexp.MustCompile(`(?m)^::(warning|error).*input ".*`)

// runStep runs a step on main with inputs of the form NAME=VALUE, and returns its job and its exit code. All its operations succeed.
func runStep(t *testing.T, event, payload, inputs string) (*job, int) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "event.json")
	if err := os.WriteFile(file, []byte(`{`+payload+`"repository": {"full_name": "acme/shop", "default_branch": "main"}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	j := newJob(t, map[string]string{"GITHUB_EVENT_NAME": event, "GITHUB_EVENT_PATH": file, "GITHUB_REF": "refs/heads/main", "GITHUB_SHA": "abc",
		"GITOPSCTR_STAGES": "dev"})
	process := Process{Getenv: func(name string) string { return j.env[name] }, Dir: "/repo", Stdout: &j.log}
	for input := range strings.FieldsSeq(inputs) {
		name, value, _ := strings.Cut(input, "=")
		name = inputPrefix + strings.ToUpper(name)
		j.env[name] = value
		process.Environ = append(process.Environ, name+"="+value)
	}
	clean := answer{run: report.Run{Operation: report.OpConverge, Result: report.RunClean}}
	return j, Run(t.Context(), process, &script{j, []answer{clean, clean}})
}

// pullInto returns the part of a payload with a pull request. more has further fields, each followed by a comma.
func pullInto(base, more string) string {
	return `"pull_request": {` + more + `"number": 7, "head": {"ref": "topic", "sha": "h", "repo": {"full_name": "acme/shop"}},
		"base": {"ref": "` + base + `", "sha": "b", "repo": {"full_name": "acme/shop"}}},`
}

const mergedPull = `"state": "closed", "merged": true,`

func TestStepSaysWhichInputItIgnores(t *testing.T) {
	t.Parallel()
	const (
		dev      = "environment=dev "
		converge = dev + "operation=converge "
		promote  = "operation=promote to-environment=prod "
		deliver  = dev + "operation=deliver "
		rollback = dev + "operation=rollback rollback-revision=v1 reason=errors "
		refusal  = `^::error.*cannot be used with the operation deliver`
	)
	for name, test := range map[string]struct {
		event, payload, inputs string
		// want matches the only annotation about an input, or is "" if there must be none.
		want string
	}{
		"dry-run":                     {"push", "", dev + "dry-run=true", `^::error.*"dry-run" is a flag.*set operation to plan`},
		"with an underscore":          {"push", "", converge + "dry_run=true", `^::error.*"dry_run" is a flag`},
		"dry-run of a rollback":       {"push", "", dev + "operation=rollback dry-run=true", `^::error.*use the input dry`},
		"dry-run of a reconcile":      {"push", "", dev + "operation=reconcile unit=a dry-run=true", `^::error.*use the input plan`},
		"dry-run of a stage's job":    {"push", "", deliver + "dry-run=true", `^::error.*"dry-run" is a flag`},
		"a flag that is false":        {"push", "", converge + "dry-run=false", ""},
		"a flag of another operation": {"push", "", dev + "operation=plan dry_run=true release=v2", ""},
		"a flag beside its input":     {"push", "", promote + "release=v2 source-desired-revision=v2", ""},
		"release":                     {"push", "", promote + "release=v2", `^::error.*use the input source-desired-revision`},
		"hotfix":                      {"push", "", promote + "hotfix=fix", `^::error.*use the input specification-revision`},
		"settings":                    {"push", "", promote + "settings=true", `^::error.*set source-desired-revision to last`},
		"to":                          {"push", "", dev + "operation=rollback to=previous", `^::error.*use the input rollback-revision`},
		"fail-on-destroy":             {"push", "", dev + "fail-on=drift,stuck fail-on-destroy=true", `^::error.*add destroy to the input fail-on`},
		"beside fail-on: destroy":     {"push", "", dev + "fail-on=stuck,destroy fail-on-destroy=true", ""},
		"a flag that limits nothing":  {"push", "", dev + "repository=acme/shop", ""},
		"a misspelt plan-check":       {"push", "", dev + "plan-checks=conftest", `^::error.*did you mean "plan-check"`},
		"a misspelt reviewed-plan":    {"push", "", dev + "reviewed_plan=require", `^::error.*did you mean "reviewed-plan"`},

		"stacks":                  {"push", "", rollback + "stacks=orders", `^::error.*input "stacks" does not exist.*did you mean "services"`},
		"stack":                   {"push", "", rollback + "stack=orders", `^::error.*did you mean "services"`},
		"stacks beside services":  {"push", "", rollback + "stacks=orders services=billing", `^::error.*input "stacks" does not exist`},
		"deliver with stacks":     {"push", "", deliver + "stacks=a", `^::error.*input "stacks" does not exist`},
		"two choices of the tool": {"push", "", dev + "terraform-version=1.9.8 opentofu-version=1.9.0", `^::error.*cannot be used together with opentofu-version`},

		"deliver with dry":              {"push", "", deliver + "dry=true", refusal},
		"deliver with documents-only":   {"push", "", deliver + "documents-only=true", refusal},
		"deliver with units":            {"push", "", deliver + "units=a", refusal},
		"deliver with desired-revision": {"push", "", deliver + "desired-revision=d", refusal},
		"route with dry":                {"push", "", "operation=route dry=true", `^::error.*cannot be used with the operation route`},
		"deliver with drift-issue":      {"push", "", deliver + "drift-issue=true", `^::warning.*"drift-issue" is ignored`},
		"deliver with the inputs of its operations": {"push", "",
			deliver + "dry=false require-proven-source=true reviewed-plan=require rollback-revision=r previewed-effects=e max-steps=9", ""},

		"inputs for the night on a push":      {"push", "", dev + "drift-issue=true repair-drift=true", ""},
		"and on a pull request":               {"pull_request", pullInto("main", ""), dev + "drift-issue=true repair-drift=true", ""},
		"but not with an operation":           {"push", "", converge + "drift-issue=true", `^::warning.*"drift-issue" is ignored`},
		"an input of no default operation":    {"push", "", dev + "rebuild=true", `^::warning.*"rebuild" is ignored`},
		"a strict input of another event":     {"push", "", dev + "documents-only=true", `^::error.*cannot be used with the operation converge`},
		"a converge after a merge":            {"pull_request", pullInto("main", mergedPull), converge, `^::warning.*"authored" is not set`},
		"into the named source branch":        {"pull_request", pullInto("live", mergedPull), converge + "source-branch=live", `^::warning.*"authored"`},
		"with authored":                       {"pull_request", pullInto("main", mergedPull), converge + "authored=true", ""},
		"with authored set to false":          {"pull_request", pullInto("main", mergedPull), converge + "authored=false", ""},
		"with files":                          {"pull_request", pullInto("main", mergedPull), converge + "files=preview", ""},
		"after a merge into a desired branch": {"pull_request", pullInto("gitopsctr/desired/dev", mergedPull), converge, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			j, code := runStep(t, test.event, test.payload, test.inputs)
			got := strings.Join(inputAnnotation.FindAllString(j.log.String(), -1), "\n")
			if (got == "") != (test.want == "") || strings.Contains(got, "\n") || !regexp.MustCompile(test.want).MatchString(got) {
				t.Errorf("want %q, got %q", test.want, got)
			}
			refused := strings.HasPrefix(test.want, "^::error")
			if refused != (code == params.ExitUsage) || (refused && len(j.requests) > 0) {
				t.Errorf("want a refusal: %t, got the exit code %d after %d operations", refused, code, len(j.requests))
			}
		})
	}
}

func TestNamedConvergeLooksForDriftAtNight(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		event, inputs string
		verifies      bool
	}{
		{"schedule", "fail-on=stuck,drift", true},
		{"schedule", "fail-on=drift units=a", true},
		{"schedule", "fail-on=stuck", false},
		{"workflow_dispatch", "fail-on=drift", false},
		{"push", "fail-on=drift", false},
	} {
		j, _ := runStep(t, test.event, "", "environment=dev operation=converge "+test.inputs)
		last := j.requests[len(j.requests)-1]
		check, verifies := last.Call.(*verifyCall)
		if verifies != test.verifies || (verifies && (!last.FailOn.Drift || !check.Request.SkipUnverifiable)) {
			t.Errorf("%+v: got the operation %s with %+v", test, last.Operation, last.Call)
		}
	}
}

func TestAdviceForAClosedPullRequest(t *testing.T) {
	t.Parallel()
	for payload, want := range map[string]string{
		pullInto("main", mergedPull):                  `set operation to converge and authored to "true", in a job that runs only for merged pull requests`,
		pullInto("gitopsctr/desired/dev", mergedPull): "set operation to converge",
		pullInto("main", `"state": "closed",`):        "nothing to plan",
	} {
		if j, _ := runStep(t, "pull_request", payload, "environment=dev"); !strings.Contains(j.log.String(), want+"\n") {
			t.Errorf("want a line that ends with %q, got:\n%s", want, &j.log)
		}
	}
}

func TestPlanOfAStackedPullRequestIsForTheBaseOfItsStack(t *testing.T) {
	t.Parallel()
	for stack, want := range map[string]string{`{"base": {"ref": "main", "sha": "m"}}`: "main", "null": "lower"} {
		j, _ := runStep(t, "pull_request", pullInto("lower", `"stack": `+stack+`,`), "environment=dev")
		plan, ok := j.requests[0].Call.(*planCall)
		if !ok || plan.Base != want {
			t.Errorf("stack %s: want the base %s, got %+v", stack, want, j.requests[0].Call)
		}
	}
}
