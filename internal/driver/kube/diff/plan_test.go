package diff

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func parsed(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	o := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), &o.Object); err != nil {
		t.Fatal(err)
	}
	return o
}

// markedLines returns the changed lines of a plan without their indentation, each after the path of its hunk.
func markedLines(changes ...Change) (marked []string) {
	path := ""
	for text := range strings.SplitSeq(Plan(changes).Text, "\n") {
		if strings.HasPrefix(text, "@@") {
			_, path, _ = strings.Cut(text, " @@ ")
			path, _, _ = strings.Cut(path, ", line ")
		}
		if strings.HasPrefix(text, "-") || strings.HasPrefix(text, "+") {
			marked = append(marked, path+" "+text[:1]+strings.TrimLeft(text[1:], " "))
		}
	}
	return marked
}

func TestHunksNameTheirPaths(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		before, after string
		want          []string
	}{
		"a named item":      {"c: [{name: a, l: {m: 1}}, {name: b, l: {m: 1}}]", "c: [{name: a, l: {m: 1}}, {name: b, l: {m: 2}}]", []string{"c[b].l -m: 1", "c[b].l +m: 2"}},
		"an unnamed item":   {"c: [{a: 1}, {a: 2, b: 1}]", "c: [{a: 1}, {a: 2}]", []string{"c[1] -b: 1"}},
		"a new first field": {"c: [{name: a, image: i}]", "c: [{name: a, args: [], image: i}]", []string{"c[a] +args: []"}},
		"a new item":        {"c: [{name: b, image: i}]", "c: [{name: a, image: i}, {name: b, image: i}]", []string{"c +- name: a", "c +image: i"}},
		"a divided item":    {"from: [{a: 1, b: 1}]", "from: [{a: 1}, {b: 1}]", []string{"from -b: 1", "from +- b: 1"}},
		"a moved field":     {"{a: {k: 1, x: 1}, b: {z: 1}}", "{a: {k: 1}, b: {x: 1, z: 1}}", []string{"a -x: 1", "b +x: 1"}},
		"a list of lists":   {"c: [[1, 2]]", "c: [[1, 3]]", []string{"c[0] -- 2", "c[0] +- 3"}},
		"another type":      {"a: 1000000", "a: '1000000'", []string{" -a: 1000000", ` +a: "1000000"`}},
		"tabs and spaces":   {`a: "\tb \nc\n"`, `a: "\tb \nd\n"`, []string{"a -c", "a +d"}},
		"the last newline":  {`a: "b\nc\n"`, `a: "b\nc"`, []string{" -a: |", " +a: |-"}},
		"control codes":     {`a: "b\nc\n"`, `a: "b\nc\e\r\n"`, []string{"a -c", `a +c\x1b\r`}},
		"a key of lines":    {`"a\n-b": {c: 1}`, `"a\n-b": {c: 2}`, []string{`a\n-b -c: 1`, `a\n-b +c: 2`}},
	} {
		if difference := cmp.Diff(c.want, markedLines(Between(manifest.ID{}, parsed(t, c.before), parsed(t, c.after)))); difference != "" {
			t.Errorf("%s (-want +got):\n%s", name, difference)
		}
	}
}

func TestHunksInATextNameTheirLine(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ before, after, want string }{
		"an edited line":     {`a: "b\nc\n"`, `a: "b\nd\n"`, "a, line 2"},
		"an added line":      {`a: "b\nc\n"`, `a: "b\nc\nd\n"`, "a, line 3"},
		"a removed line":     {`a: "b\nc\nd\n"`, `a: "c\nd\n"`, "a, line 1"},
		"a line and a field": {`s: {a: "b\nc\n", e: 1}`, `s: {a: "b\nd\n", e: 2}`, "s"},
		"a new text":         {`s: {e: 1}`, `s: {a: "b\nc\n", e: 1}`, "s"},
	} {
		text := Plan([]Change{Between(manifest.ID{}, parsed(t, c.before), parsed(t, c.after))}).Text
		if !strings.Contains(text, " @@ "+c.want+"\n") {
			t.Errorf("%s: want a hunk at %q, got\n%s", name, c.want, text)
		}
	}
}

func TestHunksShareNoContext(t *testing.T) {
	t.Parallel()
	const object = "{a: {b: 0, c: 0, d: 0, e: X, f: 0, g: X}, h: {i: X, j: 0, k: 0, l: 0, m: 0}}"
	c := Between(manifest.ID{}, parsed(t, object), parsed(t, strings.ReplaceAll(object, "X", "Z")))
	const want = "@@ -2,6 +2,6 @@ a\n   b: 0\n   c: 0\n   d: 0\n-  e: X\n+  e: Z\n   f: 0\n-  g: X\n+  g: Z\n" +
		"@@ -8,5 +8,5 @@ h\n h:\n-  i: X\n+  i: Z\n   j: 0\n   k: 0\n   l: 0\n"
	if _, got, _ := strings.Cut(Plan([]Change{c}).Text, "\n"); got != want {
		t.Errorf("want\n%s\ngot\n%s", want, got)
	}
}

