package chart

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	chart "helm.sh/helm/v4/pkg/chart/v2"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
)

func TestChartsThatCannotBeRendered(t *testing.T) {
	t.Parallel()
	type files = map[string]string
	const remote = "https://charts.example.test" // never contacted: Render downloads nothing
	metadata := func(name, fields string) string {
		return "apiVersion: v2\nversion: 1.0.0\nname: " + name + "\n" + fields
	}
	needs := func(name, version, repository string) string {
		return fmt.Sprintf("dependencies: [{name: %s, version: %q, repository: %q}]", name, version, repository)
	}
	base := files{"base/Chart.yaml": metadata("base", "type: library")}
	for name, test := range map[string]struct {
		// fields are added to app/Chart.yaml.
		fields  string
		files   files
		request Request
		failure string
	}{
		"an application":           {fields: "type: application"},
		"a library":                {fields: "type: library", failure: "it is a library chart"},
		"apiVersion v3":            {files: files{"app/Chart.yaml": "{apiVersion: v3, name: app, version: 1.0.0}"}, failure: "its apiVersion is not v1 or v2"},
		"a supported Kubernetes":   {fields: "kubeVersion: <1.30.0", request: Request{KubeVersion: "1.29.0"}},
		"an unsupported one":       {fields: "kubeVersion: <1.30.0", failure: "it requires Kubernetes <1.30.0, but is rendered for " + KubeVersion},
		"values beside the chart":  {files: files{"dev.yaml": "a: 1"}, request: Request{ValuesFiles: []string{"../dev.yaml"}}},
		"values outside":           {files: files{"../dev.yaml": "a: 1"}, request: Request{ValuesFiles: []string{"../../dev.yaml"}}, failure: "it is not in the repository"},
		"an absolute values file":  {files: files{"app/dev.yaml": "a: 1"}, request: Request{ValuesFiles: []string{"/dev.yaml"}}, failure: "it is not in the repository"},
		"a local dependency":       {fields: needs("base", "1.x", "file://../base"), files: base},
		"one of another version":   {fields: needs("base", "2.x", "file://../base"), files: base, failure: "it is base 1.0.0, but Chart.yaml asks for base 2.x"},
		"one of another name":      {fields: needs("common", "1.x", "file://../base"), files: base, failure: "it is base 1.0.0, but Chart.yaml asks for common 1.x"},
		"a cycle":                  {fields: needs("app", "1.x", "file://."), failure: "it depends on itself"},
		"a vendored dependency":    {fields: needs("base", "1.x", ""), files: files{"app/charts/base/Chart.yaml": metadata("base", "")}},
		"one that is not vendored": {fields: needs("base", "1.0.0", ""), failure: "lacks base; run helm dependency build"},
		"one to download":          {fields: needs("base", "1.0.0", remote), failure: "its charts/ directory lacks base 1.0.0"},
		"a range without a lock":   {fields: needs("base", "1.x", remote), failure: "it has no Chart.lock that pins the version of base"},
		"an alias without a lock":  {fields: needs("base", "1.0.0", "@stable"), failure: "it has no Chart.lock that pins the version of base"},
		"a locked range": {fields: needs("base", "1.x", remote), files: files{"app/Chart.lock": needs("base", "1.2.0", remote)},
			failure: "its charts/ directory lacks base 1.2.0"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			temp, err := filepath.EvalSymlinks(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			r := test.request
			r.Root, r.Dir, r.Release = filepath.Join(temp, "repository"), filepath.Join(temp, "repository", "app"), "shop"
			app := files{"app/Chart.yaml": metadata("app", test.fields), "app/templates/a.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}"}
			for _, layer := range []files{app, test.files} {
				for name, text := range layer {
					file := filepath.Join(r.Root, name)
					if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600)); err != nil {
						t.Fatal(err)
					}
				}
			}
			got, err := Render(t.Context(), r, Variant{})
			if test.failure == "" && !strings.Contains(string(got), "kind: ConfigMap") {
				t.Errorf("want the manifest, got %q and %v", got, err)
			}
			if test.failure != "" && !strings.Contains(fmt.Sprint(err), test.failure) {
				t.Errorf("want an error with %q, got %v", test.failure, err)
			}
		})
	}
}

func TestPackagedLibraryCannotBeInstalled(t *testing.T) {
	t.Parallel()
	for kind, want := range map[string]string{"application": "<nil>", "library": "base is a library chart, which can only be a dependency of another one"} {
		file, err := chartutil.Save(&chart.Chart{Metadata: &chart.Metadata{APIVersion: "v2", Name: "base", Version: "1.0.0", Type: kind}}, t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		archive, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := LoadArchive(archive); fmt.Sprint(err) != want {
			t.Errorf("%s: want %s, got %v", kind, want, err)
		}
	}
}
