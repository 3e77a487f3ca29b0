package manifests

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
)

const helmUnit = "{type: helm, releaseName: shop, namespace: shop, allowSecrets: true, "

func chartFile(name, dependency string) string {
	return "apiVersion: v2\nname: " + name + "\nversion: 1.0.0\ndependencies: [" + dependency + "]\n"
}

func TestValuesFilesAndCapabilities(t *testing.T) {
	t.Parallel()
	files := map[string]string{
		"Chart.yaml": chartFile("shop", ""), "values.yaml": "v: {a: chart, b: chart, c: chart, d: chart}",
		"dev.yaml": "v: {b: dev, c: dev, d: dev}", "../shared.yaml": "v: {c: shared, d: shared}", "../../outside.yaml": "{}",
		"templates/a.yaml": oneLine("ConfigMap", "a") + `# {{ .Values.v }} {{ .Capabilities.KubeVersion }} {{ .Capabilities.APIVersions.Has "x.io/v1" }}`,
	}
	payload, err := render(t, files, helmUnit+"values: {v: {d: unit}}, valuesFiles: [dev.yaml, ../shared.yaml], kubeVersion: 1.30.2, apiVersions: [x.io/v1]}")
	check(t, err)
	if want, got := "map[a:chart b:dev c:shared d:unit] v1.30.2 true", string(payload.Files[manifestFile]); !strings.Contains(got, want) {
		t.Errorf("want %q, got:\n%s", want, got)
	}
	for _, name := range []string{"missing.yaml", "../../outside.yaml"} {
		if _, err := render(t, files, helmUnit+"valuesFiles: ["+name+"]}"); !strings.Contains(fmt.Sprint(err), name+": it is not in the repository") {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestStringValuesStayStrings(t *testing.T) {
	t.Parallel()
	files := map[string]string{"Chart.yaml": chartFile("shop", ""), "templates/a.yaml": oneLine("ConfigMap", "a") + "# {{ toJson .Values.v }}"}
	const want = `["012345678901","3451e27","y","0o17","🚀",3]`
	payload, err := render(t, files, helmUnit+"values: {v: "+want+"}}")
	check(t, err)
	if got := string(payload.Files[manifestFile]); !strings.Contains(got, want) {
		t.Errorf("want %s, got:\n%s", want, got)
	}
}

func TestLocalDependencies(t *testing.T) {
	t.Parallel()
	for dependency, want := range map[string]string{
		"{name: leaf, version: 1.x, repository: 'file://../leaf'}":    "# Source: shop/charts/lib/charts/leaf/templates/a.yaml",
		"{name: leaf, version: 2.x, repository: 'file://../leaf'}":    "it is leaf 1.0.0, but Chart.yaml asks for leaf 2.x",
		"{name: shop, version: 1.x, repository: 'file://../app'}":     "it depends on itself",
		"{name: leaf, version: 1.x, repository: 'file://../../leaf'}": "it is not in the repository",
	} {
		payload, err := render(t, map[string]string{
			"Chart.yaml":        chartFile("shop", "{name: lib, version: 1.0.0, repository: 'file://../lib'}"),
			"../lib/Chart.yaml": chartFile("lib", dependency), "../../leaf/Chart.yaml": chartFile("leaf", ""),
			"../leaf/Chart.yaml": chartFile("leaf", ""), "../leaf/templates/a.yaml": oneLine("ConfigMap", "a"),
		}, helmUnit+"values: {}}")
		if got := fmt.Sprint(string(payload.Files[manifestFile]), err); !strings.Contains(got, want) {
			t.Errorf("want %q, got %s", want, got)
		}
	}
}

func TestOfflinePlan(t *testing.T) {
	t.Parallel()
	const budget = "{apiVersion: policy/%s, kind: PodDisruptionBudget, metadata: {name: a}}"
	for _, tc := range []struct {
		name, before, after string
		prune               bool
		want                string
	}{
		{"removed", oneLine("ConfigMap", "a"), "", true, "1 to destroy"},
		{"without pruning", oneLine("ConfigMap", "a"), "", false, "1 to forget"},
		{"protected", oneLine("ConfigMap", "a, annotations: {helm.sh/resource-policy: keep}"), "", true, "1 to forget"},
		{"from crds/", "# Source: shop/crds/a.yaml\n" + oneLine("ConfigMap", "a") + "---\n" + oneLine("ConfigMap", "b"), "", true, "2 to forget"},
		{"new API version", fmt.Sprintf(budget, "v1beta1"), fmt.Sprintf(budget, "v1"), true, "1 to update"},
		{"other namespace", oneLine("ConfigMap", "a, namespace: b"), oneLine("ConfigMap", "a, namespace: c"), true, "1 to create, 1 to destroy"},
		{"test hook", "", oneLine("Pod", "a, annotations: {helm.sh/hook: test}"), true, "no changes"},
	} {
		spec, err := document.Decode("spec.yaml", fmt.Appendf(nil, "materialize: {type: helm}\ndelivery: {mode: direct, prune: %t}", tc.prune))
		check(t, err)
		plan, err := New(Options{}).Compare(t.Context(), drivertest.Unit(driver.Unit{Spec: spec, Log: io.Discard,
			Published: map[string][]byte{manifestFile: []byte(tc.before)}, Payload: map[string][]byte{manifestFile: []byte(tc.after)}}))
		check(t, err)
		if got := plan.Changes.String(); got != tc.want {
			t.Errorf("%s: want %s, got %s", tc.name, tc.want, got)
		}
	}
}
