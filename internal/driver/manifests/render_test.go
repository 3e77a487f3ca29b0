package manifests

import (
	"context"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
)

// TestMain lets the test binary be the program that renders charts.
func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == RenderArgument {
		os.Exit(RenderChild(os.Stdin, os.Stdout, os.Stderr))
	}
	os.Exit(m.Run())
}

const vectors = "../../../testdata/vectors/g-drivers/"

// render renders a Unit whose source are the files, with the materialize part of its spec.
func render(t *testing.T, files map[string]string, materialize string, change ...func(*Options)) (driver.Payload, error) {
	t.Helper()
	return renderAfter(t, nil, files, materialize, change...)
}

// renderAfter is render for a release, which replaces a published payload.
func renderAfter(t *testing.T, published func() (*document.Node, map[string][]byte), files map[string]string, materialize string,
	change ...func(*Options)) (driver.Payload, error) {
	t.Helper()
	source := t.TempDir()
	for name, text := range files {
		path := filepath.Join(source, "app", filepath.FromSlash(name))
		check(t, os.MkdirAll(filepath.Dir(path), 0o755))
		if target, ok := strings.CutPrefix(text, "-> "); ok {
			check(t, os.Symlink(target, path))
			continue
		}
		check(t, os.WriteFile(path, []byte(text), 0o644))
	}
	program, err := os.Executable()
	check(t, err)
	options := Options{Program: program, RenderTimeout: 5 * time.Minute}
	for _, c := range change {
		c(&options)
	}
	spec, err := document.Decode("spec.yaml", []byte("source: {path: app}\nmaterialize: "+materialize+"\n"))
	check(t, err)
	return New(options).Materialize(t.Context(), driver.Rendering{
		Spec: spec, SourceDir: source, TempDir: t.TempDir(), Log: io.Discard, Published: published,
	})
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestPlainVectors renders the recorded plain Units.
func TestPlainVectors(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"plain", "argo"} {
		data, err := os.ReadFile(vectors + "run1/desired/units/" + name + ".yaml")
		check(t, err)
		u, err := resource.DecodeUnit(name+".yaml", data)
		check(t, err)
		got, err := New(Options{}).Materialize(t.Context(), driver.Rendering{
			Spec: u.Spec, SourceDir: vectors + "run1/source", TempDir: t.TempDir(), Log: io.Discard,
		})
		check(t, err)
		want := map[string]string{}
		root := vectors + "run1/desired/materialized/" + name
		check(t, filepath.WalkDir(root, func(path string, e os.DirEntry, err error) error {
			if err != nil || e.IsDir() {
				return err
			}
			data, err := os.ReadFile(path)
			relative, _ := filepath.Rel(root, path)
			want[filepath.ToSlash(relative)] = string(data)
			return err
		}))
		if diff := cmp.Diff(want, texts(got.Files)); diff != "" {
			t.Errorf("%s: (-want +got):\n%s", name, diff)
		}
		recorded := u.Spec.Get("materialization")
		if diff := cmp.Diff(string(document.EncodeYAML(recorded.Get("metadata"))), string(document.EncodeYAML(got.Metadata))); diff != "" {
			t.Errorf("%s: metadata (-want +got):\n%s", name, diff)
		}
		if want := recorded.Get("mediaType").Str(); got.MediaType != want {
			t.Errorf("%s: want media type %s, got %s", name, want, got.MediaType)
		}
	}
}

func texts(files map[string][]byte) map[string]string {
	out := map[string]string{}
	for name, data := range files {
		out[name] = string(data)
	}
	return out
}

// oneLine returns an object in one line.
func oneLine(kind, name string) string {
	return "{apiVersion: v1, kind: " + kind + ", metadata: {name: " + name + "}}\n"
}

func secret(name, fields string) string {
	return "{apiVersion: v1, kind: Secret, metadata: {name: " + name + "}, " + fields + "}\n"
}

