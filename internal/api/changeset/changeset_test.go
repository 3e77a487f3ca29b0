package changeset

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

var redact = strings.NewReplacer("hunter/2", "***", "hunter/3", "***").Replace

// stored returns a plan as it comes back from a comment.
func stored(t *testing.T, plan ...Resource) []Change {
	t.Helper()
	var unit Unit
	for _, r := range plan {
		unit.Changes = append(unit.Changes, r.Change(redact))
	}
	record := NewRecord("dev")
	record.Units["app"] = unit
	packed, _, err := record.Pack(1 << 20)
	if err == nil {
		record, err = Unpack(packed)
	}
	if err != nil {
		t.Fatal(err)
	}
	return record.Units["app"].Changes
}

func TestCompare(t *testing.T) {
	parse := func(text string, unknown ...string) Value {
		n, err := document.Decode("value.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		return ValueOf(n, unknown...)
	}
	const old = "{size: 1, tags: {a: x}}"
	change := func(action Action, before, after string, unknown ...string) []Resource {
		return []Resource{{Address: "db", Action: action, Before: parse(before), After: parse(after, unknown...)}}
	}
	update := func(after string, unknown ...string) []Resource { return change(Update, old, after, unknown...) }
	resize, retag, both := update("{size: 2, tags: {a: x}}"), update("{size: 1, tags: {a: z}}"), update("{size: 2, tags: {a: z}}")
	rules := update("{rules: [{port: 22, from: '?'}, {port: 443, from: all}]}", "/rules/0/from")
	pod := func(app, proxy string) string { return "{c: [{name: app, " + app + "}, {name: proxy, " + proxy + "}]}" }
	base, newApp, newBoth := pod("v: 1", "v: 1"), pod("v: 2", "v: 1"), pod("v: 2", "v: 2")
	app, proxy := change(Update, base, newApp), change(Update, base, pod("v: 1", "v: 2"))
	added := func(item string) []Resource {
		return change(Update, base, strings.Replace(base, "]", ", "+item+"]", 1))
	}
	replace, create, bare := change(Replace, old, "{size: 2, tags: {a: x}}"), change(Create, "{}", old), change(Create, "{}", "{size: 1}")
	for name, c := range map[string]struct {
		reviewed, plan []Resource
		want           string
	}{
		"replacement after another deployment": {replace, change(Replace, "{size: 1, tags: {a: z}}", "{size: 2, tags: {a: z}}"), ""},
		"replacement with another change":      {replace, change(Replace, old, "{size: 2, tags: {a: z}}"), "replace db: unreviewed value for tags/a"},
		"created without an attribute":         {create, bare, "create db: unreviewed value for tags/a"},
		"the omission was reviewed":            {slices.Concat(create, bare), bare, ""},
		"an unknown value is null":             {change(Create, "{}", old, "/tags"), bare, ""},
		"two named items together":             {slices.Concat(app, proxy), change(Update, base, newBoth), ""},
		"two named items in turn":              {proxy, change(Update, newApp, newBoth), ""},
		"another named item":                   {app, change(Update, base, newBoth), "update db: unreviewed value for c"},
		"named items are reordered":            {app, change(Update, base, "{c: [{name: proxy, v: 1}, {name: app, v: 2}]}"), "update db: unreviewed value for c"},
		"part of a new item":                   {added("{name: log, root: false}"), added("{name: log}"), "update db: unreviewed value for c"},
		"a repeated name":                      {app, added("{name: app, v: 2}"), "update db: unreviewed value for c"},
		"fewer attributes":                     {both, resize, ""},
		"two pull requests":                    {slices.Concat(resize, retag), both, ""},
		"another attribute":                    {resize, both, "update db: unreviewed value for tags/a"},
		"another value":                        {resize, update("{size: 3, tags: {a: x}}"), "update db: unreviewed value for size"},
		"another type":                         {resize, update("{size: '2', tags: {a: x}}"), "update db: unreviewed value for size"},
		"a removed attribute":                  {resize, update("{size: 2}"), "update db: unreviewed value for tags/a"},
		"reverted drift":                       {resize, change(Update, "{size: 1, tags: {a: q}}", "{size: 2, tags: {a: x}}"), "update db: unreviewed value for tags/a"},
		"unknown at review":                    {update(old, "/tags"), retag, ""},
		"unknown only at apply":                {resize, update(old, "/size"), "update db: unreviewed value for size"},
		"unknown forces replacement":           {update(old, ""), change(Replace, old, old), "replace db: not in the reviewed plan"},
		"replacement is not needed":            {change(Replace, old, "{size: 2, tags: {a: x}}"), resize, ""},
		"replacement is resumed":               {change(Replace, old, old), change(Create, "{}", old), ""},
		"replacement is no deletion":           {change(Replace, old, old), change(Destroy, old, "{}"), "destroy db: not in the reviewed plan"},
		"a set is sorted again":                {rules, update("{rules: [{port: 443, from: all}, {port: 22, from: vpn}]}"), ""},
		"one pattern, two elements":            {rules, update("{rules: [{port: 22, from: all}, {port: 22, from: vpn}]}"), "update db: unreviewed value for rules"},
		"a known list is reordered":            {update("{args: [a, b]}"), update("{args: [b, a]}"), "update db: unreviewed value for args"},
		"a secret in a string changes":         {update("{url: 'db://hunter/2@a'}"), update("{url: 'db://other@a'}"), ""},
		"the text after a secret changes":      {update("{image: 'hunter/2:1'}"), update("{image: 'hunter/2:2'}"), "update db: unreviewed value for image"},
		"the text before a secret changes":     {update("{url: 'db://hunter/2@a'}"), update("{url: 'ftp://hunter/2@a'}"), "update db: unreviewed value for url"},
		"a secret in base64 changes":           {update("{data: AhunterB/hunter/2C=}"), update("{data: Xother}"), ""},
		"large numbers are exact":              {update("{size: 9007199254740992}"), update("{size: 9007199254740993}"), "update db: unreviewed value for size"},
	} {
		if got := fmt.Sprint(Compare(c.plan, stored(t, c.reviewed...), redact)); got != "["+c.want+"]" {
			t.Errorf("%s: want [%s], got %s", name, c.want, got)
		}
	}
}

func TestRecordsDoNotDependOnSecrets(t *testing.T) {
	item := func(name, value Value) Value { return Object(map[string]Value{"name": name, "value": value}) }
	named := List(item(String("a"), String("old")), item(String("c"), String("old")))
	before := Object(map[string]Value{"env": named, "users": named})
	plan := func(marked, known string) Resource {
		secret := String(marked).Sensitive()
		return Resource{Address: "user[" + known + "]", Action: Update, Before: before, After: Object(map[string]Value{
			"env":      List(item(String("a"), secret), item(String(known), String("b")), item(String("c"), String(known))),
			"users":    List(item(String("a"), secret), item(secret, String("b"))),
			"password": secret,
			"list":     List(String("a"), secret, Object(map[string]Value{known: String("b")})),
			"keys":     Object(map[string]Value{marked: String("c")}).Sensitive(),
			"url":      String("postgres://app:" + known + "@db"),
			known:      String("d"),
		})}
	}
	if diff := cmp.Diff(stored(t, plan("1234", "hunter/2")), stored(t, plan("56", "hunter/3"))); diff != "" {
		t.Errorf("the record tells two secrets apart:\n%s", diff)
	}
}

func TestPackOmitsTheLargestUnit(t *testing.T) {
	g := generator{rand.New(rand.NewPCG(1, 1))}
	record := NewRecord("dev")
	record.Units["large"], record.Units["small"] = Unit{Changes: stored(t, g.plan(500)...)}, Unit{Changes: stored(t, g.plan(1)...)}
	packed, omitted, err := record.Pack(1000)
	if err != nil || len(packed) > 1000 || !slices.Equal(omitted, []string{"large"}) {
		t.Fatalf("got %d bytes without %v: %v", len(packed), omitted, err)
	}
	if got, err := Unpack(packed); err != nil || len(got.Units) != 1 || len(got.Units["small"].Changes) != 1 {
		t.Errorf("want only the small Unit, got %v: %v", got, err)
	}
}

var actions = []Action{Create, Update, Replace, Destroy, Forget, Move, Import, Run}

type generator struct{ *rand.Rand }

func (g generator) plan(size int) []Resource {
	plan := make([]Resource, size)
	for i := range plan {
		plan[i] = Resource{Address: fmt.Sprint("r", i), Action: actions[g.IntN(len(actions))], Before: g.resolve(g.object(3)), After: g.object(3)}
	}
	return plan
}

func (g generator) object(depth int) Value {
	fields := map[string]Value{}
	for range g.IntN(4) {
		fields[[]string{"a", "b", "c/~", "", "hunter/2"}[g.IntN(5)]] = g.value(depth - 1)
	}
	return Object(fields)
}

func (g generator) value(depth int) Value {
	switch n := g.IntN(10); {
	case n == 0:
		return Unknown()
	case n == 1:
		return g.value(depth - 1).Sensitive()
	case n < 4 && depth > 0:
		return g.object(depth)
	case n < 7 && depth > 0:
		items := make([]Value, g.IntN(4))
		for i := range items {
			items[i] = g.value(depth - 1)
		}
		return List(items...)
	}
	return String([]string{"x", "y", "hunter/2"}[g.IntN(3)])
}

// resolve gives the unknown parts of a value arbitrary values.
func (g generator) resolve(v Value) Value {
	if v.unknown {
		resolved := g.resolve(g.value(2))
		resolved.sensitive = v.sensitive
		return resolved
	}
	v.fields, v.items = maps.Clone(v.fields), slices.Clone(v.items)
	for _, key := range slices.Sorted(maps.Keys(v.fields)) {
		v.fields[key] = g.resolve(v.fields[key])
	}
	for i, item := range v.items {
		v.items[i] = g.resolve(item)
	}
	return v
}

func TestRandomPlans(t *testing.T) {
	for seed := range uint64(500) {
		g := generator{rand.New(rand.NewPCG(seed, 0))}
		plan := g.plan(1 + g.IntN(5))
		reviewed := stored(t, plan...)
		expect := func(name string, want int, plan ...Resource) {
			if got := Compare(plan, reviewed, redact); len(got) != want {
				t.Fatalf("seed %d, %s: want %d differences, got %v", seed, name, want, got)
			}
		}
		expect("the same plan", 0, plan...)
		expect("a part of it", 0, plan[g.IntN(len(plan)):]...)
		r := plan[0]
		expect("resolved unknowns", 0, Resource{Address: r.Address, Action: r.Action, Before: r.Before, After: g.resolve(r.After)})
		for _, action := range actions {
			expect("an added resource", 1, append(slices.Clone(plan), Resource{Address: "other", Action: action, Before: r.Before, After: r.After})...)
			if lesser := r.Action == Replace && (action == Update || action == Create); action != r.Action && !lesser {
				expect("an added action", 1, append(slices.Clone(plan), Resource{Address: r.Address, Action: action, Before: r.Before, After: r.After})...)
			}
		}
		if r.Action != Destroy && r.Action != Forget {
			expect("an added attribute", 1, Resource{Address: r.Address, Action: r.Action, Before: r.Before, After: r.After.With("other", g.value(0))})
		}
	}
}

func TestDecodeNamesTheSizeLimit(t *testing.T) {
	t.Parallel()
	_, err := Decode(strings.NewReader("{" + strings.Repeat(" ", maxRecordSize)))
	if err == nil || !strings.Contains(err.Error(), "larger than 64 MiB") {
		t.Errorf("want an error that names the limit, got %v", err)
	}
}
