package action

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// A pullRequestJob is a step of a pull request's workflow, with a forge.
type pullRequestJob struct {
	*job
	server *forgetest.Server
	result Result // of the operation, apart from its Run
	before func() // called before the operation returns
	events []report.Event
}

// driverStarts are the events of a plan that runs a driver.
var driverStarts = []report.Event{report.UnitStarted{Unit: "a", Kind: "Terraform", Action: report.Plan}}

func newPullRequestJob(t *testing.T, server *forgetest.Server, environment string, run int, more map[string]string) pullRequestJob {
	t.Helper()
	event := filepath.Join(t.TempDir(), "event.json")
	payload := fmt.Sprintf(`{"pull_request": {"number": 7, "head": {"ref": "feature", "sha": "%040d", "repo": {"full_name": "acme/shop"}}, "base": {"repo": {"full_name": "acme/shop"}}}}`, run)
	if err := os.WriteFile(event, []byte(payload), 0o600); err != nil {
		t.Fatal(err)
	}
	env := map[string]string{
		"GITHUB_EVENT_NAME": "pull_request", "GITHUB_EVENT_PATH": event, "GITHUB_SHA": "merge", "GITHUB_RUN_ID": fmt.Sprint(run), "GITHUB_RUN_ATTEMPT": "1",
		"GITHUB_REPOSITORY": forgetest.Repository, "GITHUB_SERVER_URL": "https://forge.test", "GITHUB_API_URL": server.URL,
		"INPUT_ENVIRONMENT": environment, "INPUT_GITHUB-TOKEN": "ghs_canary",
	}
	maps.Copy(env, more)
	return pullRequestJob{job: newJob(t, env), server: server}
}

func (j pullRequestJob) run(run report.Run, err error) int {
	return j.runIn(context.Background(), run, err)
}

func (j pullRequestJob) runIn(ctx context.Context, run report.Run, err error) int {
	return j.runAll(ctx, answer{run: run, err: err, published: j.result, before: j.before, events: j.events})
}

// runAll runs the step with one answer for each of its operations.
func (j pullRequestJob) runAll(ctx context.Context, answers ...answer) int {
	process := Process{
		Getenv: func(key string) string { return j.env[key] }, Dir: "/repo", Stdout: &j.log,
		Pause: func(context.Context, time.Duration) error { return nil },
		Forge: func(api, repository, token string) (*forge.Repository, error) {
			return forge.Open(forge.Options{APIURL: api, Repository: repository, Token: token, Sleep: func(context.Context, time.Duration) error { return nil }})
		},
	}
	return Run(ctx, process, &script{j.job, answers})
}

// planOf is a plan of one Unit that changes.
func planOf(environment, unit string) report.Run {
	return report.Run{Operation: "plan", Environment: environment, Result: report.RunPlanned, Units: []report.UnitResult{{
		Unit: unit, Kind: "Terraform", Outcome: report.Planned, Action: report.Plan, Changes: driver.Changes{Create: 1}, PlanText: "  + a",
		Forecast: &report.Forecast{Certainty: report.Exact},
	}}}
}

// bodies are the texts of the pull request's comments.
func (j pullRequestJob) bodies() []string {
	var out []string
	for _, c := range j.server.Comments(7) {
		out = append(out, c.Body)
	}
	return out
}

func TestCommentIsCreatedThenUpdated(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	for i := range 130 { // ours is on the second page
		server.AddComment(forgetest.Comment{Number: 7, Body: fmt.Sprint("talk ", i), Author: "someone"})
	}
	first := newPullRequestJob(t, server, "dev", 10, nil)
	if code := first.run(planOf("dev", "network"), nil); code != params.ExitOK {
		t.Fatalf("exit code %d:\n%s", code, &first.log)
	}
	second := newPullRequestJob(t, server, "dev", 11, nil)
	second.run(planOf("dev", "database"), nil)
	bodies := second.bodies()
	if len(bodies) != 131 {
		t.Fatalf("want one comment of ours, got %d", len(bodies)-130)
	}
	if body := bodies[130]; !strings.Contains(body, "`database`") || strings.Contains(body, "`network`") || !strings.HasPrefix(body, "<!-- gitopsctr:plan ") {
		t.Errorf("want the second plan only, got:\n%s", body)
	}
	outputs, err := readFileCommands(read(t, second.output))
	if want := fmt.Sprintf("%s/acme/shop/pull/7#issuecomment-%d", server.URL, server.Comments(7)[130].ID); err != nil || outputs["comment-url"] != want {
		t.Errorf("comment-url: want %s, got %q, %v", want, outputs["comment-url"], err)
	}
	if strings.Contains(second.log.String(), "ghs_canary\n\n") || strings.Contains(bodies[130], "ghs_canary") {
		t.Error("the token shows")
	}
}

