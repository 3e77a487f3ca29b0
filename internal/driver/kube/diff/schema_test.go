package diff

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// widgets returns a CRD with 500 described fields, and further fields by name and type.
func widgets(scope, description string, types map[string]string) *unstructured.Unstructured {
	fields := map[string]any{}
	for i := range 500 {
		fields[fmt.Sprint("f", i)] = map[string]any{"type": "string", "description": description}
	}
	for name, kind := range types {
		fields[name] = map[string]any{"type": kind}
	}
	schema := map[string]any{"properties": map[string]any{"parts": map[string]any{"items": map[string]any{"properties": fields}}}}
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": map[string]any{"name": "widgets.example.test"},
		"spec": map[string]any{"scope": scope, "versions": []any{map[string]any{"name": "v1", "schema": map[string]any{"openAPIV3Schema": schema}}}},
	}}
}

func TestLongSchemaDiffsAreSummarized(t *testing.T) {
	t.Parallel()
	types := map[string]string{"size": "string", "description": "string"}
	old := widgets("Cluster", "old", types)
	for name, tc := range map[string]struct {
		before, after *unstructured.Unstructured
		want          []string
	}{
		"upgrade": {old, widgets("Namespaced", "new", map[string]string{"size": "integer", "colour": "string"}), []string{
			"# schema v1: 1 field removed: .parts[].description\n", "# schema v1: 1 field changed: .parts[].size\n",
			"# schema v1: 1 field added: .parts[].colour\n", "+  scope: Namespaced\n"}},
		"descriptions": {old, widgets("Cluster", "new", types), []string{"# schema v1: only descriptions changed\n"}},
		"creation":     {nil, old, []string{"# schema v1: 505 fields added", "+  scope: Cluster\n"}},
		"small edit":   {old, widgets("Cluster", "old", map[string]string{"size": "integer", "description": "string"}), []string{"type: integer\n"}},
	} {
		got := Plan([]Change{Between(manifest.IDOf(old), tc.before, tc.after)}).Text
		if lines := strings.Count(got, "\n"); lines > 30 {
			t.Errorf("%s: %d lines", name, lines)
			continue
		}
		for _, want := range tc.want {
			if !strings.Contains(got, want) {
				t.Errorf("%s: want %q in:\n%s", name, want, got)
			}
		}
	}
}
