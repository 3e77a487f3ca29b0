package patch

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

// manifestOf returns an object. kind may begin with an API version, as in "apps/v1 Deployment".
func manifestOf(kind, metadata, fields string) string {
	apiVersion := "v1"
	if version, name, qualified := strings.Cut(kind, " "); qualified {
		apiVersion, kind = version, name
	}
	return fmt.Sprintf("---\napiVersion: %s\nkind: %s\nmetadata: {%s}\n%s\n", apiVersion, kind, metadata, fields)
}

func configMap(metadata, data string) string {
	return manifestOf("ConfigMap", metadata, "data: {"+data+"}")
}

func pod(spec string) string { return manifestOf("Pod", "name: a", "spec: {"+spec+"}") }

// merging returns a strategic merge patch of a ConfigMap, without a target.
func merging(metadata, fields string) string {
	return "{patch: {apiVersion: v1, kind: ConfigMap, metadata: {" + metadata + "}, " + fields + "}}"
}

// setting returns a JSON Patch that sets the key x.
func setting(target, value string) string {
	return "{target: {" + target + "}, patch: [{op: add, path: /data/x, value: " + value + "}]}"
}

func apply(t *testing.T, patches, manifests string) (Result, error) {
	t.Helper()
	var list []Patch
	if err := yaml.Unmarshal([]byte("["+patches+"]"), &list); err != nil {
		t.Fatal(err)
	}
	return Apply(list, manifests, "shop")
}

// parse reads manifests as Helm does.
func parse(t *testing.T, manifests string) (objects []map[string]any) {
	t.Helper()
	for text := range strings.SplitSeq(manifests, "---\n") {
		var fields map[string]any
		if err := yaml.Unmarshal([]byte(text), &fields); err != nil {
			t.Fatal(err)
		}
		if fields != nil {
			objects = append(objects, fields)
		}
	}
	return objects
}

func TestApply(t *testing.T) {
	t.Parallel()
	const hook = "name: a, annotations: {helm.sh/hook: pre-install}"
	a, b := configMap("name: a", "x: old"), configMap("name: b", "x: old")
	newA, newB := configMap("name: a", "x: new"), configMap("name: b", "x: new")
	elsewhere := configMap("name: a, namespace: other", "x: old")
	role := manifestOf("rbac.authorization.k8s.io/v1 ClusterRole", "name: a", "")
	for name, tc := range map[string]struct {
		patches, manifests, want string
		unmatched                []int
	}{
		"a strategic merge patch":      {patches: merging("name: a", "data: {x: new}"), manifests: a + b, want: newA + b},
		"a JSON Patch":                 {patches: setting("name: b", "new"), manifests: a + b, want: a + newB},
		"a pattern":                    {patches: setting("name: 'a|b'", "new"), manifests: a + b, want: newA + newB},
		"a name is no pattern":         {patches: merging("name: '.'", "data: {x: new}"), manifests: a, want: a, unmatched: []int{0}},
		"the later patch wins":         {patches: setting("", "first") + "," + setting("", "new"), manifests: a, want: newA},
		"a deletion":                   {patches: merging("name: a", "$patch: delete") + "," + setting("name: a", "new"), manifests: a + b, want: b, unmatched: []int{1}},
		"a hook with an object's name": {patches: merging("name: a", "data: {x: new}"), manifests: a + configMap(hook, "x: old"), want: newA + configMap(hook, "x: new")},
		"only that hook":               {patches: setting("annotationSelector: helm.sh/hook", "new"), manifests: a + configMap(hook, ""), want: a + configMap(hook, "x: new")},
		"a label":                      {patches: setting("labelSelector: app=web", "new"), manifests: b + configMap("name: a, labels: {app: web}", ""), want: b + configMap("name: a, labels: {app: web}", "x: new")},
		"another kind":                 {patches: setting("kind: Secret", "new"), manifests: a, want: a, unmatched: []int{0}},

		"the default namespace in a target": {patches: setting("namespace: shop", "new"), manifests: a + elsewhere + role, want: newA + elsewhere + role},
		"the default namespace in a patch":  {patches: merging("name: a, namespace: shop", "data: {x: new}"), manifests: a + elsewhere, want: newA + elsewhere},
		"a patch without a namespace": {patches: merging("name: a", "data: {x: new}"), manifests: configMap("name: a, namespace: shop", "") + elsewhere,
			want: configMap("name: a, namespace: shop", "x: new") + elsewhere},
		"a cluster-scoped object": {patches: "{patch: {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: a}, $patch: delete}}", manifests: role + a, want: a},

		"several documents":     {patches: fmt.Sprintf("{patch: %q}", newA+newB), manifests: a + b, want: newA + newB},
		"one of them unmatched": {patches: fmt.Sprintf("{patch: %q}", newA+newB), manifests: a, want: newA, unmatched: []int{0}},
		"both names of a renamed object": {manifests: a, want: newB,
			patches: "{target: {name: a}, patch: [{op: replace, path: /metadata/name, value: b}]}," + setting("name: a", "first") + "," + setting("name: b", "new")},
		"containers merge by name": {patches: "{patch: {apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: one, image: new}]}}}",
			manifests: pod("containers: [{name: one, image: old, tty: true}, {name: two}]"), want: pod("containers: [{name: one, image: new, tty: true}, {name: two}]")},

		"Helm's booleans, numbers and repeated keys": {patches: "{target: {}, patch: [{op: add, path: /spec/hostname, value: 'no'}]}",
			manifests: pod("hostPID: no, mode: 0440, user: 1000000000, a: first, a: last"), want: pod("hostPID: false, mode: 288, user: 1000000000, a: last, hostname: 'no'")},
		"strings that look like other types": {patches: merging("name: a", "data: {x: 'off', z: '1.10'}"),
			manifests: configMap("name: a", `x: old, a: 'on', b: '0440', c: '1e3', d: '2020-01-01', e: "one\ntwo\n", f: ''`),
			want:      configMap("name: a", `x: 'off', z: '1.10', a: 'on', b: '0440', c: '1e3', d: '2020-01-01', e: "one\ntwo\n", f: ''`)},
		"an object that is not selected": {patches: setting("kind: ConfigMap", "new"), manifests: pod("hostPID: no, a: first, a: last") + a, want: pod("hostPID: false, a: last") + newA},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, err := apply(t, tc.patches, tc.manifests)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(parse(t, tc.want), parse(t, got.Manifests)); diff != "" {
				t.Errorf("objects (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(tc.unmatched, got.Unmatched); diff != "" {
				t.Errorf("unmatched (-want +got):\n%s", diff)
			}
		})
	}
}

