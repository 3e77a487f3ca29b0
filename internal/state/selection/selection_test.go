package selection

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var names = strings.Fields

// shop has three Stacks on a shared network, and a test of two of them. The environment lacks the queue.
func shop() *Graph {
	return New(Map{
		"vpc":       {},
		"net":       {Producers: names("vpc unknown")},
		"queue":     {Missing: true},
		"api/image": {},
		"api/app":   {Producers: names("api/image net"), Artifacts: names("api/image")},
		"api/check": {Producers: names("api/app"), Tested: names("api/app")},
		"web/app":   {Producers: names("api/app net")},
		"jobs/app":  {Producers: names("api/image net queue"), Artifacts: names("api/image")},
		"smoke":     {Producers: names("api/app web/app"), Tested: names("api/app web/app")},
	}, nil)
}

func TestOperations(t *testing.T) {
	g := shop()
	converge := func(named string, p Producers) []string { return g.Converge(names(named), p).Units }
	promote := func(named string, o PromotionOptions) []string { return g.Promotion(names(named), o).Units }
	rollBack := func(named, undeployed string) []string {
		r, err := g.Rollback(names(named), func(unit string) (bool, error) { return unit != undeployed, nil })
		if err != nil {
			t.Fatal(err)
		}
		return r.Units
	}
	isAPI := func(stack string) bool { return stack == "api" }
	for _, c := range []struct {
		name, want string
		got        []string
	}{
		{"converge with all producers", "api/app api/image net vpc web/app", converge("web/app", AllProducers)},
		{"converge without producers", "web/app", converge("web/app", NoProducers)},
		{"converge of a deleted Unit is empty and not nil", "", converge("gone", AllProducers)},
		{"converge leaves other services", "web/app", converge("web/app", NeededProducers)},
		{"converge adds undeclared producers", "net vpc", converge("net", NeededProducers)},
		{"converge adds missing producers and Artifacts", "api/image jobs/app queue", converge("jobs/app", NeededProducers)},

		{"a release adds its own tests", "api/app api/check api/image", promote("api/app", PromotionOptions{})},
		{"a setting adds missing producers", "jobs/app queue", promote("jobs/app", PromotionOptions{Kind: Setting})},
		{"a hotfix adds nothing", "api/app jobs/app", promote("api/app jobs/app", PromotionOptions{Kind: Hotfix})},
		{"a regrouped Stack is whole", "api/app api/check api/image", promote("api/app", PromotionOptions{Kind: Hotfix, Regrouped: isAPI})},
		{"a rename adds readers", "net vpc", promote("vpc", PromotionOptions{Kind: Hotfix, RenamedReaders: map[string][]string{"vpc": {"net"}}})},

		{"a rollback stops at an undeployed consumer", "vpc", rollBack("vpc", "net")},
		{"a rollback keeps a Unit that returns", "api/old", rollBack("api/old", "")},
		{"a rollback stays in its Stack", "api/app api/check api/image", rollBack("api/image", "")},
		{"a rollback adds undeclared consumers", "net vpc", rollBack("vpc", "")},

		{"a deployment adds consumers and keeps waiting Units", "new smoke web/app", g.Deployment(names("web/app new"))},
		{"a lift frees the named services", "api/app api/image", g.Lift(names("api/app"), names("api/app api/image net"))},
		{"a lift of nothing is not nil", "", g.Lift(nil, nil)},
		{"tests", "smoke web/app", g.WithTests(names("web/app"))},
		{"whole services", "api/app api/check api/image vpc", g.WholeServices(names("vpc api/app"))},

		{"--stack names members", "a/x", Named(names("a a/x b/x"), nil, names("a"))},
		{"--unit names a Unit before a Stack", "a b/x", Named(names("a a/x b/x"), names("a b"), nil)},
	} {
		if diff := cmp.Diff(names(c.want), c.got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.name, diff)
		}
	}
}

func TestWithOwnArtifacts(t *testing.T) {
	reads := func(producers string) Unit {
		return Unit{Producers: names(producers + " net"), Artifacts: names(producers)}
	}
	g := New(Map{"net": {}, "base": {}, "image": reads("base"), "app": reads("base image shared:logo"),
		"tools": {}, "cron": reads("tools"), "worker": reads("tools")}, nil)
	for _, c := range []struct{ name, named, refused, want string }{
		{"adds producers transitively", "app", "", "app base image"},
		{"stops at a refused producer", "app", "image", "app"},
		{"leaves a producer with another reader", "cron", "", "cron"},
		{"adds it once all readers are selected", "cron worker", "", "cron tools worker"},
		{"never adds a producer of outputs", "app cron worker", "", "app base cron image tools worker"},
	} {
		got, err := g.WithOwnArtifacts(Result{Units: names(c.named)}, func(unit string) (bool, error) { return unit != c.refused, nil })
		if diff := cmp.Diff(names(c.want), got.Units); diff != "" || err != nil {
			t.Errorf("%s: %v (-want +got):\n%s", c.name, err, diff)
		}
	}
}

func TestAdditionsHaveReasons(t *testing.T) {
	var got []string
	for _, a := range shop().Promotion(names("api/app"), PromotionOptions{}).Added {
		got = append(got, a.Unit+": "+a.Why())
	}
	if diff := cmp.Diff([]string{"api/image: api/app depends on it", "api/check: it tests api/app"}, got); diff != "" {
		t.Error(diff)
	}
}

func TestServicesAreStacksOrApplications(t *testing.T) {
	want := []Service{{Name: "api", Units: names("api/app api/check api/image"), Stack: true}, {Name: "gone", Units: names("gone")},
		{Name: "smoke", Units: names("smoke")}, {Name: "vpc", Units: names("vpc")}}
	if diff := cmp.Diff(want, shop().Services(names("vpc smoke api/app api/new gone"))); diff != "" {
		t.Error(diff)
	}
}

func TestRollbackReturnsTheErrorOfAProof(t *testing.T) {
	want := errors.New("unreadable")
	_, err := shop().Rollback(names("vpc"), func(string) (bool, error) { return false, want })
	if !errors.Is(err, want) {
		t.Errorf("want %v, got %v", want, err)
	}
}