func TestPlainSelection(t *testing.T) {
	t.Parallel()
	files := map[string]string{
		"a.yaml": oneLine("ConfigMap", "a"), ".hidden.yaml": oneLine("ConfigMap", "h"), "sub/b.yml": oneLine("ConfigMap", "b"),
		"run.sh": "#!/bin/sh\n", "links/l.yaml": "-> ../a.yaml",
	}
	for _, tc := range []struct {
		paths, want, pointer string
	}{
		{`["*.yaml", "sub/**"]`, ".hidden.yaml a.yaml sub/b.yml", ""},
		{`["a.yaml", "a.yaml"]`, "a.yaml", ""},
		{`["nowhere/*.yaml"]`, "matches nowhere/*.yaml", "/materialize"},
		{`null`, "app/links/l.yaml is a symbolic link", ""},
		{`["a.yaml", "links/*"]`, "app/links/l.yaml is a symbolic link", "/materialize/paths/1"},
		{`["../x"]`, "unsafe path", "/materialize/paths/0"},
		{`[""]`, "unsafe path", "/materialize/paths/0"},
		{`["run.sh"]`, "they hold no object", ""},
	} {
		got, err := render(t, files, "{type: plain, paths: "+tc.paths+", allowSecrets: false}")
		fault := (*driver.Error)(nil)
		if errors.As(err, &fault) {
			if !strings.Contains(err.Error(), tc.want) || fault.Pointer != tc.pointer {
				t.Errorf("%s: want %q at %q, got %v at %q", tc.paths, tc.want, tc.pointer, err, fault.Pointer)
			}
			continue
		}
		check(t, err)
		if names := strings.Join(slices.Sorted(maps.Keys(got.Files)), " "); names != tc.want {
			t.Errorf("%s: want %s, got %s", tc.paths, tc.want, names)
		}
	}
}

// TestInventory has the cases of the recorded probe (probe2.txt, inventory), and those where we do better.
func TestInventory(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ name, text, want string }{
		{"empty doc + comments", "---\n# nothing\n---\n" + oneLine("ConfigMap", "a"), "v1 ConfigMap  a"},
		{"yaml1.1 bool name", oneLine("ConfigMap", "yes"), "metadata.name is not a string"},
		{"yaml1.1 octal name", oneLine("ConfigMap", "0123"), "metadata.name is not a string"},
		{"quoted", oneLine("ConfigMap", "'yes'"), "v1 ConfigMap  yes"},
		{"ns null", "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: null}}", "v1 ConfigMap  a"},
		{"ns number", "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: 1}}", "metadata.namespace is not a string"},
		{"ns empty", "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: ''}}", "v1 ConfigMap  a"},
		{"generateName", "{apiVersion: v1, kind: ConfigMap, metadata: {generateName: a-}}", "has no metadata.name"},
		{"secret", "---\n" + secret("s", "data: {a: '', b: eA==}"), "a.yaml:2 holds Secret s, which would be visible to all readers of the desired branch"},
		{"secret as a string", secret("s", "stringData: {a: x}"), "holds Secret s"},
		{"malformed secret", secret("s", "stringData: x"), "holds Secret s"},
		{"empty secret", secret("s", "data: {a: '', b: null}, stringData: null"), "v1 Secret  s"},
		{"empty list", "{apiVersion: v1, kind: List, items: []}\n---\n" + oneLine("ConfigMap", "a"), "v1 ConfigMap  a"},
		{"other Secret", "{apiVersion: x.io/v1, kind: Secret, metadata: {name: s}}", "x.io/v1 Secret  s"},
		{"dup", oneLine("ConfigMap", "a") + "---\n" + oneLine("ConfigMap", "a"), "a.yaml:3: ConfigMap a is in a.yaml:1 too"},
		{"scalar doc", "hello", "is not a Kubernetes object"},
		{"list doc", "- a", "is not a Kubernetes object"},
		{"bad yaml", "a: b: c", "a.yaml:1: "},
		{"json", `{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "j"}}`, "v1 ConfigMap  j"},
		{"dup key", "apiVersion: v1\nkind: ConfigMap\nkind: Other\nmetadata: {name: a}\n", "v1 Other  a"},
		{"anchor merge", "apiVersion: v1\nkind: ConfigMap\nx: &m {name: m}\nmetadata: {<<: *m}\n", "v1 ConfigMap  m"},
		{"order", "{apiVersion: v1, kind: Service, metadata: {name: x, namespace: b}}\n---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: a}}\n---\n" +
			"{apiVersion: v1, kind: ConfigMap, metadata: {name: B, namespace: a}}\n---\n" + oneLine("ConfigMap", "z") + "---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: y, namespace: a}}",
			"apps/v1 Deployment a y, v1 ConfigMap  z, v1 ConfigMap a B, v1 ConfigMap a a, v1 Service b x"},
		// The reference takes a named List for one object and does not look into it.
		{"list", "{apiVersion: v1, kind: List, items: [" + oneLine("ConfigMap", "a") + ", " + oneLine("Service", "b") + "]}", "v1 ConfigMap  a, v1 Service  b"},
		{"secret in a list", "{apiVersion: v1, kind: List, metadata: {name: l}, items: [" + secret("a", "data: {a: eA==}") + "]}", "a.yaml:1, item 0 holds Secret a"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			got, err := render(t, map[string]string{"a.yaml": tc.text}, "{type: plain, paths: null, allowSecrets: false}")
			if err != nil {
				if !strings.Contains(err.Error(), tc.want) {
					t.Errorf("want %q, got %v", tc.want, err)
				}
				return
			}
			var items []string
			for _, item := range got.Metadata.Get("inventory").Items() {
				var fields []string
				for _, f := range item.Fields() {
					fields = append(fields, f.Value.Str())
				}
				items = append(items, strings.Join(fields, " "))
			}
			if all := strings.Join(items, ", "); all != tc.want {
				t.Errorf("want %s, got %s", tc.want, all)
			}
		})
	}
}

