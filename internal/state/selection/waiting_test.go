package selection

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// siblings returns orders and billing, which share a database. orders has a migration and a test.
func siblings(declared resource.ServiceUnits, more Map) *Graph {
	units := Map{
		"db":      {},
		"migrate": {Producers: names("db")},
		"orders":  {Producers: names("db migrate")},
		"check":   {Producers: names("orders"), Tested: names("orders"), CanBeTest: true},
		"billing": {Producers: names("db")},
	}
	maps.Copy(units, more)
	return New(units, declared)
}

func TestLineHasNoSibling(t *testing.T) {
	g := siblings(nil, Map{"shop/app": {Producers: names("db")}})
	for unit, want := range map[string]string{
		"orders": "check db migrate orders", "billing": "billing db", "db": "billing check db migrate orders", "shop/app": "shop/app",
	} {
		if got := strings.Join(g.Line(names(unit)), " "); got != want {
			t.Errorf("%s: want %s, got %s", unit, want, got)
		}
	}
}

func TestWaiting(t *testing.T) {
	e2e := Map{"e2e": {Producers: names("billing orders"), Tested: names("billing orders"), CanBeTest: true}}
	runsImage := Unit{Producers: names("db image migrate"), Artifacts: names("image")}
	for _, c := range []struct {
		name, leftOut, pending string
		declared               resource.ServiceUnits
		more                   Map
		// want has each service with the one that it goes with, and a "+" if its selection is offered.
		want string
	}{
		{name: "a sibling goes", leftOut: "orders", pending: "billing orders"},
		{name: "a producer waits", leftOut: "orders", pending: "billing migrate orders", want: "migrate:orders+"},
		{name: "also for a Unit without a change", leftOut: "orders", pending: "migrate", want: "migrate:orders+"},
		{name: "a consumer waits", leftOut: "migrate", pending: "billing migrate orders", want: "orders:migrate"},
		{name: "but not for a Unit without a change", leftOut: "migrate", pending: "orders"},
		{name: "a sibling waits for a shared change", leftOut: "orders", pending: "billing db orders", want: "db:orders+ billing:db+"},
		{name: "through a Unit without a change", leftOut: "db", pending: "check db", want: "orders:db"},
		{name: "a test holds back no producer", leftOut: "e2e", pending: "billing e2e orders", more: e2e},
		{name: "nor does one that waits", leftOut: "orders", pending: "billing e2e orders", more: e2e, want: "e2e:orders"},
		{name: "a new image is a change of its readers", leftOut: "migrate", pending: "image migrate",
			more: Map{"image": {}, "orders": runsImage, "billing": runsImage}, want: "billing:migrate orders:migrate image:billing"},
		{name: "a shared image may go ahead of a held reader", leftOut: "orders", pending: "image orders",
			more: Map{"image": {}, "orders": runsImage, "billing": runsImage}, want: "image:orders+ billing:image+"},
		{name: "a declared producer goes", leftOut: "orders", pending: "db orders", declared: resource.ServiceUnits{"data": names("db")}},
		{name: "a Stack holds nothing back", leftOut: "shop/app", pending: "db shop/app", more: Map{"shop/app": {Producers: names("db")}}},
	} {
		g := siblings(c.declared, c.more)
		leftOut := Obstacle{Cause: Held}.Exclude(g.ServiceOf(c.leftOut))
		var got []string
		for _, service := range g.Waiting(leftOut, names(c.pending), &remedy.Remedy{Operation: remedy.Converge}) {
			with := strings.TrimPrefix(service.Because.Fact.String(), "its change goes with ")
			got = append(got, service.Name+":"+with+strings.Repeat("+", len(service.Remedies())))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: want %q, got %q", c.name, c.want, got)
		}
	}
}

// countedUnits counts the lookups of a Graph.
type countedUnits struct {
	Map
	lookups *int
}

func (c countedUnits) Lookup(name string) (Unit, bool) {
	*c.lookups++
	return c.Map.Lookup(name)
}

func TestWaitingIsLinear(t *testing.T) {
	cost := func(length int) (lookups int) {
		chain := Map{"u0": {}}
		for i := 1; i < length; i++ {
			chain[fmt.Sprint("u", i)] = Unit{Producers: []string{fmt.Sprint("u", i-1)}}
		}
		g := New(countedUnits{chain, &lookups}, nil)
		if waiting := g.Waiting(Obstacle{Cause: Held}.Exclude(g.ServiceOf("u9")), chain.Names(), nil); len(waiting) != length-1 {
			t.Errorf("want all others of %d Units to wait, got %d", length, len(waiting))
		}
		return lookups
	}
	if short, long := cost(100), cost(400); long > 5*short {
		t.Errorf("100 Units cost %d lookups, and 400 cost %d", short, long)
	}
}
