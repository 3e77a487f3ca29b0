package model

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// expectCurrent checks that dev is clean and that every consumer has its producer's live values.
func (w *world) expectCurrent() {
	w.t.Helper()
	if outdated := w.outdated("dev"); len(outdated) > 0 {
		w.t.Errorf("consumers have old values: %v", outdated)
	}
	for name, u := range w.status("dev") {
		if u.State != report.Clean {
			w.t.Errorf("%s is %s: %s", name, u.State, u.Reason)
		}
	}
}

func TestRollbackResolvesRestoredProducersAgain(t *testing.T) {
	t.Parallel()
	for _, gate := range []bool{false, true} {
		for _, documents := range []bool{false, true} {
			t.Run(fmt.Sprintf("gate=%t, documents=%t", gate, documents), func(t *testing.T) {
				t.Parallel()
				w, good := deployed(t, settings{devGate: gate}, "net", "app", "edge", "shop")
				w.versions["app"], w.versions["shop"] = "v2", "v2"
				w.release("net", "v2")
				w.settle(w.deploy())
				w.merge(w.must(rollBack("dev", good)))

				run := convergeIn("dev")
				if documents {
					run = w.deploy()
				}
				var ran []string
				for range 3 {
					outcome := w.must(run)
					ran = append(ran, outcome.Run.DriversRan...)
					if outcome.Publication.CandidateRef == "" {
						break
					}
					w.check(w.checkCandidate(outcome.Publication))
					w.checkOut("main")
					w.merge(outcome)
				}
				w.expectCurrent()
				w.expect("edge", observed.Clean, "v1(v1(v1()))", "v1(v1(v1()))")
				if len(ran) != 5 {
					t.Errorf("want each Unit to run once, never with a destroyed ID, got %v", ran)
				}
			})
		}
	}
}

func TestRollbackFollowsProducerWithUnchangedDocument(t *testing.T) {
	t.Parallel()
	w, good := deployed(t, settings{}, "net", "app", "edge")
	w.must(replace("net", "id"))
	w.must(w.deploy())
	w.must(replace("app", "id"))
	w.release("edge", "v2")
	w.must(w.deploy())
	w.must(rollBack("dev", good))
	w.must(convergeIn("dev"))
	w.expectCurrent()
	w.expect("edge", observed.Clean, "v1(v1(v1()))", "v1(v1(v1()))")
}

func TestRollbackPinsValuesOfOtherProducers(t *testing.T) {
	t.Parallel()
	w, good := deployed(t, settings{}, "net", "app")
	w.release("net", "v2")
	w.must(w.deploy())
	w.must(rollBack("dev", good, "app"))
	w.must(w.deploy())
	w.expect("app", observed.Clean, "v1(v1())", "v1(v1())")
	if app := w.status("dev")["app"]; app.State != report.Clean || !strings.Contains(fmt.Sprint(app.Warnings), "/outputs/id") {
		t.Errorf("want a clean Unit with a warning about its pinned ID, got %+v", app)
	}
	w.must(w.promote())
	w.must(liftHold("dev"))
	if app := w.status("dev")["app"]; app.State != report.Wait {
		t.Errorf("want pending work after the hold is lifted, got %+v", app)
	}
}

func TestOutdatedConsumerIsPendingWork(t *testing.T) {
	t.Parallel()
	for what, want := range map[string]report.State{"id": report.Wait, "password": report.Ready} {
		t.Run(what, func(t *testing.T) {
			t.Parallel()
			w, _ := deployed(t, settings{leases: true}, "net", "app")
			w.must(replace("net", what))
			if app := w.status("dev")["app"]; app.State != want || !strings.Contains(app.Reason.String(), "net") {
				t.Errorf("want %s because of net, got %s: %s", want, app.State, app.Reason)
			}
			if err := w.start(w.promote(), fault{}).err; err == nil || !strings.Contains(err.Error(), "not clean") {
				t.Errorf("want the promotion to be refused, got %v", err)
			}
			if result := w.must(convergeIn("dev")).Run.Result; (result == report.RunClean) != (len(w.outdated("dev")) == 0) {
				t.Errorf("converge is %s with the outdated consumers %v", result, w.outdated("dev"))
			}
			w.must(w.deploy())
			w.expectCurrent()
			w.must(w.promote())
		})
	}
}

func TestPasswordOfFailedApplyIsNotCarried(t *testing.T) {
	t.Parallel()
	for _, event := range []event{fail, kill} {
		t.Run(string(event), func(t *testing.T) {
			t.Parallel()
			w, _ := deployed(t, settings{}, "net", "app", "edge")
			w.start(replace("net", "password"), fault{event: event, at: "second"})
			w.extra["deployment/environments/dev/units/net.yaml"] = unit("net", "v1, unused: 1", "")
			w.commit()
			run := w.must(call((*engine.Engine).Converge, converge.Request{ApplyRequest: w.documents(), EqualInputs: runner.CarryEqual})).Run
			w.expectCurrent()
			if want := []string{"net", "app"}; !slices.Equal(want, run.DriversRan) {
				t.Errorf("want the drivers %v, got %v", want, run.DriversRan)
			}
		})
	}
}

// Without leases, the Receipt of one replacement can arrive after that of the next.
func TestLateResultDoesNotReplaceNewerOne(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		slow  command
		fault fault
	}{
		"after a change": {replace("net", "id"), fault{event: pause, at: "push", skip: 2}},
		"after an empty plan": {call((*engine.Engine).Reconcile, reconcile.Request{Target: target("dev"), Unit: "net", Reapply: true}),
			fault{event: pause, at: "output"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, _ := deployed(t, settings{}, "net", "app")
			slow := w.start(test.slow, test.fault)
			w.must(replace("net", "id"))
			slow.finish()
			w.must(w.deploy())
			w.expectCurrent()
		})
	}
}
