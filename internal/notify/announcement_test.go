package notify_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/notify"
)

// deploy posts the outcome of the push that merged a pull request, after the merges of those with lower numbers.
func deploy(t *testing.T, n notify.Notifier, number int, units string) {
	t.Helper()
	deployed := notify.Deployment{Run: runOf("converge", units), Commit: mergeOf(number), Branch: "main", Pushed: true,
		Reverted: func() ([]string, error) { return nil, nil }}
	for earlier := number; earlier > 0; earlier-- {
		deployed.Recent.Source = append(deployed.Recent.Source, mergeOf(earlier))
	}
	_, err := n.PostOutcome(t.Context(), deployed)
	mustSucceed(t, err)
}

func TestOutcomeReachesEarlierPullRequests(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		// plan is that of the pull request 1, and earlier the outcome that it has, if any. The pull request 2 is deployed now.
		plan, earlier, now string
		wantUpdate         bool
	}{
		"a plan with changes gets it":           {plan: "app=planned", now: "app=applied web=applied", wantUpdate: true},
		"a plan without changes does not":       {plan: "app=unchanged", now: "web=applied"},
		"nor does a pull request without one":   {now: "web=applied"},
		"an earlier success stays":              {plan: "app=planned", earlier: "app=applied", now: "web=applied"},
		"a success replaces an earlier failure": {plan: "app=planned", earlier: "app=failed", now: "app=applied web=applied", wantUpdate: true},
		"the success of another Unit does not":  {plan: "app=planned", earlier: "app=failed", now: "web=applied"},
		"another failure does not":              {plan: "app=planned", earlier: "app=failed", now: "web=failed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := forgetest.New(t)
			server.AddIssue(mergedPullRequest(1))
			server.AddIssue(mergedPullRequest(2))
			if test.plan != "" {
				postPlan(t, job(server, 1), 1, test.plan)
			}
			if test.earlier != "" {
				deploy(t, job(server, 2), 1, test.earlier)
			}
			before := commentsOn(server, 1)
			deploy(t, job(server, 3), 2, test.now)
			wantText(t, "`web`", commentsOn(server, 2))
			if got := commentsOn(server, 1); (got != before) != test.wantUpdate {
				t.Errorf("want an update: %t, got %q", test.wantUpdate, got)
			}
		})
	}
}

func TestLateRunKeepsTheNewerOutcome(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	server.AddIssue(mergedPullRequest(1))
	deploy(t, job(server, 2), 1, "app=applied")
	want := commentsOn(server, 1)
	deploy(t, job(server, 1), 1, "app=failed")
	if diff := cmp.Diff(want, commentsOn(server, 1)); diff != "" {
		t.Errorf("the comment changed (-want +got):\n%s", diff)
	}
}

func TestOutcomeMarksThePlansOfOtherEnvironmentsAsMerged(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		directory, plan string
		want            bool
	}{
		"a plan with changes":         {".", "app=planned", true},
		"a plan without changes":      {".", "app=unchanged", false},
		"the plan of another Project": {"platform", "app=planned", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := forgetest.New(t)
			server.AddIssue(mergedPullRequest(1))
			prod := job(server, 1)
			prod.Environment, prod.Directory = "prod", test.directory
			postPlan(t, prod, 1, test.plan)
			deploy(t, job(server, 2), 1, "app=applied")
			if got := commentsOn(server, 1); strings.Contains(got, "no deployment to `prod` has reported") != test.want {
				t.Errorf("want the notice: %t, got %q", test.want, got)
			}
		})
	}
}