// webChart uses what needs Helm: values of all kinds, helpers, files, the cluster's version, hooks, notes.
var webChart = map[string]string{
	"Chart.yaml":           "apiVersion: v2\nname: web\nversion: 1.2.3\n",
	"values.yaml":          "replicas: 1\nname: web\n",
	"crds/crd.yaml":        "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: things.example.test}\n",
	"files/note.txt":       "a note",
	"templates/NOTES.txt":  "Thank you.\n",
	"templates/_names.tpl": `{{ define "name" }}{{ .Release.Name }}-{{ .Values.name }}{{ end }}`,
	"templates/config.yaml": `apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "name" . }}
  namespace: {{ .Release.Namespace }}
data:
  replicas: {{ .Values.replicas | quote }}
  note: {{ .Files.Get "files/note.txt" }}
  outside: {{ .Files.Get "../secret" | quote }}
  cluster: {{ .Capabilities.KubeVersion.Version }} {{ lookup "v1" "Namespace" "" "x" | toJson }}
`,
	"templates/test.yaml": "apiVersion: v1\nkind: Pod\nmetadata:\n  name: test\n  annotations: {helm.sh/hook: test}",
	"../secret":           "secret",
}

const webManifest = `---
# Source: web/crds/crd.yaml
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: things.example.test}

---
# Source: web/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop-web
  namespace: front
data:
  replicas: "1.2345678e+07"
  note: a note
  outside: ""
  cluster: v1.37.0 {}
---
# Source: web/templates/test.yaml
apiVersion: v1
kind: Pod
metadata:
  name: test
  annotations: {helm.sh/hook: test}
`

