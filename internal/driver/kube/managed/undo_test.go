package managed

import (
	"context"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func TestReplacesUndo(t *testing.T) {
	with := func(value string) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "data": map[string]any{"x": value}}}
	}
	for _, c := range []struct {
		name, next string
		history    string // newest first; * marks the last successful release
		want       bool
	}{
		{"a fix", "fix", "bad* live", true},
		{"a fix of a failed release", "fix", "bad live*", true},
		{"a retry of the fix", "fix", "fix bad* live", true},
		{"an undo of two releases", "fix", "worse* bad live", true},
		{"the undone release", "worse", "worse* bad live", false},
		{"a retry of the undone release", "bad", "bad bad live*", false},
		{"a value that was never deployed", "fix", "bad* good", false},
	} {
		a := &Arbiter{history: func(context.Context, manifest.Key) (versions []Version) {
			for text := range strings.FieldsSeq(c.history) {
				value, deployed := strings.CutSuffix(text, "*")
				versions = append(versions, Version{with(value), deployed})
			}
			return versions
		}}
		if got := a.replacesUndo(t.Context(), with(c.next), with("live"), fieldpath.MakePathOrDie("data", "x")); got != c.want {
			t.Errorf("%s: want %t, got %t", c.name, c.want, got)
		}
	}
}
