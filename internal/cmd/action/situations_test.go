package action

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

var updateGolden = flag.Bool("update", false, "rewrite the golden files; read them before you commit them")

// A situation is one job of the generated workflow, as the engine reports it.
type situation struct {
	event string
	// plan is the run of the pull request that a push merges.
	plan    *report.Run
	answers []answer
	inputs  map[string]string
}

// Each golden file has all that the job shows on the forge: the comment or the issue, the job summary and the annotations.
func TestSituations(t *testing.T) {
	t.Parallel()
	for name, s := range situations() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := s.shown(t)
			pages, _, _ := strings.Cut(got, "# The annotations")
			if err := errors.Join(reporttest.CheckVocabulary(pages), reporttest.CheckNotices(pages), reporttest.CheckRemedies(pages)); err != nil {
				t.Error(err)
			}
			file := filepath.Join("testdata", "situations", name+".md")
			if *updateGolden {
				if err := os.WriteFile(file, []byte(got), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			if diff := cmp.Diff(strings.Split(read(t, file), "\n"), strings.Split(got, "\n")); diff != "" {
				t.Errorf("%s (-want +got):\n%s", file, diff)
			}
		})
	}
}

// unstable matches the markers that are not for readers, and the current time.
var unstable = regexp.MustCompile(`<!-- gitopsctr:(plan|since) .*\n|20\d\d-\d\d-\d\d \d\d:\d\d UTC`)

// shown runs the job and returns its pages.
func (s situation) shown(t *testing.T) string {
	t.Helper()
	workspace := t.TempDir()
	if err := os.CopyFS(filepath.Join(workspace, ".github/workflows"), os.DirFS("../../../examples/workflows")); err != nil {
		t.Fatal(err)
	}
	server := forgetest.New(t)
	env := map[string]string{"GITHUB_WORKSPACE": workspace, "GITHUB_SHA": reporttest.RevA, "GITOPSCTR_STAGES": "dev prod"}
	if s.plan != nil {
		server.AddIssue(forgetest.Issue{Number: 7, State: "closed", Head: "topic", Base: "main", HeadFullName: forgetest.Repository, Merged: reporttest.RevA})
		newPullRequestJob(t, server, "dev", 1, env).run(*s.plan, nil)
	}
	if s.event != "pull_request" {
		env["GITHUB_EVENT_NAME"], env["GITHUB_REF"] = s.event, "refs/heads/main"
	}
	if s.event == "schedule" {
		env["INPUT_DRIFT-ISSUE"] = "true"
	}
	maps.Copy(env, s.inputs)
	j := newPullRequestJob(t, server, "dev", 2, env)
	j.runAll(t.Context(), s.answers...)

	var b strings.Builder
	for _, body := range j.bodies() {
		fmt.Fprintf(&b, "# The comment\n\n%s\n", body)
	}
	for _, issue := range server.Issues() {
		if issue.Title == "Drift in dev" {
			fmt.Fprintf(&b, "# The %s issue\n\n%s\n", issue.State, issue.Body)
		}
	}
	fmt.Fprintf(&b, "# The job summary\n\n%s# The annotations\n\n", read(t, j.summary))
	for line := range strings.Lines(j.log.String()) {
		if strings.HasPrefix(line, "::error") || strings.HasPrefix(line, "::warning") || strings.HasPrefix(line, "::notice") {
			b.WriteString("    " + line)
		}
	}
	text := unstable.ReplaceAllStringFunc(b.String(), func(match string) string {
		if strings.HasPrefix(match, "<!--") {
			return ""
		}
		return "NOW"
	})
	return regexp.MustCompile(`\(https://forge.test/acme/shop/(commit|blob)/(\w{3})\w+`).ReplaceAllString(text, "($1/$2")
}

