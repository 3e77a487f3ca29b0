package selection

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

func TestApplications(t *testing.T) {
	reads := func(producers string) Unit { return Unit{Producers: names(producers)} }
	tests := func(tested string) Unit {
		return Unit{Producers: names(tested), Tested: names(tested), CanBeTest: true}
	}
	runs := func(image string) Unit { return Unit{Producers: names(image), Artifacts: names(image)} }
	for _, c := range []struct {
		name     string
		declared resource.ServiceUnits
		more     Map
		// want has the applications with several Units, each after its name.
		want string
	}{
		{name: "an image", want: "api[api image]"},
		{name: "a single consumer", more: Map{"web": {}}, want: "api[api image]"},
		{name: "a caller", more: Map{"web": reads("api")}, want: "api[api image]"},
		{name: "the image's base", more: Map{"base": {}, "image": runs("base")}, want: "api[api base image]"},
		{name: "a shared base", more: Map{"base": {}, "image": runs("base"), "web": runs("base")}, want: "api[api image]"},
		{name: "a shared image", more: Map{"web": runs("image")}},
		{name: "an image that another Unit waits for", more: Map{"web": reads("image")}},
		{name: "an image that a Stack reads", more: Map{"shop/app": runs("image")}},
		{name: "an image that another environment reads", more: Map{"image": {ReadElsewhere: true}}},
		{name: "a declared image", declared: resource.ServiceUnits{"images": names("image")}},
		{name: "a declared reader", declared: resource.ServiceUnits{"shop": names("api web")}, want: "shop[api web]"},
		{name: "a test", more: Map{"check": tests("api")}, want: "api[api check image]"},
		{name: "a test of the image", more: Map{"scan": tests("image")}, want: "api[api image scan]"},
		{name: "a test of the application and its image", more: Map{"check": tests("api image")}, want: "api[api check image]"},
		{name: "a test that runs in the image", more: Map{"check": tests("api").Merge(runs("image"))}, want: "api[api check image]"},
		{name: "an image that only its test reads", more: Map{"api": reads("image"), "scan": tests("image").Merge(runs("image"))}, want: "image[image scan]"},
		{name: "a test with its own image", more: Map{"tools": {}, "check": tests("web").Merge(runs("tools"))}, want: "api[api image] web[check tools web]"},
		{name: "a test that reads a neighbor", more: Map{"check": tests("web").Merge(reads("api"))}, want: "api[api image] web[check web]"},
		{name: "a test of two applications", more: Map{"e2e": tests("api web")}, want: "api[api image]"},
		{name: "a test of a Stack too", more: Map{"shop/app": {}, "e2e": tests("api shop/app")}, want: "api[api image]"},
		{name: "a Command with a consumer", more: Map{"seed": tests("db"), "web": reads("seed")}, want: "api[api image]"},
		{name: "another kind that reruns", more: Map{"web": {Producers: names("db"), Tested: names("db")}}, want: "api[api image]"},
	} {
		g := New(applicationUnits(c.more), c.declared)
		var got []string
		for _, application := range g.AllServices() {
			if len(application.Units) > 1 {
				got = append(got, fmt.Sprint(application.Name, application.Units))
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: want %s, got %s", c.name, c.want, got)
		}
	}
}

// randomUnits returns Units with random edges to earlier ones. Their names have no order.
func randomUnits(random *rand.Rand) (Map, resource.ServiceUnits) {
	units, declared := Map{}, resource.ServiceUnits{}
	var earlier []string
	for _, i := range random.Perm(2 + random.IntN(10)) {
		name := fmt.Sprint("u", i)
		u := Unit{CanBeTest: random.IntN(2) == 0, ReadElsewhere: random.IntN(20) == 0}
		for range min(len(earlier), random.IntN(3)) {
			producer := []string{earlier[random.IntN(len(earlier))]}
			u = u.Merge([]Unit{{Producers: producer}, {Producers: producer, Artifacts: producer}, {Producers: producer, Tested: producer}}[random.IntN(3)])
		}
		switch random.IntN(12) {
		case 0:
			name = "stack/" + name
		case 1:
			declared["declared"] = append(declared["declared"], name)
		}
		units[name] = u
		earlier = append(earlier, name)
	}
	return units, declared
}

func TestEachUnitIsInOneApplication(t *testing.T) {
	for seed := range uint64(1000) {
		units, declared := randomUnits(rand.New(rand.NewPCG(seed, 0)))
		fail := func(format string, args ...any) {
			t.Helper()
			t.Fatalf("seed %d: %s\n%+v\n%v", seed, fmt.Sprintf(format, args...), units, declared)
		}
		// A Graph remembers its answers, so each name asks a new one.
		selects := func(name string) Service {
			return New(units, declared).ServiceOf(name)
		}
		g := New(units, declared)
		for name, u := range units {
			own := selects(name)
			isOutside := func(unit string) bool { return !slices.Contains(own.Units, unit) }
			if isOutside(name) || (!declared.Assigned(name) && len(without(own.Units, g.groupOf(name))) > 0) {
				fail("%s selects %v, and its group has %v", name, own.Units, g.groupOf(name))
			}
			for _, member := range own.Units {
				if other := selects(member); !slices.Equal(other.Units, own.Units) {
					fail("%s selects %v, but %s selects %v", name, own.Units, member, other.Units)
				}
			}
			if declared.Assigned(name) || name == own.Name {
				continue
			}
			consumers := g.consumersOf(name)
			isImage := slices.ContainsFunc(consumers, func(consumer string) bool { return slices.Contains(units[consumer].Artifacts, name) })
			isOwnImage := isImage && !slices.ContainsFunc(consumers, isOutside)
			isOwnTest := u.CanBeTest && len(consumers) == 0 && len(u.Tested) > 0 && !slices.ContainsFunc(u.Tested, isOutside)
			if u.ReadElsewhere || (!isOwnImage && !isOwnTest) {
				fail("%s is neither an image nor a test of %v alone", name, own.Units)
			}
		}
		for name, reversed := range reversedApplications(units, declared) {
			if !slices.Equal(selects(name).Units, reversed) {
				fail("%s selects %v, or %v if the names are sorted the other way", name, selects(name).Units, reversed)
			}
		}
	}
}

// reversedApplications returns the application of each undeclared Unit as it is if the Units of its group are visited in reverse.
func reversedApplications(units Map, declared resource.ServiceUnits) map[string][]string {
	g := New(units, declared)
	members := map[string][]string{}
	for name := range units {
		if !declared.Assigned(name) {
			group := g.groupOf(name)
			slices.Reverse(group)
			members[name] = g.splitGroup(group)[name].Units
		}
	}
	return members
}
