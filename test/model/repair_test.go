package model

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

func reapply(env, unit string) command {
	return call((*engine.Engine).Reconcile, reconcile.Request{Target: target(env), Unit: unit, Reapply: true})
}

// repairDrift changes a Unit by hand and reapplies it, which gives it a new ID.
func (w *world) repairDrift(env, unit string) {
	w.t.Helper()
	w.cloud.set(env+"/"+unit, 0, "manual")
	w.cloud.set(env+"/"+unit, 1, "manual")
	w.must(reapply(env, unit))
}

func TestRepairAndItsConsumersNeedNoReview(t *testing.T) {
	t.Parallel()
	for policy, s := range map[string]settings{"equalInputs: run": {}, "equalInputs: carry": {}, "gateCovers: step": {devGate: true}} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			w, _ := deployed(t, s, "net", "app", "edge", "shop")
			w.setPolicy("dev", "reviewedPlan: require, "+policy)
			for _, times := range []int{1, 2} {
				for range times {
					w.repairDrift("dev", "net")
				}
				w.repairDrift("dev", "shop/db")
				w.settle(w.deploy())
				w.expectCurrentID("dev", "app")
				w.expectCurrentID("dev", "shop/web")
				w.expect("edge", observed.Clean, "v1(v1(v1()))", "v1(v1(v1()))")
			}
		})
	}
}

func TestRepairInSharedReachesProdWithoutReview(t *testing.T) {
	w := newSharedWorld(t, settings{})
	w.repairDrift("shared", "dns")
	w.must(w.required(w.notifier(), bareConverge))
	want, _ := w.cloud.credentials("shared/dns")
	for _, key := range []string{"prod/cron", "prod/shop/db"} {
		if _, got := w.cloud.credentials(key); got.id != want.id {
			t.Errorf("%s: want the ID %s, got %s", key, want.id, got.id)
		}
	}
}

func TestNoEditRidesAlongWithARepair(t *testing.T) {
	t.Parallel()
	approved := func(w *world, c command) {
		w.start(withOptions(planreview.Policy{Approvals: []string{w.blocked("net", c)}}, c), fault{})
	}
	for name, edit := range map[string]func(w *world){
		"of the consumer": func(w *world) { w.release("app", "v2") },
		"of its files": func(w *world) {
			w.extra["app/main.tf"] = "# unreviewed\n"
			w.extra["deployment/environments/dev/units/app.yaml"] = strings.Replace(unit("app", "v1", "net"), "path: module", "path: app", 1)
			w.commit()
		},
		"of the producer": func(w *world) {
			w.release("net", "v2")
			approved(w, w.deploy())
		},
		"of the producer's secret": func(w *world) { approved(w, replace("net", "password")) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, _ := deployed(t, settings{}, "net", "app")
			w.setPolicy("dev", "reviewedPlan: require")
			_, want := w.cloud.credentials("dev/app")
			edit(w)
			w.repairDrift("dev", "net")
			w.blocked("app", w.deploy())
			w.blocked("app", reapply("dev", "app"))
			if _, got := w.cloud.credentials("dev/app"); got != want {
				t.Errorf("want app to keep %v, got %v", want, got)
			}
		})
	}
}