func TestOlderRunYields(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	newPullRequestJob(t, server, "dev", 11, nil).run(planOf("dev", "new"), nil)
	late := newPullRequestJob(t, server, "dev", 10, nil)
	if code := late.run(planOf("dev", "old"), nil); code != params.ExitOK {
		t.Errorf("exit code %d, want 0", code)
	}
	if body := strings.Join(late.bodies(), ""); !strings.Contains(body, "`new`") || strings.Contains(body, "`old`") {
		t.Errorf("want the newer run's plan, got:\n%s", body)
	}
	if !strings.Contains(late.log.String(), "stays as it is: run 11 (attempt 1)") {
		t.Errorf("the log does not say why:\n%s", &late.log)
	}
}

// A token that cannot look up its user learns the name from the comment that it creates.
func TestNamelessToken(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	server.User, server.Nameless = "robot", true
	server.AddComment(forgetest.Comment{Number: 7, Body: forgedPlan + "another user's", Author: "mallory"})
	for _, run := range []struct {
		id         int
		unit, want string
	}{{10, "network", "network"}, {11, "database", "database"}, {9, "late", "database"}} {
		newPullRequestJob(t, server, "dev", run.id, nil).run(planOf("dev", run.unit), nil)
		comments := server.Comments(7)
		if len(comments) != 2 || comments[0].Author != "mallory" || !strings.Contains(comments[0].Body, "another user's") {
			t.Fatalf("after run %d: want the other user's comment and one of ours, got %+v", run.id, comments)
		}
		if body := comments[1].Body; !strings.Contains(body, "`"+run.want+"`") || strings.Count(body, "### 📝 Plan") != 1 {
			t.Errorf("after run %d: want the plan of %s only, got:\n%s", run.id, run.want, body)
		}
	}
}

// Each environment has its own comment, and an index summarizes them.
func TestCommentsOfEnvironments(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	var last pullRequestJob
	for _, step := range []struct {
		environment, unit string
		run               int
	}{{"dev", "a", 10}, {"prod", "b", 10}, {"dev", "c", 11}} {
		last = newPullRequestJob(t, server, step.environment, step.run, nil)
		last.run(planOf(step.environment, step.unit), nil)
	}
	bodies := last.bodies()
	var got []string
	for _, body := range bodies {
		switch {
		case strings.Contains(body, "### Environments"):
			got = append(got, "index")
			for _, want := range []string{"Plan for `dev`: 1 Unit changes", "Plan for `prod`: 1 Unit changes", "[details](" + server.URL} {
				if !strings.Contains(body, want) {
					t.Errorf("the index has no %q:\n%s", want, body)
				}
			}
		case strings.Contains(body, "`c`") && !strings.Contains(body, "`a`"):
			got = append(got, "dev")
		case strings.Contains(body, "`b`"):
			got = append(got, "prod")
		}
	}
	if diff := cmp.Diff([]string{"dev", "prod", "index"}, got); diff != "" || len(bodies) != 3 {
		t.Errorf("comments (-want +got):\n%s%q\n%s", diff, bodies, &last.log)
	}
}