// The containers are alike and their scripts repeat one line, so a diff finds no unique line to go by.
func TestMarkedLinesAreThoseThatDiffer(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("word ", 40) + "end"
	for seed := range uint64(50) {
		random := rand.New(rand.NewPCG(seed, 0))
		var want []string
		build := func(value func(path, lead, text string) string) *unstructured.Unstructured {
			var containers []any
			for _, name := range []string{"api", "proxy", "agent"} {
				path, script := "containers["+name+"]", ""
				for range 12 {
					script += value(path+".script", "", "\t- same ") + "\n"
				}
				containers = append(containers, map[string]any{"name": name, "script": script,
					"env":  []any{map[string]any{"name": "A", "value": value(path+".env[A]", "value: ", long)}},
					"args": []any{value(path+".args", "- ", "v"), value(path+".args", "- ", "v")}})
			}
			return &unstructured.Unstructured{Object: map[string]any{"containers": containers}}
		}
		before := build(func(_, _, text string) string { return text })
		after := build(func(path, lead, text string) string {
			if random.IntN(5) > 0 {
				return text
			}
			want = append(want, path+" -"+lead+text, path+" +"+lead+text+"2")
			return text + "2"
		})
		got := markedLines(Between(manifest.ID{}, before, after))
		slices.Sort(want)
		slices.Sort(got)
		if difference := cmp.Diff(want, got); difference != "" {
			t.Fatalf("seed %d (-want +got):\n%s", seed, difference)
		}
	}
}

func TestGeneratedObjectIsComparedWithItsPredecessor(t *testing.T) {
	t.Parallel()
	const old, next = "a-2456789bcd", "a-fghkmt2456"
	objects := func(kind, value string, names ...string) (all manifest.Objects) {
		for _, name := range names {
			o := parsed(t, fmt.Sprintf("{apiVersion: v1, kind: %s, metadata: {name: %s}, data: {same: s, v: %s}}", kind, name, value))
			all = append(all, manifest.Object{ID: manifest.IDOf(o), Content: o})
		}
		return all
	}
	for name, c := range map[string]struct {
		kind          string
		before, after []string
		want          []string // nil if the objects are unrelated
	}{
		"a ConfigMap":      {"ConfigMap", []string{old}, []string{next}, []string{"data -v: one", "data +v: two"}},
		"a Secret":         {"Secret", []string{old}, []string{next}, []string{"data -v: '*** (before)'", "data +v: '*** (after)'"}},
		"a claim":          {"PersistentVolumeClaim", []string{old}, []string{next}, nil},
		"another stem":     {"ConfigMap", []string{old}, []string{"b" + next}, nil},
		"dates":            {"ConfigMap", []string{"a-20250101"}, []string{"a-20250102"}, nil},
		"two predecessors": {"ConfigMap", []string{old, "a-bbbbbbbbbb"}, []string{next}, nil},
		"two successors":   {"ConfigMap", []string{old}, []string{next, "a-bbbbbbbbbb"}, nil},
	} {
		changes := Manifests(objects(c.kind, "one", c.before...), objects(c.kind, "two", c.after...))
		counts, got := Count(changes), markedLines(changes...)
		if counts.Destroy != len(c.before) || counts.Create != len(c.after) || counts.Resources[0].Regenerated != (c.want != nil) {
			t.Errorf("%s: wrong changes: %+v", name, counts.Resources)
		}
		if c.want == nil && !slices.Contains(got, " -same: s") {
			t.Errorf("%s: want the whole deleted object, got %q", name, got)
		}
		if want := slices.Concat(c.want, []string{"metadata -name: " + old, "metadata +name: " + next}); c.want != nil && !slices.Equal(want, got) {
			t.Errorf("%s: want %q, got %q", name, want, got)
		}
	}
}

func TestUnknownValueHidesOnlyItself(t *testing.T) {
	t.Parallel()
	c := Between(manifest.ID{}, parsed(t, `{a: "url=db:5432\nsame\nauth=on\n"}`), parsed(t, `{a: "url=placeholder:5432\nsame\nauth=off\n"}`))
	rendered, placeholders := c.After, []string{"placeholder", "same"} // a short one counts only as a whole string
	MarkUnknown([]*Change{&c}, placeholders)
	c.ShowAroundPlaceholders(rendered, placeholders)
	want := []string{"a -url=db:5432", "a +url=(known after apply):5432", "a -auth=on", "a +auth=off"}
	if difference := cmp.Diff(want, markedLines(c)); difference != "" {
		t.Errorf("(-want +got):\n%s", difference)
	}
	if got := c.After.Object["a"]; got != unknownText {
		t.Errorf("want the whole text unknown for reviews, got %q", got)
	}
}
