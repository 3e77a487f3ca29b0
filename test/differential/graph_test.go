package differential

import (
	"fmt"
	"math/rand/v2"
	"slices"
)

// A unit is one generated module with its settings.
type unit struct {
	name string
	// A new label updates the main resource, and a new version replaces it.
	label, version int
	// items maps the keys of a for_each to their versions. The key "m" always exists.
	items map[string]int
	// extra adds a resource and an output.
	extra  bool
	inputs []input
}

// An input is a value of an earlier unit, and the resource that uses it.
type input struct {
	producer string
	value
	route route
	// use is the body of the resource. VALUE stands for the value.
	use string
}

// A route is the way in which a value reaches a Unit.
type route int

const (
	untypedVariable route = iota
	typedVariable
	variableWithFallback
	remoteState
	routes
)

// A value is an output or a part of one.
type value struct {
	pointer, traversal, constraint, fallback string
	// uses are the resource bodies that suit only this value.
	uses []string
}

var (
	extraValue  = value{"extra", "extra", "string", "none", nil}
	secretValue = value{"", "secret", "any", "", []string{"triggers_replace = VALUE.user", "triggers_replace = VALUE.password"}}
	values      = []value{
		{"id", "id", "string", "none", []string{`input = { url = "https://${VALUE}", port = 443 }`}},
		{"label", "label", "number", "0", []string{"count = VALUE"}},
		{"relay", "relay", "any", "none", nil},
		{"ids/m", "ids.m", "string", "none", nil},
		{"ids", "ids", "map(string)", "{m: none}", []string{"for_each = VALUE\ntriggers_replace = each.value", "triggers_replace = VALUE.m"}},
		{"list/0", "list[0]", "string", "none", nil},
		{"list", "list", "list(string)", "[none]", []string{"count = length(VALUE)\ntriggers_replace = VALUE[count.index]", "input = VALUE[0]"}},
		{"list", "list", "set(string)", "[none]", nil},
		{"keys", "keys", "set(string)", "[m]", []string{"for_each = toset(VALUE)"}},
		{"nested/main", "nested.main", "object({ id = string, tags = optional(map(string), {}) })", "{id: none}", nil},
		{"nested", "nested", "object({ main = map(any), items = list(object({ key = string, id = string, ports = optional(list(number)) })) })",
			"{main: {id: none}, items: []}",
			[]string{"for_each = { for item in VALUE.items : item.key => item }\ninput = each.value", "triggers_replace = VALUE.main.id"}},
		secretValue,
	}
)

// A graph holds units in dependency order.
type graph struct {
	random *rand.Rand
	units  []*unit
}

func newGraph(seed uint64) *graph {
	g := &graph{random: rand.New(rand.NewPCG(seed, 0))}
	for range pick(g, []int{2, 2, 3}) {
		g.addUnit()
	}
	return g
}

func pick[T any](g *graph, from []T) T { return from[g.random.IntN(len(from))] }

func (g *graph) addUnit() {
	u := &unit{name: fmt.Sprint("u", len(g.units)), label: 1, items: map[string]int{"m": 0, "n": 0}}
	if len(g.units) > 0 {
		g.addInput(u, g.units[len(g.units)-1], pick(g, values))
		for range g.random.IntN(8) {
			g.addInput(u, pick(g, g.units), pick(g, values))
		}
	}
	g.units = append(g.units, u)
}

func (g *graph) addInput(consumer, producer *unit, v value) {
	in := input{producer: producer.name, value: v, route: route(g.random.IntN(int(routes))),
		use: pick(g, slices.Concat(v.uses, v.uses, []string{"input = VALUE", "triggers_replace = VALUE"}))}
	if v.pointer == "" { // it is not observed
		in.route, in.use = remoteState, pick(g, v.uses)
	}
	consumer.inputs = append(consumer.inputs, in)
}

const maxUnits = 4

// edit changes existing producers, sometimes adds Units, and describes the changes.
func (g *graph) edit() (descriptions []string) {
	edits := []struct {
		name  string
		apply func(*unit)
	}{
		{"update", func(u *unit) { u.label++ }},
		{"replace", func(u *unit) { u.version++ }},
		{"add an item to", func(u *unit) { u.items[pick(g, []string{"a", "z"})] = 0 }},
		{"remove an item of", func(u *unit) { delete(u.items, "n") }},
		{"replace an item of", func(u *unit) { u.items[pick(g, []string{"m", "n"})]++ }},
		{"add an output to", func(u *unit) { u.extra = true; g.addInput(g.units[len(g.units)-1], u, extraValue) }},
	}
	for _, i := range g.random.Perm(len(edits))[:1+g.random.IntN(3)] {
		u := pick(g, g.units[:len(g.units)-1])
		edits[i].apply(u)
		descriptions = append(descriptions, edits[i].name+" "+u.name)
	}
	for range min(pick(g, []int{0, 0, 0, 0, 1, 2}), maxUnits-len(g.units)) {
		g.addUnit()
		descriptions = append(descriptions, "add a Unit")
	}
	return descriptions
}