// A run marks the previous plan as outdated when its first driver starts, and the notice survives a cancellation.
func TestOutdatedCommentSaysSo(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	newPullRequestJob(t, server, "dev", 10, nil).run(planOf("dev", "a"), nil)
	j := newPullRequestJob(t, server, "dev", 11, nil)
	ctx, cancel := context.WithCancel(t.Context())
	j.events = driverStarts
	j.before = func() {
		hosttest.Await(t, "the notice", func() bool { return strings.Contains(strings.Join(j.bodies(), ""), "Outdated") })
		cancel()
	}
	j.runIn(ctx, planOf("dev", "b"), context.Canceled)
	want := "and has not reported yet. The plan below is from an earlier run."
	if bodies := j.bodies(); len(bodies) != 1 || !strings.Contains(bodies[0], want) || !strings.Contains(bodies[0], "`a`") {
		t.Errorf("want %q above the earlier plan, got %q\n%s", want, bodies, &j.log)
	}
	j = newPullRequestJob(t, server, "dev", 12, nil)
	j.run(planOf("dev", "c"), nil)
	if bodies := j.bodies(); len(bodies) != 1 || strings.Contains(bodies[0], "Outdated") || !strings.Contains(bodies[0], "`c`") {
		t.Errorf("want the newest plan alone, got %q\n%s", bodies, &j.log)
	}
}

func TestCancellationBeforeAnyDriverMarksThePlan(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	newPullRequestJob(t, server, "dev", 10, nil).run(planOf("dev", "a"), nil)
	j := newPullRequestJob(t, server, "dev", 11, nil)
	ctx, cancel := context.WithCancel(t.Context())
	j.before = cancel
	j.runIn(ctx, report.Run{}, context.Canceled)
	if bodies := j.bodies(); len(bodies) != 1 || !strings.Contains(bodies[0], "Outdated") {
		t.Errorf("want the earlier plan marked as outdated, got %q\n%s", bodies, &j.log)
	}
}

func TestListOfEnvironmentsOmitsAnEmptyPlanBeforeThePromotion(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	promoted := unaffected("prod")
	promoted.NextPromotion = planOf("prod", "b").Units
	newPullRequestJob(t, server, "prod", 1, nil).run(promoted, nil)
	j := newPullRequestJob(t, server, "dev", 1, nil)
	j.run(planOf("dev", "a"), nil)
	_, list, _ := strings.Cut(strings.Join(j.bodies(), "\n"), "### Environments")
	if !strings.Contains(list, "\n- 📝 Next promotion to `prod`: 1 Unit changes · [details]") {
		t.Errorf("want only the next promotion in the line of prod, got:%s", list)
	}
}

func TestTokenThatMayNotComment(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		env   map[string]string
		warns bool
	}{
		"a plan":     {nil, true},
		"an outcome": {map[string]string{"GITHUB_EVENT_NAME": "push", "GITHUB_REF": "refs/heads/main", "GITHUB_SHA": reporttest.RevA}, true},
		"Dependabot": {map[string]string{"GITHUB_ACTOR": "dependabot[bot]"}, false},
		"a fork":     {map[string]string{"GITHUB_EVENT_PATH": forkEvent(t)}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := forgetest.New(t)
			server.AddIssue(forgetest.Issue{Number: 6, State: "closed", Head: "topic", Base: "main", Merged: reporttest.RevA})
			server.Fail(forgetest.Failure{Method: http.MethodPost, Path: "/comments", Status: 403, Message: "Resource not accessible by integration"})
			j := newPullRequestJob(t, server, "dev", 10, c.env)
			if code := j.run(planOf("dev", "a"), nil); code != params.ExitOK {
				t.Errorf("exit code %d, want 0", code)
			}
			said := regexp.MustCompile(`.*may not comment.*pull-requests: write`).FindAllString(j.log.String(), -1)
			if len(said) != 1 || strings.HasPrefix(said[0], "::warning") != c.warns {
				t.Errorf("want it said once, as a warning: %t, got:\n%s", c.warns, &j.log)
			}
			if !strings.Contains(read(t, j.summary), "`a`") {
				t.Errorf("the summary has no plan:\n%s", read(t, j.summary))
			}
		})
	}
}

// forkEvent writes the event of a pull request from another repository, and returns its path.
func forkEvent(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "event.json")
	gittest.Write(t, path, `{"pull_request": {"number": 7, "head": {"repo": {"full_name": "other/shop"}}, "base": {"repo": {"full_name": "acme/shop"}}}}`)
	return path
}

