package stages

import (
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// Each row continues from the state that the previous one left.
func TestRecoveryAdvisesOnlyAConvergeThatPasses(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	w := newWorld(t, "form.txtar")
	w.commit("orders", "v0")
	w.submit("converge", "")
	for _, c := range []struct {
		name    string
		prepare func()
		want    bool
	}{
		{"no hold", func() { w.commit("orders", "v1") }, true},
		{"a hold that stops nothing", func() { w.submit("hold", "reason=audit") }, true},
		{"a hold that stops a change", func() { w.commit("orders", "v2") }, false},
	} {
		c.prepare()
		gittest.Run(t, w.remote, "branch", "--force", "gitopsctr/leases", "leased")
		w.submit("recover", "unit=dns")
		page := w.readPage(w.read("summary"))
		advised := slices.ContainsFunc(page.Steps("lab"), func(s reporttest.Step) bool { return s.Operation == "converge" })
		_, passed := w.job("main", "lab", "operation=converge", "environment=lab")
		if advised != c.want || passed != c.want {
			t.Errorf("%s: want %t, but a converge is advised: %t, and passes: %t\n%s", c.name, c.want, advised, passed, page.Text)
		}
	}
}

func TestStatusNamesEachObstacleOnceWithItsRemedy(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	w := newWorld(t, "form.txtar")
	w.commit("orders", "v0")
	w.submit("converge", "")
	w.submit("hold", "unit=db reason=audit")
	w.submit("reapply", "unit=dns") // the lease of a first deployment is known to have ended
	gittest.Run(t, w.remote, "branch", "--force", "gitopsctr/leases", "leased")
	summary, _, _ := w.submit("status", "")
	if n := strings.Count(summary, "audit"); n != 1 {
		t.Errorf("the page gives the hold's reason %d times:\n%s", n, summary)
	}
	if !slices.ContainsFunc(w.readPage(summary).Steps("lab"), func(s reporttest.Step) bool { return s.Operation == "recover" }) {
		t.Errorf("the page has no remedy for the lock:\n%s", summary)
	}
}
