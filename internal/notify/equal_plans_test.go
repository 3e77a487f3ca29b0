package notify_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/notify"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// tenantRun returns a plan that changes one attribute. These words stand for other plans: failed, loss and long.
func tenantRun(environment, change string) report.Run {
	run := runOf("plan", "app=planned")
	u := &run.Units[0]
	switch change {
	case "failed":
		run = runOf("plan", "app=failed")
	case "loss":
		u.Changes.Replace = 1
	case "long":
		change = strings.Repeat("a=1\n      ~ ", 20_000)
	}
	u.Kind, u.PlanText = "Terraform", "  # db.main will be updated in-place\n      ~ "+strings.ReplaceAll(change, "=", " = ")+"\n"
	run.Environment = environment
	return run
}

// postTenants posts plans on pull request 1. Each word of jobs is ENVIRONMENT:CHANGE. "|" starts a new run, and "," a new attempt.
// The change "started" only marks the plan as outdated, and "deployed" posts an outcome.
func postTenants(t *testing.T, server *forgetest.Server, jobs string) {
	t.Helper()
	n := job(server, 1)
	for word := range strings.FieldsSeq(jobs) {
		var change string
		n.Environment, change, _ = strings.Cut(word, ":")
		switch {
		case word == "|":
			n.RunID++
		case word == ",":
			n.Attempt++
		case change == "started":
			comment := beginPlan(t, n, 1)
			comment.Event(report.UnitStarted{Unit: "app"})
			comment.KeepsRecord(t.Context()) // waits for the notice
		case change == "deployed":
			run := runOf("converge", "app=applied")
			run.Environment = n.Environment
			_, err := n.PostOutcome(t.Context(), notify.Deployment{Run: run, Merged: forge.Merge{Number: 1, Head: headOf(1)}})
			mustSucceed(t, err)
		default:
			comment, run := beginPlan(t, n, 1), tenantRun(n.Environment, change)
			mustSucceed(t, comment.Attach(changeset.NewRecord(n.Environment), &run))
			_, err := comment.Finish(t.Context(), run)
			mustSucceed(t, err)
		}
	}
}

var (
	indexWord = regexp.MustCompile("`[a-d]`|(?m)^ *-|same plan|only in values|differs")
	markerKey = regexp.MustCompile(`^<!-- gitopsctr:plan .*key=(\w+)`)
)

// readTenants returns the names and the verdicts in the index, and the environments whose comments are folded.
func readTenants(server *forgetest.Server) (index, folded string) {
	for _, c := range server.Comments(1) {
		switch key := markerKey.FindStringSubmatch(c.Body); {
		case key == nil:
			index = strings.Join(indexWord.FindAllString(c.Body, -1), " ")
		case strings.Contains(c.Body, "<details><summary>Show the plan"):
			folded += key[1]
		}
	}
	return strings.NewReplacer("`", "", "  -", ">").Replace(index), folded
}

func TestEqualPlansAreListedOnceAndFolded(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ jobs, index, folded string }{
		"equal plans":                {"b:x=1 a:x=1 c:x=1", "- b same plan a c", "ac"},
		"an odd plan is first":       {"a:x=1 b:x=1 c:y=1", "- c differs - a same plan b", "b"},
		"no plan is like another":    {"a:x=1 b:y=1", "- a - b", ""},
		"other values":               {"a:x=1 b:x=1 c:x=2 d:y=1", "- d differs - only in values > c > a same plan b", "b"},
		"losses":                     {"a:loss b:loss", "- a same plan b", ""},
		"failures":                   {"a:x=1 b:x=1 c:failed d:failed", "- c - d - a same plan b", "b"},
		"cut plans":                  {"a:long b:long", "- a - b", ""},
		"the plan of another run":    {"a:x=1 | b:x=1", "- a same plan b", ""},
		"an outdated plan":           {"a:x=1 b:x=1 | a:started", "- a - b", "b"},
		"a re-run changes the first": {"a:x=1 b:x=1 c:x=1 , a:y=1", "- a differs - b same plan c", "bc"},
		"a re-run changes a value":   {"a:x=1 b:x=1 , b:x=2", "- only in values > a > b", ""},
		"a re-run makes it equal":    {"a:x=1 b:y=1 , b:x=1", "- a same plan b", "b"},
		"a re-run changes nothing":   {"a:x=1 b:x=1 , a:x=1", "- a same plan b", "b"},
		"an outcome":                 {"a:x=1 b:x=1 c:x=1 | a:deployed | d:failed", "- a - d - b same plan c", "bc"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := forgetest.New(t)
			server.AddIssue(pullRequest(1))
			postTenants(t, server, c.jobs)
			if index, folded := readTenants(server); index != c.index || folded != c.folded {
				t.Errorf("want the index %q and %q folded, got %q and %q", c.index, c.folded, index, folded)
			}
		})
	}
}

func TestFoldedCommentHasItsRecordAndNamesNoOtherPlan(t *testing.T) {
	t.Parallel()
	planned, merged := forgetest.New(t), forgetest.New(t)
	planned.AddIssue(pullRequest(1))
	postTenants(t, planned, "acme:x=1 dev:x=1")
	body := planned.Comments(1)[1].Body
	if !strings.Contains(body, "Show the plan") || strings.Contains(body, "acme") {
		t.Fatalf("want a folded plan that stays true after a re-run of acme, got:\n%s", body)
	}
	merged.AddIssue(mergedPullRequest(1))
	merged.AddComment(forgetest.Comment{Number: 1, Body: body, Author: "github-actions[bot]"})
	pull, err := job(merged, 2).ReviewedPlans("").Merged(t.Context(), mergeOf(1), "main")
	if err != nil || pull.Record == nil {
		t.Errorf("want the record, got %v and %v", pull.Problem, err)
	}
}

func TestDigestsDependOnNoSecret(t *testing.T) {
	t.Parallel()
	values := map[string]bool{}
	for i := range 2 {
		server, secret := forgetest.New(t), fmt.Sprint(subscription, i)
		server.AddIssue(pullRequest(1))
		_, err := beginPlan(t, jobWith(t, server, ".", passesSecret, secret), 1).Finish(t.Context(), runShowing("plan", "planned", secret))
		mustSucceed(t, err)
		values[regexp.MustCompile(`values=\w+`).FindString(commentsOn(server, 1))] = true
	}
	if len(values) != 1 || values[""] {
		t.Errorf("want one digest for both secrets, got %v", values)
	}
}

func TestUntrustedPlansAreNotCompared(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	server.AddIssue(pullRequest(1))
	n := job(server, 1)
	for _, n.Environment = range []string{"a", "b"} {
		_, err := n.PostUntrustedPlan(t.Context(), "acme", "topic", headOf(1), tenantRun(n.Environment, "x=1"))
		mustSucceed(t, err)
	}
	if index, folded := readTenants(server); index != "- a - b" || folded != "" {
		t.Errorf("want two open plans, got the index %q and %q folded", index, folded)
	}
}
