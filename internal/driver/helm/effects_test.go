package helm

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	status "helm.sh/helm/v4/pkg/release/common"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func TestEffectsBetweenManifests(t *testing.T) {
	t.Parallel()
	const deleting = "whenScaled: Delete"
	a, team := configMap("a", "one"), manifestOf("Namespace", "name: team", "")
	for name, c := range map[string]struct {
		// earlier has failed before the deployed revision, and failed after it.
		earlier, deployed, failed, next string
		want, text                      []string
	}{
		"nothing changes":          {deployed: a, next: a},
		"a new object":             {deployed: a, next: a + configMap("b", "one"), want: []string{"create ConfigMap shop/b"}, text: []string{"!hook"}},
		"a changed object":         {deployed: a, next: configMap("a", "two"), want: []string{"update ConfigMap shop/a"}, text: []string{"-  x: one", "+  x: two"}},
		"a removed object":         {deployed: a + configMap("b", "one"), next: a, want: []string{"destroy ConfigMap shop/b"}, text: []string{"!all its", "!could not be listed"}},
		"a kept object":            {deployed: a + annotated(claimKind, "b", keep), next: a, want: []string{"forget PersistentVolumeClaim shop/b"}},
		"left by a failed upgrade": {deployed: a, failed: configMap("a", "two") + configMap("b", "one"), next: a, want: []string{"destroy ConfigMap shop/b"}},
		"removed long ago":         {earlier: configMap("b", "one"), deployed: a, next: a},
		"a generated value":        {deployed: a, next: configMap("a", "{{ randAlpha 20 }}"), want: []string{"update ConfigMap shop/a"}, text: []string{"(known after apply)"}},
		"a generated value in a file": {deployed: manifestOf("ConfigMap", "name: a", `data: {x: "url=db:5432\nsame\nauth=on\n"}`),
			next: manifestOf("ConfigMap", "name: a", `data: {x: "url={{ randAlpha 20 }}.{{ randAlpha 20 }}:5432\nsame\nauth=off\n"}`),
			want: []string{"update ConfigMap shop/a"}, text: []string{"+    url=(known after apply):5432\n     same\n-    auth=on\n+    auth=off\n"}},
		"a new hash suffix": {deployed: configMap("a-0123abcd", "one"), next: configMap("a-4567abcd", "two"),
			want: []string{"create ConfigMap shop/a-4567abcd", "destroy ConfigMap shop/a-0123abcd"}, text: []string{"-  x: one\n+  x: two\n"}},
		"a generated name": {deployed: a, next: a + configMap("'b-{{ randAlpha 20 | lower }}'", "one"),
			want: []string{"create ConfigMap shop/* (shop/templates/all.yaml)"}},
		"hooks of the step": {deployed: a, next: a + hookOf("Pod", "both", "pre-upgrade,post-upgrade", "") + hookOf("Pod", "first", "pre-install", "") + hookOf("Pod", "test", "test", ""),
			want: []string{"create Pod shop/both"}, text: []string{"pre-upgrade and post-upgrade hook"}},
		"an object becomes a hook": {deployed: a + manifestOf("Pod", "name: b", ""), next: a + hookOf("Pod", "b", "pre-upgrade", ""),
			want: []string{"create Pod shop/b"}},
		"a Namespace": {deployed: a + team, next: a, want: []string{"destroy Namespace team"}, text: []string{"with all its objects; its claims could not be listed"}},
		"a kept claim in a deleted Namespace": {deployed: a + team + annotated(claimKind, "b, namespace: team", keep) + annotated(claimKind, "c", keep), next: a,
			want: []string{"destroy Namespace team", "forget PersistentVolumeClaim shop/c"}, text: []string{"#   with PersistentVolumeClaim team/b"}},
		"a kept ConfigMap in a deleted Namespace": {deployed: a + team + annotated("ConfigMap", "b, namespace: team", keep), next: a,
			want: []string{"destroy Namespace team"}, text: []string{"even ConfigMap team/b", "!#   with"}},
		"a kept claim in a Namespace that stays": {deployed: team + annotated(claimKind, "b, namespace: team", keep), next: annotated("Namespace", "team", "a: b"),
			want: []string{"update Namespace team", "forget PersistentVolumeClaim team/b"}},
		"scaling down": {deployed: statefulSet("replicas: 2", deleting), next: statefulSet("replicas: 1", deleting),
			want: []string{"update StatefulSet shop/db", "destroy PersistentVolumeClaim shop/data-db-1"}},
		"scaling down, with the claim in the chart": {deployed: statefulSet("replicas: 2", deleting) + manifestOf(claimKind, "name: data-db-1", ""),
			next: statefulSet("replicas: 1", deleting), want: []string{"update StatefulSet shop/db", "destroy PersistentVolumeClaim shop/data-db-1"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := offline(unitOf(t, c.next, ""), revisionOf(3, status.StatusFailed, c.failed), revisionOf(2, status.StatusDeployed, c.deployed),
				revisionOf(1, status.StatusFailed, c.earlier))
			in, err := o.preview(t)
			must(t, err)
			changes := in.changes()
			if difference := cmp.Diff(append([]string{"update Release shop/web (helm.sh)"}, c.want...), actionsOf(changes)); difference != "" {
				t.Errorf("(-want +got):\n%s", difference)
			}
			wantText(t, diff.Plan(changes).Text, c.text...)
		})
	}
}

