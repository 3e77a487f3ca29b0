package notify_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/notify"
)

const driftMark = "<!-- gitopsctr:drift key=dev+. -->\n"

func checkOf(units string) notify.DriftCheck { return notify.DriftCheck{Run: runOf("verify", units)} }

func partialCheckOf(units string) notify.DriftCheck {
	return notify.DriftCheck{Run: runOf("verify", units), Partial: true}
}

func statesOf(server *forgetest.Server) string {
	var states []string
	for _, issue := range server.Issues() {
		states = append(states, issue.State)
	}
	return strings.Join(states, " ")
}

func TestDriftIssueIsOpenWhileAUnitHasDrifted(t *testing.T) {
	t.Parallel()
	type checks = []notify.DriftCheck
	// An earlier release wrote this issue, so it does not list its Units.
	old := forgetest.Issue{State: "open", Author: "github-actions[bot]", Body: driftMark}
	byUser, ofProd := old, old
	byUser.Author = "visitor"
	ofProd.Body = strings.Replace(driftMark, "dev", "prod", 1)
	drift := checkOf("db=verified app=drifted")
	repaired := checkOf("app=verified")
	repaired.Repaired = runOf("converge", "app=applied").Units
	for _, test := range []struct {
		name   string
		issues []forgetest.Issue
		checks checks
		want   string
	}{
		{"a clean check opens none", nil, checks{checkOf("app=verified")}, ""},
		{"repeated drift opens one", nil, checks{drift, drift}, "open"},
		{"a clean check closes it", nil, checks{drift, checkOf("app=verified")}, "closed"},
		{"so does a check of only the drifted Unit", nil, checks{drift, partialCheckOf("app=verified")}, "closed"},
		{"so does the removal of that Unit", nil, checks{drift, checkOf("db=verified")}, "closed"},
		{"a check of other Units does not", nil, checks{drift, partialCheckOf("db=verified")}, "open"},
		{"nor does a failed check of the Unit", nil, checks{drift, checkOf("app=failed")}, "open"},
		{"nor does a run that checked nothing", nil, checks{drift, checkOf("")}, "open"},
		{"a repair leaves a closed issue", nil, checks{repaired}, "closed"},
		{"an issue without a list outlasts a partial check", []forgetest.Issue{old}, checks{partialCheckOf("app=verified")}, "open"},
		{"and a failed check", []forgetest.Issue{old}, checks{checkOf("app=failed")}, "open"},
		{"but not a clean check of all Units", []forgetest.Issue{old}, checks{checkOf("app=verified")}, "closed"},
		{"duplicates are closed", []forgetest.Issue{old, old}, checks{drift}, "open closed"},
		{"the issue of a user stays", []forgetest.Issue{byUser}, checks{checkOf("app=verified")}, "open"},
		{"the issue of another environment stays", []forgetest.Issue{ofProd}, checks{checkOf("app=verified")}, "open"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			server := forgetest.New(t)
			for i, issue := range test.issues {
				issue.Number = i + 1
				server.AddIssue(issue)
			}
			for _, check := range test.checks {
				mustSucceed(t, job(server, 1).UpdateDriftIssue(t.Context(), check))
			}
			if got := statesOf(server); got != test.want {
				t.Errorf("want the issues %q, got %q", test.want, got)
			}
		})
	}
}

func TestDriftIssueKeepsItsPlansUntilThereIsNewDrift(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	n := job(server, 1)
	mustSucceed(t, n.UpdateDriftIssue(t.Context(), checkOf("app=drifted")))
	before := server.Issues()[0].Body
	mustSucceed(t, n.UpdateDriftIssue(t.Context(), partialCheckOf("db=verified")))
	if got := server.Issues()[0].Body; got != before {
		t.Errorf("want %q, got %q", before, got)
	}
	mustSucceed(t, n.UpdateDriftIssue(t.Context(), partialCheckOf("db=drifted")))
	wantText(t, "`db`", server.Issues()[0].Body)
}

func TestDriftIssueWhoseCreationFails(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		failure     forgetest.Failure
		issues, err string
	}{
		"the token lacks the permission": {forgetest.Failure{Status: http.StatusForbidden}, "", "give the job issues: write"},
		"the request is lost":            {forgetest.Failure{Status: http.StatusBadGateway}, "", "502"},
		"only the response is lost":      {forgetest.Failure{Status: http.StatusBadGateway, Done: true}, "open", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := forgetest.New(t)
			test.failure.Method, test.failure.Path = http.MethodPost, "/issues"
			server.Fail(test.failure)
			wantError(t, test.err, job(server, 1).UpdateDriftIssue(t.Context(), checkOf("app=drifted")))
			wantText(t, test.issues, statesOf(server))
		})
	}
}
