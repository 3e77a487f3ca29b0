package notify_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/notify"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// job returns the Notifier of a workflow run for dev.
func job(server *forgetest.Server, runID int64) notify.Notifier {
	return notify.Notifier{
		Open: func() (*forge.Repository, error) {
			return forge.Open(forge.Options{APIURL: server.URL, Repository: forgetest.Repository})
		},
		Environment: "dev", Directory: ".", RunID: runID, Attempt: 1,
		Pause: func(context.Context, time.Duration) error { return nil },
		Log:   func(string) {},
	}
}

// runOf returns a run of dev. Each word of units is NAME=OUTCOME, and the last outcome decides the result.
func runOf(operation report.Operation, units string) report.Run {
	outcomes := map[string]struct {
		unit report.UnitResult
		run  report.Result
	}{
		"unchanged": {report.UnitResult{Outcome: report.Unchanged}, report.RunClean},
		"planned":   {report.UnitResult{Outcome: report.Planned, Changes: driver.Changes{Update: 1}}, report.RunPlanned},
		"applied":   {report.UnitResult{Outcome: report.Applied, Changes: driver.Changes{Update: 1}}, report.RunClean},
		"failed":    {report.UnitResult{Outcome: report.Failed}, report.RunFailed},
		"verified":  {report.UnitResult{Outcome: report.Verified}, report.RunClean},
		"drifted":   {report.UnitResult{Outcome: report.Drifted, Changes: driver.Changes{Update: 1}}, report.RunDrifted},
	}
	run := report.Run{Operation: operation, Environment: "dev", Result: report.RunFailed}
	for word := range strings.FieldsSeq(units) {
		name, outcome, _ := strings.Cut(word, "=")
		unit := outcomes[outcome].unit
		unit.Unit = name
		run.Units = append(run.Units, unit)
		run.Result = outcomes[outcome].run
	}
	return run
}

// headOf returns the head commit of a pull request, and mergeOf the commit that merges it.
func headOf(number int) string  { return fmt.Sprintf("a%039d", number) }
func mergeOf(number int) string { return fmt.Sprintf("b%039d", number) }

func pullRequest(number int) forgetest.Issue {
	return forgetest.Issue{Number: number, State: "open", Head: "topic", HeadSHA: headOf(number), HeadFullName: forgetest.Repository, Base: "main"}
}

func mergedPullRequest(number int) forgetest.Issue {
	pull := pullRequest(number)
	pull.State, pull.Merged = "closed", mergeOf(number)
	return pull
}

func beginPlan(t *testing.T, n notify.Notifier, number int) *notify.PlanComment {
	t.Helper()
	comment, err := n.BeginPlan(t.Context(), notify.PullRequest{Number: number, Head: headOf(number)})
	mustSucceed(t, err)
	return comment
}

func postPlan(t *testing.T, n notify.Notifier, number int, units string) {
	t.Helper()
	_, err := beginPlan(t, n, number).Finish(t.Context(), runOf("plan", units))
	mustSucceed(t, err)
}

// forbid makes the next request with a method and the end of a path fail for lack of a permission.
func forbid(server *forgetest.Server, method, path string) {
	server.Fail(forgetest.Failure{Method: method, Path: path, Status: http.StatusForbidden, Message: "Resource not accessible by integration"})
}

// commentsOn returns the text of all comments on a pull request.
func commentsOn(server *forgetest.Server, number int) string {
	var text strings.Builder
	for _, c := range server.Comments(number) {
		text.WriteString(c.Body)
	}
	return text.String()
}

func mustSucceed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wantText checks that got contains want, or is empty like it.
func wantText(t *testing.T, want, got string) {
	t.Helper()
	if !strings.Contains(got, want) || (want == "" && got != "") {
		t.Errorf("want %q, got %q", want, got)
	}
}

// wantError checks that err contains want, or is nil if that is empty.
func wantError(t *testing.T, want string, err error) {
	t.Helper()
	if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("want the error %q, got %v", want, err)
	}
}