func TestErrorsNameThePatchAndQuoteNoField(t *testing.T) {
	t.Parallel()
	secret := manifestOf("Secret", "name: a", "stringData: {password: canary}")
	role := manifestOf("rbac.authorization.k8s.io/v1 Role", "name: 'a,b'", "")
	const first = "{target: {kind: Role}, patch: [{op: add, path: /rules, value: []}]}"
	const merge = "{patch: {apiVersion: v1, kind: Secret, metadata: {name: a}, "
	for name, tc := range map[string]struct{ patch, want string }{
		"no target":            {"{patch: [{op: remove, path: /a}]}", "it needs a target"},
		"no name":              {"{target: {}, patch: {stringData: {a: b}}}", "with kind and metadata.name"},
		"an empty patch":       {"{target: {}, patch: ''}", "neither a list"},
		"no operation":         {"{target: {}, patch: [{path: /a}]}", "does not fit Secret a"},
		"an invalid pattern":   {setting("name: '('", "new"), "its target is invalid"},
		"an invalid selector":  {setting("labelSelector: '=='", "new"), "its target is invalid"},
		"a missing path":       {"{target: {}, patch: [{op: remove, path: /spec/a}]}", "does not fit Secret a"},
		"a failed test":        {"{target: {}, patch: [{op: test, path: /stringData/password, value: b}]}", "/stringData/password"},
		"a mapping for a text": {merge + "stringData: {password: {a: b}}}}", "does not fit Secret a"},
		"a list for a mapping": {merge + "stringData: [a]}}", "does not fit Secret a"},
		"invalid metadata":     {"{target: {}, patch: [{op: copy, from: /stringData/password, path: /metadata}]}", "would have no name"},
		"a panic of Kustomize": {first, "Kustomize cannot read"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, err := apply(t, first+","+tc.patch, secret+role)
			if text := fmt.Sprint(err); !strings.HasPrefix(text, "patch 1: ") || !strings.Contains(text, tc.want) || strings.Contains(text, "canary") {
				t.Errorf("want an error of patch 1 with %q and without the password, got %v", tc.want, err)
			}
		})
	}
}
