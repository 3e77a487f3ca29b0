package chart

import (
	"bytes"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"testing"
	"testing/fstest"
)

// A chartTree is a source tree without links.
type chartTree struct{ fstest.MapFS }

func (chartTree) ID(string) string { return "" }

func (t chartTree) Real(name string) (string, bool) {
	_, err := fs.Stat(t.MapFS, name)
	return path.Clean(name), err == nil
}

// renderProduction renders the chart in the directory app with values-prod.yaml.
func renderProduction(t *testing.T, files map[string]string) (chartTree, Request, []byte) {
	t.Helper()
	tree := chartTree{fstest.MapFS{}}
	for name, text := range files {
		tree.MapFS[name] = &fstest.MapFile{Data: []byte(text)}
	}
	root, err := filepath.EvalSymlinks(t.TempDir())
	if err == nil {
		err = os.CopyFS(root, tree.MapFS)
	}
	if err != nil {
		t.Fatal(err)
	}
	r := Request{Root: root, Dir: filepath.Join(root, "app"), Release: "shop", ValuesFiles: []string{"values-prod.yaml"}}
	manifests, err := Render(t.Context(), r, Variant{})
	if err != nil {
		t.Fatal(err)
	}
	return tree, r, manifests
}

// TestIgnoredFilesDoNotChangeTheRendering edits one file of each chart, and asks Helm whether that matters.
func TestIgnoredFilesDoNotChangeTheRendering(t *testing.T) {
	t.Parallel()
	const (
		dev     = "app/values-dev.yaml"
		get     = `{{ .Files.Get "values-dev.yaml" | quote }}`
		library = "{apiVersion: v2, name: lib, version: 1.0.0, type: library}"
		subject = "{apiVersion: v2, name: sub, version: 1.0.0}"
		needs   = "{apiVersion: v2, name: app, version: 1.0.0, dependencies: "
	)
	type files = map[string]string
	for name, c := range map[string]struct {
		value, edit string
		files       files
	}{
		"an ordinary chart":  {value: "{{ .Values.tag }}", edit: dev},
		"a nested file":      {value: "a", edit: "app/values/dev.yaml", files: files{"app/values-a.yaml": "{}", "app/values.d/a.yaml": "{}"}},
		"its own helper":     {value: `{{ include "tag" . }}`, edit: dev, files: files{"app/templates/_a.tpl": `{{ define "tag" }}a{{ end }}`}},
		"a harmless library": {value: `{{ include "lib" . }}`, edit: dev, files: files{"app/charts/lib/Chart.yaml": library, "app/charts/lib/templates/_a.tpl": `{{ define "lib" }}a{{ end }}`}},
		"a subchart's files": {value: "a", edit: dev, files: files{"app/charts/sub/Chart.yaml": subject, "app/charts/sub/templates/a.yaml": "a: " + get}},

		"Files.Get":         {value: get, edit: dev},
		"Files.Glob":        {value: `{{ ($.Files.Glob "*").AsConfig | quote }}`, edit: dev},
		"an index":          {value: `{{ index $ "Files" "values-dev.yaml" | toString | quote }}`, edit: dev},
		"default values":    {value: "{{ tpl .Values.more . }}", edit: dev, files: files{"app/values.yaml": "more: '" + get + "'"}},
		"the Unit's values": {value: "{{ tpl .Values.more . }}", edit: dev, files: files{"app/values-prod.yaml": "more: '" + get + "'"}},
		"a library":         {value: `{{ include "lib" . }}`, edit: dev, files: files{"app/charts/lib/Chart.yaml": library, "app/charts/lib/templates/_a.tpl": `{{ define "lib" }}` + get + "{{ end }}"}},
		"a local library": {value: `{{ template "lib" . }}`, edit: dev, files: files{"app/Chart.yaml": needs + "[{name: lib, version: 1.0.0, repository: 'file://../lib'}]}",
			"lib/Chart.yaml": library, "lib/templates/_a.tpl": `{{ define "lib" }}` + get + "{{ end }}"}},
		"a template":            {value: "a", edit: "app/templates/dev.yaml"},
		"a CRD":                 {value: "a", edit: "app/crds/dev.yaml"},
		"the chart's values":    {value: "{{ .Values.size }}", edit: "app/values.yaml"},
		"a subchart's defaults": {value: "{{ .Values.sub.size }}", edit: "app/charts/sub/values.yaml", files: files{"app/charts/sub/Chart.yaml": subject}},
		"a dependency's defaults": {value: "{{ .Values.sub.size }}", edit: "app/sub/values.yaml",
			files: files{"app/Chart.yaml": needs + "[{name: sub, version: 1.0.0, repository: 'file://sub'}]}", "app/sub/Chart.yaml": subject}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			all := files{"app/Chart.yaml": "{apiVersion: v2, name: app, version: 1.0.0}", "app/values-prod.yaml": "tag: prod",
				"app/templates/all.yaml": "value: " + c.value, c.edit: "size: 1"}
			maps.Copy(all, c.files)
			_, earlier, before := renderProduction(t, all)
			all[c.edit] = "size: 2"
			tree, present, after := renderProduction(t, all)
			want := bytes.Equal(before, after)
			if got := Ignores(tree, "app", present.ValuesFiles, nil, c.edit); got != want {
				t.Errorf("Ignores: want %v, got %v", want, got)
			}
			if got := isSameChart(t, earlier, present); got != want {
				t.Errorf("HasDigest: want %v, got %v", want, got)
			}
		})
	}
}

func isSameChart(t *testing.T, earlier, present Request) bool {
	t.Helper()
	before, err := earlier.Load()
	if err != nil {
		t.Fatal(err)
	}
	after, err := present.Load()
	if err != nil {
		t.Fatal(err)
	}
	values, err := present.values()
	if err != nil {
		t.Fatal(err)
	}
	return HasDigest(after, Digest(before), before, present.ValuesFiles, values)
}

func TestDependencyThatIsNotInTheTreeMayReadFiles(t *testing.T) {
	t.Parallel()
	for template, want := range map[string]bool{`{{ include "common.all" . }}`: false, "{{ .Values.tag }}": true} {
		tree := chartTree{fstest.MapFS{
			"Chart.yaml":         {Data: []byte("{apiVersion: v2, name: app, version: 1.0.0, dependencies: [{name: common, version: 1.0.0, repository: 'oci://charts.invalid'}]}")},
			"templates/all.yaml": {Data: []byte(template)},
		}}
		if got := Ignores(tree, ".", nil, nil, "values-dev.yaml"); got != want {
			t.Errorf("%s: want %v, got %v", template, want, got)
		}
	}
}
