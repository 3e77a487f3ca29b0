package model

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// deployed returns a world whose dev runs v1 of the named Units and Stacks, and its desired revision.
func deployed(t *testing.T, s settings, names ...string) (*world, string) {
	t.Helper()
	v := versions{}
	for _, name := range names {
		v[name] = "v1"
	}
	w := newWorld(t, s, v)
	w.settle(w.deploy())
	return w, w.head(desiredRef("dev")).Revision()
}

// expect checks the condition and both live objects of a Unit of dev.
func (w *world) expect(unit string, condition observed.Condition, first, second string) {
	w.t.Helper()
	status, err := w.state("dev").Status(unit)
	w.check(err)
	if live := w.cloud.values()["dev/"+unit]; status.Condition != condition || live != [2]string{first, second} {
		w.t.Fatalf("%s: want %s with [%s %s] live, got %v with %v", unit, condition, first, second, status, live)
	}
}

func (w *world) attempt(unit string) *records.Attempt {
	attempt, err := w.state("dev").Attempt(unit)
	w.check(err)
	return attempt
}

func TestUnsuccessfulRunInvalidatesReceipt(t *testing.T) {
	t.Parallel()
	for event, outcome := range map[event]records.AttemptOutcome{
		fail: records.AttemptFailed, timeOut: records.AttemptTimedOut, cancel: records.AttemptCancelled, kill: records.AttemptStarted,
	} {
		for _, leases := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, leases=%t", event, leases), func(t *testing.T) {
				t.Parallel()
				w, good := deployed(t, settings{leases: leases}, "net", "app")
				w.release("net", "v2")
				j := w.start(w.deploy(), fault{event: event, at: "second net"})
				w.recoverLeases("dev")
				if a := w.attempt("net"); a == nil || a.Outcome != outcome || !strings.HasSuffix(a.RunURL, j.name) {
					t.Fatalf("want the outcome %s of %s, got %+v", outcome, j.name, a)
				}
				w.must(rollBack("dev", good))
				w.expect("net", observed.Ready, "v2()", "v1()")
				if w.start(w.promote(), fault{}).err == nil {
					t.Error("a half-deployed environment was promoted")
				}
				w.settle(convergeIn("dev"))
				w.expect("net", observed.Clean, "v1()", "v1()")
				w.expect("app", observed.Clean, "v1(v1())", "v1(v1())")
				if a := w.attempt("net"); a != nil {
					t.Errorf("the record remains after a success: %+v", a)
				}
			})
		}
	}
}

func TestFailureBeforeFirstChangeKeepsReceipt(t *testing.T) {
	t.Parallel()
	w, good := deployed(t, settings{}, "net")
	w.release("net", "v2")
	w.start(w.deploy(), fault{event: fail, at: "plan"})
	if a := w.attempt("net"); a == nil || a.Dirty || a.Step != "plan" {
		t.Errorf("want a failure in the plan that changed nothing, got %+v", a)
	}
	w.must(rollBack("dev", good))
	w.expect("net", observed.Clean, "v1()", "v1()")
}

func TestRecordAccumulatesAndIsReported(t *testing.T) {
	t.Parallel()
	w, _ := deployed(t, settings{}, "net")
	for i, f := range []fault{{event: fail, at: "second"}, {event: kill, at: "first"}, {event: fail, at: "plan"}} {
		w.release("net", fmt.Sprint("v", i+2))
		w.start(w.deploy(), f)
	}
	a := w.attempt("net")
	if diff := cmp.Diff([]string{"v2", "v3"}, a.Inventory); diff != "" || !a.Dirty || strings.Contains(fmt.Sprint(a), toolOutput) {
		t.Errorf("want a dirty record without tool output, got %+v; inventory (-want +got):\n%s", a, diff)
	}
	run := w.must(call((*engine.Engine).Status, engine.StatusRequest{Target: target("dev")})).Run
	summary := markdown.Comment(run, markdown.Options{ServerURL: "https://forge.test", Repository: "o/r"})
	for want, onPage := range map[string]string{"apply failed at 2027": "Its deployment failed on 2027", "update first": "update first", a.RunURL: a.RunURL} {
		if details := fmt.Sprint(run.Units[0].Details); !strings.Contains(summary, onPage) || !strings.Contains(details, want) {
			t.Errorf("want %q in the status and %q in the summary, got\n%s\n%s", want, onPage, details, summary)
		}
	}
}

func TestConsumerWaitsForRepairAndGetsItsOutputs(t *testing.T) {
	t.Parallel()
	w, _ := deployed(t, settings{}, "net", "app")
	w.cloud.set("dev/net", 1, "drifted")
	w.start(call((*engine.Engine).Reconcile, reconcile.Request{Target: target("dev"), Unit: "net", Reapply: true}),
		fault{event: fail, at: "second"})
	w.release("app", "v2")
	w.must(call((*engine.Engine).Apply, w.documents()))
	w.expect("app", observed.Wait, "v1(v1())", "v1(v1())")
	w.outputSuffix = "-replaced"
	w.must(w.deploy())
	w.expect("app", observed.Clean, "v2(v1()-replaced)", "v2(v1()-replaced)")
}

func TestRollbackDuringPlanStopsTheDriver(t *testing.T) {
	t.Parallel()
	w, good := deployed(t, settings{}, "net")
	w.release("net", "v2")
	slow := w.start(w.deploy(), fault{event: pause, at: "plan"})
	w.must(rollBack("dev", good))
	before := w.remote.Branches()
	w.check(slow.finish().err)
	w.expect("net", observed.Clean, "v1()", "v1()")
	if !maps.Equal(before, w.remote.Branches()) {
		t.Error("the stopped run moved a branch")
	}
}

// Without leases, a Receipt can arrive after another run has deployed a newer version.
func TestLateReceiptProvesNothing(t *testing.T) {
	t.Parallel()
	w, _ := deployed(t, settings{}, "net")
	w.release("net", "v2")
	w.must(call((*engine.Engine).Apply, w.documents()))
	late := w.start(convergeIn("dev"), fault{event: pause, at: "push", skip: 2}) // after the permission check and the record
	w.expect("net", observed.Ready, "v2()", "v2()")
	v2 := w.state("dev").Unit("net").Blob
	w.release("net", "v3")
	w.must(w.deploy())
	late.finish()
	w.check(w.git.History.Walk(t.Context(), w.head(observedRef("dev")).Revision(), func(at *gitstate.Snapshot) (bool, error) {
		proven, err := w.load(w.head(desiredRef("dev")), at).Deployed("net", v2)
		if proven {
			t.Errorf("%q says that v2 is live", at.Subject())
		}
		return true, err
	}))
	w.settle(w.deploy())
	w.expect("net", observed.Clean, "v3()", "v3()")
}

func TestEmptyPlanKeepsTheRecordOfALaterRun(t *testing.T) {
	t.Parallel()
	w, good := deployed(t, settings{}, "net")
	slow := w.start(call((*engine.Engine).Reconcile, reconcile.Request{Target: target("dev"), Unit: "net", Reapply: true}),
		fault{event: pause, at: "output"})
	w.release("net", "v2")
	w.start(w.deploy(), fault{event: kill, at: "second"})
	w.must(rollBack("dev", good))
	w.check(slow.finish().err)
	w.expect("net", observed.Ready, "v2()", "v1()")
}