func situations() map[string]situation {
	one := func(run report.Run) []answer { return []answer{{run: run}} }
	resized := runOf("plan", report.RunPlanned, planned(resize("app")), resting("db"), resting("dns"))
	many := runOf("plan", report.RunPlanned, append(each(14, func(name string) report.UnitResult { return planned(resize(name)) }),
		planned(migration("migrate")))...)
	idle := answer{run: runOf("converge", report.RunClean, resting("app"), resting("db"))}
	return map[string]situation{
		"pull_request_small_change":   {event: "pull_request", answers: one(resized)},
		"pull_request_replacement":    {event: "pull_request", answers: one(replacement())},
		"pull_request_shared_mistake": {event: "pull_request", answers: one(runOf("plan", report.RunFailed, each(9, mistaken)...))},
		"pull_request_removal":        {event: "pull_request", answers: one(runOf("plan", report.RunClean, resting("app"), removed("cache")))},

		"push_deployed": {event: "push", plan: &resized,
			answers: one(runOf("converge", report.RunClean, deployed(resize("app")), resting("db"), released(deployed(migration("web")))))},
		"push_failed": {event: "push", plan: &many,
			answers: one(runOf("converge", report.RunFailed, append(each(14, func(name string) report.UnitResult { return deployed(resize(name)) }),
				failedScript("migrate"))...))},
		"push_blocked": {event: "push", plan: &resized, answers: one(runOf("converge", report.RunFailed, blocked(replace("db")), resting("dns")))},
		"push_held":    {event: "push", answers: one(held())},

		"schedule_no_drift": {event: "schedule", answers: []answer{idle, {run: runOf("verify", report.RunClean, verified("app"), verified("db"))}}},
		"schedule_drift": {event: "schedule", inputs: map[string]string{"INPUT_FAIL-ON": "drift"},
			answers: []answer{idle, {run: runOf("verify", report.RunDrifted, drifted("app"), verified("db"))}}},
		"schedule_repair": {event: "schedule", inputs: map[string]string{"INPUT_REPAIR-DRIFT": "true"}, answers: []answer{repair()}},
		"schedule_failed_deployment": {event: "schedule", answers: []answer{
			{run: runOf("converge", report.RunFailed, resting("db"), failedScript("migrate"))},
			{run: runOf("verify", report.RunWaiting, verified("db"), report.UnitResult{Unit: "migrate", Outcome: report.Waiting,
				Reason: reason.UnverifiedPending.Quoting(reason.ChangedSinceDeployment.List()).And(reason.ConvergeFirst.List())})}}},
	}
}

func runOf(operation report.Operation, result report.Result, units ...report.UnitResult) report.Run {
	return report.Run{Operation: operation, Environment: "dev", Result: result, Units: units, Duration: 42 * time.Second, SourceRevision: reporttest.RevA,
		DesiredBefore: reporttest.RevB, DesiredRevision: reporttest.RevB, ObservedBefore: reporttest.RevC, ObservedRevision: reporttest.RevC}
}

func each(n int, unit func(name string) report.UnitResult) (units []report.UnitResult) {
	for i := range n {
		units = append(units, unit(fmt.Sprintf("app-%02d", i+1)))
	}
	return units
}

func resting(name string) report.UnitResult {
	return report.UnitResult{Unit: name, Kind: "Terraform", Outcome: report.Unchanged, State: report.Clean, SourceDir: "infra/" + name, LastSuccess: time.Unix(1e9, 0),
		Position: report.Position{File: "deployment/environments/dev/units/" + name + ".yaml", Line: 1}}
}

func resize(name string) report.UnitResult {
	u := resting(name)
	u.Reason, u.Tool = reason.Edited.Naming("terraform.variables.size"), "terraform 1.11.4"
	u.Changes = driver.Changes{Update: 1, Resources: []driver.ResourceChange{{Address: "aws_instance.web", Action: "update"}}}
	u.PlanText = "  # aws_instance.web will be updated in-place\n  ~ resource \"aws_instance\" \"web\" {\n      ~ instance_type = \"t3.small\" -> \"t3.large\"\n    }\n"
	return u
}

func replace(name string) report.UnitResult {
	u := resize(name)
	u.Reason = reason.Parse("terraform.variables.engine changed")
	u.Changes = driver.Changes{Replace: 1, Resources: []driver.ResourceChange{{Address: "aws_db_instance.main", Action: "replace", ForcedBy: "engine"}}}
	u.PlanText = "  # aws_db_instance.main must be replaced\n-/+ resource \"aws_db_instance\" \"main\" {\n      ~ engine = \"mysql\" -> \"postgres\" # forces replacement\n    }\n"
	return u
}

func migration(name string) report.UnitResult {
	u := resting(name)
	u.Kind = "Command"
	u.Reason = reason.Parse(u.SourceDir + "/002_add_orders.sql changed")
	u.Changes = driver.Changes{Update: 1, Resources: []driver.ResourceChange{{Address: driver.ScriptAddress, Action: "update"}}}
	u.Changes.Unplanned = "the Unit has no plan command, so its effects are not shown"
	u.PlanText = driver.UnplannedScript + "The Unit has no plan command, so its effects are not shown.\n"
	return u
}

