package chart

import (
	"testing"
	"testing/fstest"
)

func TestLabel(t *testing.T) {
	t.Parallel()
	tree := fstest.MapFS{}
	for _, step := range []struct{ file, content, want string }{
		{"values.yaml", "", ""},
		{"Chart.yaml", "{name: shop, version: 0.1.0, dependencies: [{name: redis, version: 7.x}]}", "redis-7.x"},
		{"Chart.lock", "dependencies: [{name: redis, version: 7.2.1}]", "redis-7.2.1"},
		{"templates/app.yaml", "", "shop-0.1.0"},
	} {
		tree["chart/"+step.file] = &fstest.MapFile{Data: []byte(step.content)}
		if got := Label(tree, "./chart/"); got != step.want {
			t.Errorf("with %s: want %q, got %q", step.file, step.want, got)
		}
	}
}
