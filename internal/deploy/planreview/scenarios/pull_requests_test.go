package scenarios

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// mergedPulls are the pull requests of a forge, by the commit that merged them.
type mergedPulls map[string]planreview.PullRequest

func (m mergedPulls) Merged(_ context.Context, commit, _ string) (planreview.PullRequest, error) {
	return m[commit], nil
}

// Each row merges a pull request that showed the release v2, and then deploys under reviewedPlan: require.
func TestPlanOfPullRequest(t *testing.T) {
	t.Setenv("PATH", "")
	start := enginetest.New(t)
	start.Do("unit dev/db; deploy dev; release db v2; tag merged; plan -e dev --out plan.json")
	records, err := planreview.ReadFiles(start.Dir, []string{"plan.json"}, "dev")
	start.Check(err)
	valid := planreview.PullRequest{Number: 7, Record: records[0]}
	edited := valid
	edited.Verify = func(context.Context) error { return errors.New("its comment was edited") }
	for _, row := range []struct {
		name, then string
		pull       planreview.PullRequest
		blocked    string
	}{
		{name: "counts", pull: valid},
		{name: "counts after other commits", pull: valid, then: "commit; commit"},
		{name: "does not count if it cannot be verified", pull: edited, blocked: "pull request #7 does not count: its comment was edited"},
		{name: "does not count without a record", pull: planreview.PullRequest{Number: 7, Problem: errors.New("no plan")}, blocked: "does not count: no plan"},
		{name: "does not count twice", pull: valid, then: "deploy dev; release db v1; deploy dev; release db v2", blocked: "No plan reviewed since"},
		{name: "does not cover a later edit", pull: valid, then: "var dev/db size 2", blocked: "Compared with pull request #7"},
		{name: "is not searched without end", pull: valid, then: strings.Repeat("commit; ", 100), blocked: "only the last 100 commits"},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			w := start.Fork(t)
			w.Do(row.then + "; push")
			e := w.Engine()
			w.Check(e.Enforce(t.Context(), "dev", planreview.Policy{Mode: planreview.Require, PullRequests: mergedPulls{w.Revision("merged"): row.pull}}))
			documents := apply.Request{Target: environment.Target{Environment: "dev"}, Authored: true, SourceRevision: "HEAD"}
			outcome, err := e.Converge(t.Context(), converge.Request{ApplyRequest: documents})
			if row.blocked == "" {
				w.Check(err)
				w.Do("live dev/db v2")
				return
			}
			w.Do("live dev/db v1")
			if got := outcome.Run.Units[0].Err; !strings.Contains(got, row.blocked) {
				t.Errorf("want a block with %q, got %q", row.blocked, got)
			}
		})
	}
}