// planned makes a Unit the plan of an edit in its own document.
func planned(u report.UnitResult) report.UnitResult {
	u.Outcome, u.Action, u.Forecast = report.Planned, report.Plan, &report.Forecast{Certainty: report.Exact}
	u.Position.Line, u.Edited = 8, true
	return u
}

func replacement() report.Run {
	follower := func(u report.UnitResult) report.UnitResult {
		u = planned(u)
		u.Edited, u.Producers, u.Reason = false, []string{"db"}, reason.Parse("planned with last values: db.host (known after apply of db)")
		u.Forecast = &report.Forecast{Certainty: report.Approximate,
			Awaited: []report.Awaited{{Value: "db.host", At: "/spec/inputs/HOST", Cause: reason.Parse("known after apply of db")}}}
		return u
	}
	return runOf("plan", report.RunPlanned, follower(resting("app")), planned(replace("db")), resting("dns"), follower(migration("migrate")))
}

func mistaken(name string) report.UnitResult {
	u := planned(resting(name))
	u.Outcome = report.Failed
	u.Err = "terraform plan: exit status 1:\nError: Unsupported argument\n\n  on ../../modules/service/main.tf line 4, in resource \"aws_instance\" \"web\":\n   4:   sise = var.size"
	u.ToolErrAt = report.Position{File: "modules/service/main.tf", Line: 4}
	return u
}

func removed(name string) report.UnitResult {
	return report.UnitResult{Unit: name, Kind: "Terraform", Outcome: report.Unchanged, State: report.Clean, SourceDir: "infra/" + name, Forecast: &report.Forecast{Certainty: report.Exact},
		DeleteWith: &remedy.Remedy{Operation: remedy.Delete, Environment: "dev", Kind: "unit", Name: name, UID: "d1-0123"},
		PlanText:   "  # aws_instance.cache will be destroyed\n  - resource \"aws_instance\" \"cache\" {}\n"}
}

func deployed(u report.UnitResult) report.UnitResult {
	u.Outcome, u.Action, u.Reason, u.Duration = report.Applied, report.Apply, reason.SpecChanged.List(), 12*time.Second
	return u
}

func released(u report.UnitResult) report.UnitResult {
	u.Release, u.PlanText = report.ReleaseName{Revision: reporttest.RevA, Subject: "Add orders (#7)"}, "uploaded 12 files\n"
	u.Changes.Unplanned = ""
	return u
}

func failedScript(name string) report.UnitResult {
	u := resting(name)
	u.Outcome, u.State, u.Action, u.LastFailure = report.Failed, report.Ready, report.Apply, &report.FailedAttempt{Dirty: true}
	u.Err = "apply: exit status 1:\napplying 002_add_orders\nERROR: relation orders already exists"
	return u
}

func blocked(u report.UnitResult) report.UnitResult {
	u.Outcome, u.State, u.Action, u.NeededApproval = report.Blocked, report.Ready, report.Apply, u.Unit+":0123456789abcdef"
	u.Err = "blocked: the plan has changes that were not reviewed\n  replace aws_db_instance.main: not in the reviewed plan\n" +
		(&planreview.ApprovalError{Code: u.NeededApproval}).Error()
	return u
}

func held() report.Run {
	run := runOf("converge", report.RunHeld, deployed(resize("billing")), resting("orders"))
	run.LeftOut = []report.LeftOut{{Service: "orders", Units: []string{"orders"}, OnHold: true, Reason: "it is held (loses orders)",
		Because: holds.List{{By: "kim", Reason: "loses orders", At: time.Date(2026, 12, 30, 9, 0, 0, 0, time.UTC)}}.Explain("it is on hold"),
		Remedy:  &remedy.Remedy{Operation: remedy.LiftHold, Environment: "dev", Holds: []string{"1a2b3c4d"}}}}
	run.Problems = []report.Problem{run.LeftOut[0].Problem()}
	return run
}

func verified(name string) report.UnitResult {
	u := resting(name)
	u.Outcome, u.Action = report.Verified, report.Verify
	return u
}

func drifted(name string) report.UnitResult {
	u := resize(name)
	u.Outcome, u.Action, u.Reason = report.Drifted, report.Verify, reason.Drifted.With("1 to update")
	return u
}

func repair() answer {
	app := deployed(resize("app"))
	app.Reason = reason.Parse("repairing drift")
	a := answer{run: runOf("converge", report.RunClean, app, resting("db"))}
	a.published.Drift, a.published.Repaired = new(runOf("verify", report.RunClean, verified("app"), verified("db"))), []string{"app"}
	return a
}
