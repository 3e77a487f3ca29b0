package model

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A marked Unit whose document is back is torn down and created again by one run.
func TestPageOfARecreatedUnit(t *testing.T) {
	t.Parallel()
	markCron := func(w *world) { w.must(remove(deletion.Request{Name: "cron"})) }
	markWeb := func(w *world) {
		w.extra[templateFile] = template("db: " + unit("", "{fromParameter: {name: version}}", ""))
		w.release("shop", "v1")
		w.start(w.deploy(), fault{event: fail, at: "plan shop/web"})
		clear(w.extra)
		w.release("shop", "v1")
	}
	for name, test := range map[string]struct {
		mark  func(*world)
		fault fault
		want  string
	}{
		"a direct Unit":     {markCron, fault{}, "succeeded: 1 Unit was deleted and recreated"},
		"a Unit of a Stack": {markWeb, fault{}, "`shop/web` was deleted and recreated."},
		"a failed creation": {markCron, fault{fail, "plan cron", 1}, "`cron` was deleted, and is not recreated yet."},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, _ := deployed(t, settings{}, "cron", "shop")
			test.mark(w)
			j := w.start(w.deploy(), test.fault)
			w.checkSuccess(j)
			if !strings.Contains(j.page.Text, test.want) {
				t.Errorf("want %q in:\n%s", test.want, j.page.Text)
			}
		})
	}
}

// A cancelled run cannot read the branches again, so its last view still has the Unit.
func TestPageOfARunCancelledAfterADeletion(t *testing.T) {
	t.Parallel()
	for _, withDocuments := range []bool{false, true} {
		w, _ := deployed(t, settings{leases: true}, "cron", "shop")
		w.release("shop", "")
		w.must(remove(deletion.Request{Kind: "Stack", Name: "shop"}))
		run := converge.Request{ApplyRequest: apply.Request{Target: target("dev")}}
		if withDocuments {
			w.start(w.deploy(), fault{event: fail, at: "plan"}) // leaves nothing to publish
			run.ApplyRequest = w.documents()
		}
		page := w.start(call((*engine.Engine).Converge, run), fault{cancel, "push", 4}).page
		if page.Says["shop/web"] != "deleted" || page.Says["shop/db"] != "waits" || strings.Contains(page.Text, "still needed") {
			t.Errorf("want shop/web deleted, and shop/db not needed by it:\n%s", page.Text)
		}
	}
}

// The job pauses after its Receipt, when it publishes the next document of the Unit's consumer.
func TestResultOfAnOvertakenReconcile(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		version string
		fault   fault
		want    report.Result
	}{
		"by a complete release": {"v2", fault{}, report.RunClean},
		"by a partial release":  {"v2", fault{event: fail, at: "second shop/db"}, report.RunWaiting},
		"by a partial teardown": {"", fault{event: fail, at: "second shop/db"}, report.RunWaiting},
		"by a whole teardown":   {"", fault{}, report.RunClean},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, _ := deployed(t, settings{leases: true}, "cron", "shop")
			j := w.start(replace("shop/db", "id"), fault{pause, "push", 4})
			w.release("shop", test.version)
			w.start(w.deploy(), test.fault)
			w.checkSuccess(j.finish())
			if got := j.outcome.Run.Result; got != test.want {
				t.Errorf("want %s, got %s:\n%s", test.want, got, j.page.Text)
			}
		})
	}
}

// The job pauses in the Unit's consumer, and another run fails halfway through a replacement.
func TestPageOfAnOvertakenConverge(t *testing.T) {
	t.Parallel()
	w, _ := deployed(t, settings{leases: true}, "cron", "shop")
	w.release("shop", "v2")
	j := w.start(w.deploy(), fault{event: pause, at: "second shop/web"})
	w.start(replace("shop/db", "id"), fault{event: fail, at: "second shop/db"})
	page := j.finish().page
	if page.Says["shop/db"] != "waits" || !strings.Contains(page.Text, "Earlier in this run, `shop/db` updated 2 resources.") {
		t.Errorf("want shop/db updated, and then waiting:\n%s", page.Text)
	}
}
