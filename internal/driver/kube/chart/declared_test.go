package chart_test

import (
	"io/fs"
	"testing"
	"testing/fstest"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
)

func TestDeclaresString(t *testing.T) {
	t.Parallel()
	local := fstest.MapFS{
		"web/values.yaml":           {Data: []byte("image: {tag: ''}\nbuild: main\nratio: 1\nschemaVersion: 2\nsidecar: {tag: null}\nlimit:\nrunAsUser: ''\n")},
		"web/charts/db/values.yaml": {Data: []byte("engine: '16'\n")},
	}
	values, err := document.Decode("values.yaml", []byte(`{image: {tag: 1.10}, build: 017, ratio: 0.50, schemaVersion: 2.0, sidecar: {tag: 1.10},
  limit: 1234567, db: {engine: 16.10}, imageTag: 1.10, app_version: 1.10, createTag: yes, conversion: 0.50,
  runAsUser: 1000660000, formatVersion: 20240101, buildTag: 1234567}`))
	if err != nil {
		t.Fatal(err)
	}
	for pointer, want := range map[string]struct{ local, published bool }{
		"/image/tag": {true, true}, "/build": {true, false}, "/db/engine": {true, false}, "/schemaVersion": {false, true},
		"/sidecar/tag": {true, true}, "/imageTag": {true, true}, "/app_version": {true, true},
		"/ratio": {}, "/limit": {}, "/createTag": {}, "/conversion": {}, "/runAsUser": {}, "/formatVersion": {}, "/buildTag": {true, true},
	} {
		declares := func(tree fs.FS) bool { return chart.DeclaresString(tree, "web", values, pointer) }
		if declares(local) != want.local || declares(nil) != want.published {
			t.Errorf("%s: want %+v, got %t and %t", pointer, want, declares(local), declares(nil))
		}
	}
}
