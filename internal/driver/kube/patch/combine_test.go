package patch

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"
)

// A generator draws patches for the objects of generatedFor.
type generator struct{ *rand.Rand }

func (g generator) pick(choices ...string) string { return choices[g.IntN(len(choices))] }

func (g generator) key() string { return g.pick("a", "b", "c", "d", "e", "f") }

func (g generator) value() string {
	return g.pick("v", "w", "v", "w", "'1'", "2", "1.0", "1000000000", "'no'", "no", "true", "''", "null", "{a: b}")
}

func (g generator) operation() string {
	const container = "/spec/template/spec/containers/0"
	item := "{name: " + g.key() + ", value: " + g.value() + "}"
	path := g.pick("/metadata/labels/", "/metadata/annotations/", "/spec/", "/spec/", container+"/") + g.key()
	switch g.IntN(30) {
	case 0:
		return "{op: " + g.pick("remove", "replace", "test") + ", path: " + path + ", value: " + g.value() + "}"
	case 1:
		return g.pick("{op: replace, path: /metadata/name, value: other}", "{op: add, path: /metadata/annotations, value: {}}",
			"{op: copy, from: /metadata/labels, path: /spec/a}", "{op: add, path: "+path+"/a, value: v}")
	case 2, 3, 4, 5, 6, 7:
		return "{op: add, path: " + container + "/env/" + g.pick("-", "0") + ", value: " + item + "}"
	}
	return "{op: add, path: " + path + ", value: " + g.value() + "}"
}

func (g generator) merge() string {
	field := func() string { return "{" + g.key() + ": " + g.value() + "}" }
	variable := func() string { return "{name: " + g.key() + ", value: " + g.value() + "}" }
	container := g.pick("env: ["+variable()+"]", "env: ["+variable()+", "+variable()+"]", "env: [{name: "+g.key()+"}]", "args: ["+g.key()+"]", "image: "+g.value(),
		"volumeMounts: [{name: "+g.key()+", mountPath: /"+g.key()+"}]", "resources: "+g.pick("{}", "{limits: "+field()+"}"),
		"ports: [{containerPort: "+g.pick("80", "81")+g.pick("", ", protocol: TCP", ", protocol: UDP")+"}]",
		g.pick("env: []", "env: [{value: v}]", "env: [{name: a, $patch: delete}]", "$patch: replace"))
	containers := "containers: [{name: " + g.pick("main", "main", "main", "side", "new") + ", " + container + "}]"
	pod := g.pick(containers, containers, containers, "nodeSelector: "+field(), "volumes: [{name: "+g.key()+", "+g.pick("emptyDir", "secret")+": "+field()+"}]")
	metadata := g.pick("", "", "labels: "+field(), "annotations: "+field(), "finalizers: ["+g.key()+"]")
	return "{kind: Deployment, metadata: {name: " + g.key() + ", " + metadata + "}, spec: {template: {spec: {" + pod + "}}}}"
}

func (g generator) patches(t *testing.T) (patches []Patch) {
	merges := g.IntN(2) == 0
	for range 3 + g.IntN(6) {
		merges = merges != (g.IntN(8) == 0)
		text := "- " + g.operation() + g.pick("", "", "\n- "+g.operation())
		if merges {
			text = g.merge()
		}
		target := g.pick("", "", "", "", "kind: Deployment", "name: web", "name: other", "labelSelector: a", "annotationSelector: b")
		var p Patch
		if err := yaml.Unmarshal(fmt.Appendf(nil, "{target: {%s}, patch: %q}", target, text), &p); err != nil {
			t.Fatal(err)
		}
		patches = append(patches, p)
	}
	return patches
}

// generatedFor has a built-in and a custom object, with a null, a repeated variable and a port without a protocol.
func generatedFor() string {
	const spec = "spec: {b: null, template: {spec: {containers: [{name: main, image: '1', env: [{name: a, value: '1'}, {name: b}, {name: a}], " +
		"ports: [{containerPort: 80}, {containerPort: 81, protocol: UDP}]}, {name: side}]}}}"
	return manifestOf("apps/v1 Deployment", "name: web, labels: {c: v}", spec) + manifestOf("example.test/v1 App", "name: app, labels: {a: v}", spec)
}