func TestChart(t *testing.T) {
	t.Parallel()
	got, err := render(t, webChart, "{type: helm, releaseName: shop, namespace: front, values: {replicas: 12345678}, allowSecrets: false}")
	check(t, err)
	if diff := cmp.Diff(map[string]string{"manifest.yaml": webManifest}, texts(got.Files)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if version := got.Metadata.Get("version").Str(); version != chart.Version+"+sdk" {
		t.Errorf("version: got %s", version)
	}
}

// TestLibraryVersion: what payloads say of their renderer is the version that go.mod has.
func TestLibraryVersion(t *testing.T) {
	t.Parallel()
	mod, err := os.ReadFile("../../../go.mod")
	check(t, err)
	for _, want := range []string{
		"helm.sh/helm/v4 " + chart.Version,
		"sigs.k8s.io/kustomize/api v0.21.1",                                   // update kustomize.Version with it
		"k8s.io/client-go v0." + strings.TrimPrefix(chart.KubeVersion, "v1."), // what "helm template" makes of it
	} {
		if want = strings.TrimSuffix(want, ".0"); !strings.Contains(string(mod), want) {
			t.Errorf("go.mod does not say %s", want)
		}
	}
}

func TestChartFaults(t *testing.T) {
	t.Parallel()
	with := func(name, text string) map[string]string {
		files := map[string]string{"Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.2.3\n"}
		files[name] = text
		return files
	}
	for _, tc := range []struct {
		name  string
		files map[string]string
		want  string
	}{
		{"no chart", map[string]string{"x": ""}, "unable to detect chart at Chart.yaml"},
		{"nothing", with("templates/a.yaml", "{{ if false }}a{{ end }}"), "it renders nothing"},
		{"template", with("templates/a.yaml", "a: {{ fail \"choose a name\" }}"), "choose a name"},
		{"no lock", with("Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.2.3\ndependencies: [{name: redis, version: 1.x, repository: 'https://example.test'}]\n"), "has no Chart.lock that pins the version of redis"},
		{"cluster too old", with("Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.2.3\nkubeVersion: '>=1.99'\n"), "requires Kubernetes >=1.99"},
		{"library", with("Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.2.3\ntype: library\n"), "is a library chart"},
		{"bad object", with("templates/a.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {}\n"), "manifest.yaml:2 (web/templates/a.yaml): has no metadata.name"},
		{"schema reads a file", with("values.schema.json", `{"$ref": "file:///etc/passwd"}`), "external schema $ref"},
		{"memory", with("templates/a.yaml", `{{ range until 100000 }}{{ repeat 1000000 "x" }}{{ end }}`), "use more than 1024 MiB of memory"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			_, err := render(t, tc.files, "{type: helm, releaseName: shop, namespace: front, values: {}, allowSecrets: false}")
			if err == nil || !strings.Contains(err.Error(), tc.want) || strings.Contains(err.Error(), os.TempDir()) {
				t.Errorf("want %q and no temporary path, got %v", tc.want, err)
			}
		})
	}
}

// TestEndlessChart: nothing within a template stops it.
func TestEndlessChart(t *testing.T) {
	t.Parallel()
	files := map[string]string{"Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.2.3\n", "templates/a.yaml": `{{ range until 2000000000 }}{{ end }}{{ range $i := until 10000000 }}{{ range until 1000000 }}{{ end }}{{ end }}`}
	_, err := render(t, files, "{type: helm, releaseName: shop, namespace: front, values: {}, allowSecrets: false}", func(o *Options) { o.RenderTimeout = 100 * time.Millisecond })
	if !errors.Is(err, context.DeadlineExceeded) && (err == nil || !strings.Contains(err.Error(), "it took more than 100ms")) {
		t.Errorf("want the time limit, got %v", err)
	}
}

func TestCheck(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ spec, want string }{
		{"{materialize: {type: plain}, delivery: {mode: external}}", ""},
		{"{materialize: {type: plain, paths: [/etc/*]}, delivery: {mode: external}}", "/materialize/paths/0"},
		{"{materialize: {type: helm, releaseName: ''}, delivery: {mode: external}}", "/materialize/releaseName"},
		{"{materialize: {type: plain}, delivery: {mode: direct, kubeContext: ''}}", "/delivery/kubeContext"},
		{"{materialize: {type: plain}, delivery: {mode: direct, kubeContext: a, wait: [{resource: deployment/a, namespace: b, condition: C, timeoutSeconds: 0}]}}", "/delivery/wait/0/timeoutSeconds"},
		{"{materialize: {type: plain}, delivery: {mode: external, observer: {application: a, timeoutSeconds: -1}}}", "/delivery/observer/timeoutSeconds"},
	} {
		spec, err := document.Decode("spec.yaml", []byte(tc.spec))
		check(t, err)
		got := ""
		if fault := (*driver.Error)(nil); errors.As(New(Options{}).Analyze(driver.Subject{Spec: spec}).Invalid, &fault) {
			got = fault.Pointer
		}
		if got != tc.want {
			t.Errorf("%s: want a fault at %q, got %q", tc.spec, tc.want, got)
		}
	}
}
