package model

import (
	"errors"
	"fmt"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/deploy/guard"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

const prodUnits = "deployment/environments/prod/units/"

// bareRequest is the request of a converge or plan of prod without options.
var bareRequest = apply.Request{Target: target("prod"), Authored: true, SourceRevision: "HEAD", Default: true}

var (
	bareConverge  = call((*engine.Engine).Converge, converge.Request{ApplyRequest: bareRequest})
	barePlan      = call((*engine.Engine).Plan, plan.Request{ApplyRequest: bareRequest})
	replaceProdID = call((*engine.Engine).Reconcile, reconcile.Request{Target: target("prod"), Unit: "net", Replace: []string{"id"}})
)

func (w *world) expectProd(unit, want string) {
	w.t.Helper()
	if got := w.cloud.values()["prod/"+unit][1]; got != want {
		w.t.Fatalf("%s of prod: want %q, got %q", unit, want, got)
	}
}

func TestBareConvergeDeploysThePromotion(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		gate   bool
		covers string
	}{{false, "step"}, {true, "step"}, {true, "chain"}} {
		t.Run(fmt.Sprint(tt), func(t *testing.T) {
			t.Parallel()
			w, _ := deployed(t, settings{prodGate: tt.gate}, "net", "app")
			w.extra[prodUnits+"edge.yaml"] = unit("edge", "v1", "app")
			w.extra["deployment/environments/prod/stacks/shop.yaml"] = stack("v1")
			w.setPolicy("prod", "changesBy: promotion, gateCovers: "+tt.covers)
			w.must(barePlan)
			if out := w.must(bareConverge); out.Publication.Revision != "" {
				t.Fatalf("published %v before the first promotion", out.Publication)
			}
			// finish converges until no pull request is left, and returns their number.
			finish := func() (reviews int) {
				for out := w.must(bareConverge); out.Publication.CandidateRef != "" && reviews < 9; out = w.must(bareConverge) {
					w.check(w.checkCandidate(out.Publication))
					w.checkOut("main")
					w.merge(out)
					reviews++
				}
				return reviews
			}
			w.merge(w.must(w.promote()))
			w.extra[prodUnits+"app.yaml"], w.extra[prodUnits+"cron.yaml"] = unit("app", "head", "net"), unit("cron", "head", "")
			w.commit()
			if reviews := finish(); (reviews > 0) != (tt.gate && tt.covers == "step") {
				t.Errorf("the promotion needed %d more reviews", reviews)
			}
			w.expectProd("edge", "v1(v1(v1()))")
			w.expectProd("shop/web", "v1(v1())")

			w.must(replaceProdID)
			finish()
			w.expectCurrentID("prod", "app")
			w.expectProd("app", "v1(v1())")
			w.expectProd("cron", "")
			if run := w.must(barePlan).Run; run.Result != report.RunClean || run.WouldPublish {
				t.Errorf("want a clean plan, got %+v", run)
			}

			explicit := bareRequest
			explicit.Default = false
			if err := w.start(call((*engine.Engine).Apply, explicit), fault{}).err; !errors.As(err, new(*guard.UnpromotedError)) {
				t.Errorf("want HEAD to be refused, got %v", err)
			}
			if run := w.must(call((*engine.Engine).Plan, plan.Request{ApplyRequest: explicit, Static: true})).Run; !run.WouldPublish {
				t.Errorf("want a plan of HEAD, got %+v", run)
			}
		})
	}
}

func TestBareConvergeReleasesNothingElse(t *testing.T) {
	t.Parallel()
	promoteNet := call((*engine.Engine).Promote, promote.Request{From: "dev", To: "prod", Files: []string{prodUnits + "net.yaml"}})
	for name, change := range map[string]func(w *world) (app string){
		"a consumer that the promotion left out takes only the new value": func(w *world) string {
			w.must(promoteNet)
			return "v1(v2())"
		},
		"a document that the promotion left out": func(w *world) string {
			w.extra[prodUnits+"app.yaml"] = unit("app", "v3", "net")
			w.commit()
			w.must(promoteNet)
			return "v1(v2())"
		},
		"a Unit that was deleted": func(w *world) string {
			w.must(call((*engine.Engine).Delete, deletion.Request{Target: target("prod"), Name: "app"}))
			return ""
		},
		"a release that was rolled back": func(w *world) string {
			good := w.head(desiredRef("prod")).Revision()
			w.settle(w.promote(), bareConverge)
			w.expectProd("app", "v2(v2())")
			w.must(rollBack("prod", good, "net"))
			w.must(bareConverge)
			w.expectCurrentID("prod", "app")
			w.must(liftHold("prod"))
			return "v1(v1())"
		},
		"a promotion that was overtaken": func(w *world) string {
			w.must(w.promote())
			slow := w.start(bareConverge, fault{event: pause, at: "plan net"})
			w.extra[prodUnits+"app.yaml"] = unit("app", "v3", "net")
			w.commit()
			w.must(w.promote())
			w.check(slow.finish().err)
			return "v3(v2())"
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, _ := deployed(t, settings{}, "net", "app")
			w.setPolicy("prod", "changesBy: promotion")
			w.must(w.promote())
			w.must(bareConverge)
			w.release("net", "v2")
			w.release("app", "v2")
			w.must(w.deploy())
			want := change(w)
			w.settle(bareConverge)
			w.expectProd("app", want)
		})
	}
}