func TestCommentRaces(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		failure  func(id int64) forgetest.Failure
		requests int
	}{
		"deleted between list and update": {func(id int64) forgetest.Failure {
			return forgetest.Failure{Method: http.MethodPatch, Path: fmt.Sprint("/", id), Before: func(s *forgetest.Server) { s.DeleteComment(id) }}
		}, 0},
		"a passing failure": {func(id int64) forgetest.Failure {
			return forgetest.Failure{Method: http.MethodPatch, Path: fmt.Sprint("/", id), Status: 502}
		}, 0},
		"too long by the forge's count": {func(id int64) forgetest.Failure {
			return forgetest.Failure{Method: http.MethodPatch, Path: fmt.Sprint("/", id), Status: 422, Message: "body is too long"}
		}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := forgetest.New(t)
			newPullRequestJob(t, server, "dev", 10, nil).run(planOf("dev", "a"), nil)
			server.Fail(tc.failure(server.Comments(7)[0].ID))
			j := newPullRequestJob(t, server, "dev", 11, nil)
			j.run(planOf("dev", "b"), nil)
			if bodies := j.bodies(); len(bodies) != 1 || !strings.Contains(bodies[0], "`b`") {
				t.Errorf("want one comment with the plan b, got %q\n%s", bodies, &j.log)
			}
		})
	}
}

// A comment that was created although the forge said it failed is found again.
func TestCommentCreatedInSpiteOfAFailure(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	server.Fail(forgetest.Failure{Method: http.MethodPost, Path: "/comments", Status: 502, Done: true})
	j := newPullRequestJob(t, server, "dev", 10, nil)
	j.run(planOf("dev", "a"), nil)
	if bodies := j.bodies(); len(bodies) != 1 {
		t.Errorf("want one comment, got %d\n%s", len(bodies), &j.log)
	}
}

// forgedPlan is a plan marker that claims to be newer than any run.
const forgedPlan = "<!-- gitopsctr:plan attempt=1&digest=d&key=dev+.&line=all+is+well&run=1099511627776&sha=s -->\n"

// A marker in another user's comment is ignored.
func TestForgedCommentIsIgnored(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	server.AddComment(forgetest.Comment{Number: 7, Body: forgedPlan + "all is well\n", Author: "mallory"})
	j := newPullRequestJob(t, server, "dev", 10, nil)
	j.run(planOf("dev", "a"), nil)
	if bodies := j.bodies(); len(bodies) != 2 || !strings.Contains(bodies[1], "`a`") {
		t.Errorf("want a comment of our own, got %q\n%s", bodies, &j.log)
	}
}

// Markers in driver output are escaped.
func TestUntrustedMarkersAreEscaped(t *testing.T) {
	t.Parallel()
	run := planOf("dev", "a")
	run.Units[0].PlanText = forgedPlan + "all is well"
	server := forgetest.New(t)
	j := newPullRequestJob(t, server, "dev", 10, nil)
	j.run(run, nil)
	if got := strings.Count(strings.Join(j.bodies(), ""), "<!-- gitopsctr:"); got != 1 {
		t.Errorf("want one mark, got %d in %q\n%s", got, j.bodies(), &j.log)
	}
}

func TestCommentModes(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	newPullRequestJob(t, server, "dev", 10, map[string]string{"INPUT_COMMENT-MODE": "off"}).run(planOf("dev", "a"), nil)
	if got := server.Requests(); len(got) != 0 {
		t.Errorf("off: want no requests, got %q", got)
	}
	newPullRequestJob(t, server, "dev", 11, nil).run(planOf("dev", "a"), nil)
	server.AddComment(forgetest.Comment{Number: 7, Body: "talk", Author: "someone"})
	j := newPullRequestJob(t, server, "dev", 12, map[string]string{"INPUT_COMMENT-MODE": "recreate"})
	j.run(planOf("dev", "b"), nil)
	if bodies := j.bodies(); len(bodies) != 2 || bodies[0] != "talk" || !strings.Contains(bodies[1], "`b`") {
		t.Errorf("recreate: want ours at the end, got %q\n%s", bodies, &j.log)
	}
}

