package managed

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
)

func TestHasNewValue(t *testing.T) {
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
		u := undo{body: with(c.next), live: with("live"), versions: versionsOf(c.history, with)}
		if got := u.hasNewValue(fieldpath.MakePathOrDie("data", "x")); got != c.want {
			t.Errorf("%s: want %t, got %t", c.name, c.want, got)
		}
	}
}

func versionsOf(history string, parse func(string) *unstructured.Unstructured) (versions []Version) {
	for text := range strings.FieldsSeq(history) {
		value, deployed := strings.CutSuffix(text, "*")
		versions = append(versions, Version{Body: parse(value), Deployed: deployed})
	}
	return versions
}

// workload returns an object whose fields have the characters of values, in the order image, setting, label and paused. A hyphen
// omits a field.
func workload(values string) *unstructured.Unstructured {
	field := func(i int, name string) map[string]any {
		if values[i] == '-' {
			return map[string]any{}
		}
		return map[string]any{name: values[i : i+1]}
	}
	container := field(1, "setting")
	container["name"] = "web"
	container["image"] = values[:1]
	spec := field(3, "paused")
	spec["template"] = map[string]any{"metadata": field(2, "label"), "spec": map[string]any{"containers": []any{container}}}
	return &unstructured.Unstructured{Object: map[string]any{"apiVersion": "example.test/v1", "kind": "Workload", "spec": spec}}
}

func TestTakenBack(t *testing.T) {
	for _, c := range []struct{ name, history, undone, live, next, want string }{
		{"a new image", "222-* 111-", "222-", "111-", "322-", "image label setting"},
		{"a new setting", "22--* 11--", "22--", "11--", "23--", "image setting"},
		{"a reverted setting", "22--* 11--", "22--", "11--", "21--", "image"},
		{"a corrected new setting", "22--* 1---", "22--", "1---", "23--", "image"},
		{"a dropped new setting", "22--* 1---", "22--", "1---", "2---", "image"},
		{"a setting that the undo brought back", "2---* 11--", "2---", "11--", "3---", "image setting"},
		{"a retry of the fix", "32-- 22--* 11--", "22--", "11--", "32--", "image setting"},
		{"an undo of two releases", "22--* 12-- 11--", "22--", "11--", "32--", "image setting"},
		{"the undone release", "222-* 1-1-", "222-", "1-1-", "222-", ""},
		{"a retry of the undone release", "222- 1-1-*", "222-", "1-1-", "222-", ""},
		{"a new label", "222-* 111-", "222-", "111-", "223-", "label"},
		{"a setting that was not undone", "21--* 11--", "21--", "11--", "22--", ""},
		{"a setting of a refused release", "22-- 2---* 1---", "2---", "1---", "23--", ""},
		{"a value that was never deployed", "22--* 11--", "22--", "19--", "32--", "image"},
		{"a setting that was added by hand", "2---* 1---", "2---", "19--", "3---", "image"},
		{"a field outside the template", "2--2* 1--1", "2--2", "1--1", "3--2", "image"},
	} {
		u := undo{body: workload(c.next), live: workload(c.live), versions: versionsOf(c.history, workload), edited: fieldpath.NewSet()}
		for _, path := range leafPaths(u.live.Object, nil) {
			if sameAt(workload(c.undone), u.live, path) {
				continue
			}
			u.edited.Insert(path)
			if FieldAt(u.body.Object, path) != nil && !sameAt(u.body, u.live, path) {
				u.conflicts = append(u.conflicts, path)
			}
		}
		var names []string
		for _, path := range u.takenBack() {
			names = append(names, *path[len(path)-1].FieldName)
		}
		slices.Sort(names)
		if got := strings.Join(names, " "); got != c.want {
			t.Errorf("%s: want %q, got %q", c.name, c.want, got)
		}
	}
}