func TestCombinedPatchesHaveTheResultOfSingleOnes(t *testing.T) {
	t.Parallel()
	const seeds = 100
	succeeded := 0
	for seed := range uint64(seeds) {
		patches := generator{rand.New(rand.NewPCG(seed, 0))}.patches(t)
		want, wantErr := (&stream{namespace: "shop"}).run(patches, generatedFor())
		got, err := applyCombined(patches, generatedFor(), "shop")
		if diff := cmp.Diff(want, got) + cmp.Diff(fmt.Sprint(wantErr), fmt.Sprint(err)); diff != "" {
			var texts []string
			for _, p := range patches {
				texts = append(texts, fmt.Sprintf("%v %s", p.Target, p.Patch))
			}
			t.Fatalf("seed %d (-want +got):\n%s\n%s", seed, diff, strings.Join(texts, "\n"))
		}
		if err == nil {
			succeeded++
		}
	}
	if succeeded < seeds/3 || succeeded == seeds {
		t.Errorf("want both results and errors, got %d results", succeeded)
	}
}

func TestCombinedPatchesKeepBlockScalars(t *testing.T) {
	t.Parallel()
	const identity = "kind: ConfigMap\nmetadata: {name: any}\n"
	configMap := manifestOf("v1 ConfigMap", "name: a", "data: {z: v}")
	for name, format := range map[string]string{
		"a JSON Patch":                     "- op: add\n  path: /data/%s\n  value: %s",
		"a merge that ends with the value": identity + "data:\n  %s: %s",
		"a merge that begins with it":      "data:\n  %s: %s" + identity,
	} {
		for _, scalar := range []string{"|\n    text\n", "|+\n    text\n\n", "|-\n    text\n", ">-\n    a\n\n    b\n      c\n"} {
			var patches []Patch
			for _, key := range []string{"a", "b", "c"} {
				patches = append(patches, Patch{Patch: fmt.Appendf(nil, "%q", fmt.Sprintf(format, key, scalar)), Target: &types.Selector{}})
			}
			want, wantErr := (&stream{}).run(patches, configMap)
			got, err := applyCombined(patches, configMap, "")
			if diff := cmp.Diff(want, got); diff != "" || wantErr != nil || err != nil {
				t.Errorf("%s with %q: errors %v and %v (-want +got):\n%s", name, scalar, wantErr, err, diff)
			}
		}
	}
}

// The allocations stand in for the time. The test is not parallel, because they are counted for the whole process.
func TestTheCostOfPatchesIsLinear(t *testing.T) {
	const merge, pod = "{kind: Deployment, metadata: {name: any", "/spec/template/spec"
	deployment := manifestOf("apps/v1 Deployment", "name: a", "spec: {template: {spec: {containers: [{name: main, env: []}]}}}")
	for _, patch := range []string{
		"[{op: add, path: /metadata/annotations/key-%d, value: v}]",
		"[{op: add, path: " + pod + "/containers/0/env/-, value: {name: key-%d}}]",
		merge + ", labels: {key-%d: v}}}",
		merge + "}, spec: {template: {spec: {containers: [{name: main, env: [{name: key-%d}]}]}}}}",
	} {
		allocations := func(count int) float64 {
			var patches strings.Builder
			for i := range count {
				fmt.Fprintf(&patches, "{target: {}, patch: "+patch+"},", i)
			}
			return testing.AllocsPerRun(1, func() {
				if _, err := apply(t, patches.String(), deployment); err != nil {
					t.Fatal(err)
				}
			})
		}
		if ratio := allocations(100) / allocations(10); ratio > 11 {
			t.Errorf("%s: 100 patches cost %.1f times as much as 10", patch, ratio)
		}
	}
}
