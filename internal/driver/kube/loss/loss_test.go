package loss_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/loss"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func parse(t *testing.T, fields string) manifest.Object {
	t.Helper()
	objects, err := manifest.Read(map[string][]byte{"object.yaml": []byte("--- #\n{" + fields + "}")})
	if err != nil {
		t.Fatal(err)
	}
	return objects[0]
}

func statefulSet(t *testing.T, spec string) manifest.Object {
	t.Helper()
	return parse(t, "apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db, namespace: shop}, "+
		"spec: {volumeClaimTemplates: [{metadata: {name: data}}], "+spec+"}")
}

const deleting = ", persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}"

func TestScalingDeletesTheClaimsOfRemovedPods(t *testing.T) {
	for name, c := range map[string]struct{ before, after, want string }{
		"down":                     {"replicas: 3" + deleting, "replicas: 1" + deleting, "data-db-1 data-db-2"},
		"to zero":                  {"replicas: 1" + deleting, "replicas: 0" + deleting, "data-db-0"},
		"to the default":           {"replicas: 2" + deleting, "serviceName: db" + deleting, "data-db-1"},
		"to later ordinals":        {"replicas: 2" + deleting, "replicas: 2, ordinals: {start: 1}" + deleting, "data-db-0"},
		"with a new policy":        {"replicas: 2", "replicas: 1" + deleting, "data-db-1"},
		"up":                       {"replicas: 1" + deleting, "replicas: 3" + deleting, ""},
		"with retained claims":     {"replicas: 2" + deleting, "replicas: 1, persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}", ""},
		"to a count not yet known": {"replicas: 2" + deleting, "replicas: (known after apply)" + deleting, ""},
	} {
		before, after := statefulSet(t, c.before), statefulSet(t, c.after)
		var got []string
		for _, deletion := range loss.ByScaling(t.Context(), nil, diff.Between(before.ID, before.Content, after.Content)) {
			if deletion.Action == diff.Destroy && deletion.IsVolume() && deletion.Namespace == "shop" {
				got = append(got, deletion.Name)
			}
		}
		if !slices.Equal(strings.Fields(c.want), got) {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
	created := statefulSet(t, "replicas: 0"+deleting)
	if got := loss.ByScaling(t.Context(), nil, diff.Between(created.ID, nil, created.Content)); got != nil {
		t.Errorf("want no deletion for a new StatefulSet, got %v", got)
	}
}

func hook(t *testing.T, kind, phases, policy string) manifest.Object {
	t.Helper()
	apiVersion, kind, _ := strings.Cut(kind, " ")
	return parse(t, "apiVersion: "+apiVersion+", kind: "+kind+
		", metadata: {name: a, annotations: {helm.sh/hook: '"+phases+"', helm.sh/hook-delete-policy: '"+policy+"'}}")
}

func TestByHook(t *testing.T) {
	for _, c := range []struct {
		kind, policy string
		want         diff.Action
	}{
		{"v1 Secret", "", diff.Replace},
		{"example.test/v1 Database", "before-hook-creation,hook-succeeded", diff.Replace},
		{"v1 PersistentVolumeClaim", "hook-succeeded", diff.Destroy},
		{"v1 PersistentVolumeClaim", "hook-failed", diff.Destroy},
		{"v1 PersistentVolumeClaim", "never", diff.None},
		{"batch/v1 Job", "", diff.None},
		{"apiextensions.k8s.io/v1 CustomResourceDefinition", "", diff.None},
	} {
		o := hook(t, c.kind, "pre-upgrade", c.policy)
		if got := loss.ByHook(o, o.Content).Action; got != c.want {
			t.Errorf("%s with %q: want %q, got %q", c.kind, c.policy, c.want, got)
		}
		if want, got := c.want != diff.None || o.IsVolume(), loss.HookMayHoldData(o.ID); got != want {
			t.Errorf("%s: want the live object %t, got %t", c.kind, want, got)
		}
	}
	secret := hook(t, "v1 Secret", "pre-upgrade", "")
	terminating := parse(t, "apiVersion: v1, kind: Secret, metadata: {name: a, deletionTimestamp: '2020-01-01T00:00:00Z'}")
	if loss.ByHook(secret, nil).Action != diff.None || loss.ByHook(secret, terminating.Content).Action != diff.None {
		t.Error("want no loss of an object that is gone or terminating")
	}
}

func TestRepeats(t *testing.T) {
	next := hook(t, "v1 Secret", "pre-upgrade", "")
	for _, c := range []struct {
		phases, policy string
		want           bool
	}{
		{"pre-upgrade", "", true},
		{"post-rollback", "before-hook-creation", true},
		{"pre-install,pre-delete", "", false},
		{"", "", false},
		{"pre-upgrade", "hook-failed", false},
		{"pre-upgrade", "before-hook-creation,hook-succeeded", false},
	} {
		if got := loss.Repeats(next, hook(t, "v1 Secret", c.phases, c.policy)); got != c.want {
			t.Errorf("after %q with %q: want %t, got %t", c.phases, c.policy, c.want, got)
		}
	}
}

func TestPlanWithoutClusterSaysWhatItCannotList(t *testing.T) {
	team := manifest.ID{APIVersion: "v1", Kind: "Namespace", Name: "team"}
	before, after := statefulSet(t, "replicas: 2"+deleting), statefulSet(t, "replicas: 1"+deleting)
	text := diff.Plan(loss.WithoutCluster(t.Context(), []diff.Change{{ID: team, Action: diff.Destroy}, {ID: team, Action: diff.Forget},
		{ID: before.ID, Action: diff.Destroy}, diff.Between(before.ID, before.Content, after.Content)})).Text
	for _, want := range []string{"team: destroy (its claims could not be listed)\n", "team: forget\n", "db: destroy\n", "shop/data-db-1: destroy"} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in:\n%s", want, text)
		}
	}
}