func TestResourcePolicyIsReadAsHelmReadsIt(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		annotations        string
		upgrade, uninstall diff.Action
		advises            bool
	}{
		{"", diff.Destroy, diff.Destroy, false},
		{keep, diff.Forget, diff.Forget, false},
		{"helm.sh/resource-policy: Keep", diff.Destroy, diff.Forget, true},
		{"helm.sh/resource-policy: ' keep'", diff.Destroy, diff.Forget, true},
		{"helm.sh/resource-policy: delete", diff.Destroy, diff.Forget, false},
	} {
		for s, want := range map[step]diff.Action{upgrade: c.upgrade, rollback: c.upgrade, uninstall: c.uninstall} {
			e := removal(diff.Change{}, parseObject(t, annotated(claimKind, "data", c.annotations)), s)
			advises := strings.Contains(strings.Join(e.Notes, ""), "the exact value keep")
			if e.Action != want || advises != (c.advises && s != uninstall) {
				t.Errorf("%s of {%s}: want %s, got %s %q", s, c.annotations, want, e.Action, e.Notes)
			}
		}
	}
}

func TestUninstallationHoldsTheDataOfItsObjects(t *testing.T) {
	t.Parallel()
	of := func(action diff.Action, text string, contents ...string) effect {
		live := parseObject(t, text)
		return effect{Change: diff.Change{ID: manifest.IDOf(live), Action: action, Contents: contents}, live: live}
	}
	claim := manifestOf(claimKind, "name: data", "")
	byHook := of(diff.Destroy, claim)
	byHook.live, byHook.indirect = nil, true
	for name, c := range map[string]struct {
		effect effect
		want   []string
	}{
		"a ConfigMap":                           {of(diff.Destroy, configMap("a", "")), nil},
		"a kept claim":                          {of(diff.Forget, claim), nil},
		"a StatefulSet that retains its claims": {of(diff.Destroy, statefulSet("", "")), nil},
		"a StatefulSet that deletes them":       {of(diff.Destroy, statefulSet("", "whenDeleted: Delete")), []string{"StatefulSet db"}},
		"a claim":                               {of(diff.Destroy, claim), []string{"PersistentVolumeClaim data"}},
		"a claim that a hook replaces":          {of(diff.Replace, claim), []string{"PersistentVolumeClaim data"}},
		"a claim that a hook deletes":           {byHook, []string{"PersistentVolumeClaim data"}},
		"a Namespace":                           {of(diff.Destroy, manifestOf("Namespace", "name: team", ""), "a claim"), []string{"Namespace team", "a claim"}},
	} {
		got := (&preview{rendering: &rendering{}, comparison: comparison{effects: []effect{c.effect}}}).asUninstallation(changeset.Resource{Type: "Release", HoldsData: true})
		if !slices.Equal(c.want, got.Contents) || got.HoldsData != (c.want != nil) || got.Type != "" {
			t.Errorf("%s: want the contents %q, got %+v", name, c.want, got)
		}
	}
	if !(&preview{}).asUninstallation(changeset.Resource{}).HoldsData {
		t.Error("want data in a release whose objects are not listed")
	}
}