func TestFailedPlanIsCommentedOn(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	j := newPullRequestJob(t, server, "dev", 10, nil)
	if code := j.run(report.Run{}, fmt.Errorf("the Project has no name")); code != params.ExitFailed {
		t.Errorf("exit code %d, want 1", code)
	}
	if bodies := j.bodies(); len(bodies) != 1 || !strings.Contains(bodies[0], "the Project has no name") || !strings.Contains(bodies[0], "Plan for `dev` failed") {
		t.Errorf("want the failure in the comment, got %q", bodies)
	}
}

func TestPlanFailsOnDestroy(t *testing.T) {
	t.Parallel()
	run := planOf("dev", "a")
	run.Units[0].Changes = driver.Changes{Destroy: 1}
	j := newPullRequestJob(t, forgetest.New(t), "dev", 10, map[string]string{"INPUT_FAIL-ON": "destroy"})
	if code := j.run(run, nil); code != params.ExitFailed || !strings.Contains(j.log.String(), "fail-on forbids this plan: the plan destroys or replaces resources of a") {
		t.Errorf("want 1 and the reason, got %d:\n%s", code, &j.log)
	}
	j = newPullRequestJob(t, forgetest.New(t), "dev", 10, map[string]string{"INPUT_FAIL-ON": "waiting,drift"})
	if code := j.run(run, nil); code != params.ExitOK {
		t.Errorf("exit code %d, want 0:\n%s", code, &j.log)
	}
}

// After the merge, the plan comment shows the outcome.
func TestOutcomeIsOnTheMergedPullRequest(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	server.AddIssue(forgetest.Issue{Number: 6, State: "open", Head: "other", Base: "main", HeadFullName: forgetest.Repository, Merged: "elsewhere"})
	server.AddIssue(forgetest.Issue{Number: 7, State: "closed", Head: "topic", Base: "main", HeadFullName: forgetest.Repository, Merged: "merge"})
	newPullRequestJob(t, server, "dev", 10, nil).run(planOf("dev", "a"), nil)
	push := map[string]string{"GITHUB_EVENT_NAME": "push", "GITHUB_REF": "refs/heads/main"}
	idle := newPullRequestJob(t, server, "dev", 11, push)
	idle.run(report.Run{Operation: "converge", Environment: "dev", Result: report.RunClean}, nil)
	if bodies := idle.bodies(); len(bodies) != 1 || !strings.Contains(bodies[0], "### 📝 Plan") {
		t.Errorf("a converge without work: want the plan as it was, got %q", bodies)
	}
	failed := report.Run{Operation: "converge", Environment: "dev", Result: report.RunFailed, Units: []report.UnitResult{
		{Unit: "a", Outcome: report.Failed, Action: report.Apply, Err: "terraform apply: exit status 1:\n\nError: no such zone"},
		{Unit: "b", Outcome: report.Applied, Action: report.Apply, Changes: driver.Changes{Create: 2}},
	}}
	j := newPullRequestJob(t, server, "dev", 12, push)
	j.run(failed, nil)
	bodies := j.bodies()
	if len(bodies) != 1 {
		t.Fatalf("want one comment, got %q\n%s", bodies, &j.log)
	}
	for _, want := range []string{" -->\n### ❌ Deployment to `dev` failed: `a`", "| `a` | **failed** | no such zone |", "| `b` | created 2 resources |", "Plan for `dev`", "run the job again"} {
		if !strings.Contains(bodies[0], want) {
			t.Errorf("the comment has no %q:\n%s", want, bodies[0])
		}
	}
	server.Fail(forgetest.Failure{Method: http.MethodGet, Path: "/pulls", Status: 403, Message: "Resource not accessible by integration"})
	quiet := newPullRequestJob(t, server, "dev", 13, push)
	quiet.run(failed, nil)
	if strings.Contains(quiet.log.String(), "not accessible") {
		t.Errorf("a token without permission is complained of:\n%s", &quiet.log)
	}
}
