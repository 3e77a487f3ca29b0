package deployers_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// annotated returns the ConfigMap "settings" of a release.
func annotated(release string) string {
	return object("ConfigMap", "settings, namespace: shop, annotations: {meta.helm.sh/release-namespace: shop, meta.helm.sh/release-name: "+release+"}")
}

func TestOwnerOf(t *testing.T) {
	t.Parallel()
	db := deployers.Release{Namespace: "shop", Name: "db"}
	stored := func(status, unit, manifests string) func(*fixture) {
		return func(f *fixture) { f.release("db", status, unit, manifests) }
	}
	declared := func(state driver.NeighborState, listing error) func(*fixture) {
		return func(f *fixture) {
			f.neighbors = f.neighbor("store", state, "", "", nil)
			f.Fail("list Secret", listing)
		}
	}
	for name, c := range map[string]struct {
		live  string
		given func(*fixture)
		want  deployers.Owner
		fails bool
	}{
		"no annotations":            {live: settings},
		"a name that is no label":   {live: annotated("'a b'")},
		"a release that is gone":    {live: annotated("db"), want: deployers.Owner{Release: db}},
		"an uninstalled release":    {live: annotated("db"), given: stored("uninstalled", "", settings), want: deployers.Owner{Release: db}},
		"an earlier revision":       {live: annotated("db"), given: stored("superseded", "", settings), want: deployers.Owner{Release: db}},
		"a release that dropped it": {live: annotated("db"), given: stored("deployed", "", ""), want: deployers.Owner{Release: db}},
		"a release of Helm":         {live: annotated("db"), given: stored("deployed", "", settings), want: deployers.Owner{Release: db, Current: true}},
		"a release of a Unit": {live: annotated("db"), given: stored("failed", "store/db", settings),
			want: deployers.Owner{Release: db, Unit: "store/db", Ours: true, Current: true}},
		"a release that a Unit declares": {live: annotated("db"), given: declared(driver.NeighborPending, nil), want: deployers.Owner{Release: db, Unit: "store"}},
		"another release of that Unit": {live: annotated("cache"), given: declared(driver.NeighborPending, nil),
			want: deployers.Owner{Release: deployers.Release{Namespace: "shop", Name: "cache"}}},
		"denied records of a deployed Unit": {live: annotated("db"), given: declared(driver.NeighborDeployed, kubetest.ErrDenied),
			want: deployers.Owner{Release: db, Unit: "store", Ours: true, Current: true}},
		"denied records of a pending Unit": {live: annotated("db"), given: declared(driver.NeighborPending, kubetest.ErrDenied),
			want: deployers.Owner{Release: db, Unit: "store", Current: true}},
		"records that fail": {live: annotated("db"), given: declared(driver.NeighborPending, kubetest.ErrInternal),
			want: deployers.Owner{Release: db, Unit: "store"}, fails: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, c.given)
			got, err := f.finder().OwnerOf(f.live(c.live))
			if difference := cmp.Diff(c.want, got); difference != "" || (err != nil) != c.fails {
				t.Errorf("error %v, and (-want +got):\n%s", err, difference)
			}
			if want := name == "a release of Helm"; got.Unmanaged() != want {
				t.Errorf("want Unmanaged %t", want)
			}
		})
	}
}

func TestFindsForeign(t *testing.T) {
	t.Parallel()
	f := newFixture(t, func(f *fixture) {
		f.release("ours", "deployed", "web", settings)
		f.release("first", "deployed", "", settings)
	})
	finder := f.finder()
	for live, want := range map[string]bool{settings: true, annotated("first"): true, annotated("ours"): false, object("Namespace", "shop"): false} {
		if got, err := finder.Foreign(t.Context(), []*unstructured.Unstructured{f.live(live)}); (len(got) == 1) != want || err != nil {
			t.Errorf("%s: want foreign %t, got %v (%v)", live, want, got, err)
		}
	}

	f.Fail("list Secret", kubetest.ErrInternal)
	if _, err := finder.OwnerOf(f.live(annotated("first"))); err != nil {
		t.Errorf("want the cached records, got %v", err)
	}
	if _, err := finder.Foreign(t.Context(), []*unstructured.Unstructured{f.live(annotated("second"))}); err == nil {
		t.Error("want the error of the request")
	}
}

func TestObjectsThatADeletedReleaseHasLeft(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		live, tombstone string
		foreign         bool
	}{
		"after a change of kind":      {annotated("gone"), "HelmRelease app", false},
		"without a tombstone":         {annotated("gone"), "", true},
		"after another Unit":          {annotated("gone"), "HelmRelease db", true},
		"after another kind":          {annotated("gone"), "KubernetesManifests app", true},
		"of an installed release":     {annotated("installed"), "HelmRelease app", true},
		"an object without a release": {settings, "HelmRelease app", true},
	} {
		f := newFixture(t, func(f *fixture) { f.release("installed", "deployed", "", settings) })
		f.tombstone = c.tombstone
		if got, err := f.finder().Foreign(t.Context(), []*unstructured.Unstructured{f.live(c.live)}); (len(got) == 1) != c.foreign || err != nil {
			t.Errorf("%s: want foreign %t, got %v (%v)", name, c.foreign, got, err)
		}
	}
}

func TestUnmanagedReleases(t *testing.T) {
	t.Parallel()
	f := newFixture(t, func(f *fixture) {
		f.neighbors = f.neighbor("store", driver.NeighborPending, "", "", nil)
		for name, unit := range map[string]string{"ours": "web", "db": "", "second": "", "first": ""} {
			f.release(name, "deployed", unit, settings)
		}
	})
	var names []string
	for _, r := range f.finder().UnmanagedIn("shop") {
		names = append(names, r.Name)
	}
	if difference := cmp.Diff([]string{"first", "second"}, names); difference != "" {
		t.Errorf("(-want +got):\n%s", difference)
	}
}

func TestOnlyAUnitOfTheSameNameIsAPredecessor(t *testing.T) {
	t.Parallel()
	for manager, want := range map[string]bool{"gitopsctr-dev-app": true, "gitopsctr-dev-db": false, "gitopsctr-qa-app": false, "kubectl": false} {
		f := newFixture(t, func(f *fixture) { f.Apply(manager, settings) })
		if got := f.finder().LeftByPredecessor(f.Get("ConfigMap shop/settings")); got != want {
			t.Errorf("%s: want %t, got %t", manager, want, got)
		}
	}
}

func TestTakeoversAreGroupedByRelease(t *testing.T) {
	t.Parallel()
	id := func(name string) manifest.ID { return manifest.ID{APIVersion: "v1", Kind: "Secret", Name: name} }
	db, cache := deployers.Release{Namespace: "shop", Name: "db"}, deployers.Release{Namespace: "shop", Name: "cache"}
	want := []driver.Takeover{{From: db.String(), Addresses: []string{"Secret a", "Secret c"}, Remedy: "db"},
		{From: cache.String(), Addresses: []string{"Secret b"}, Remedy: "cache"}}
	got := deployers.Takeovers(map[manifest.ID]deployers.Release{id("a"): db, id("b"): cache, id("c"): db}, func(r deployers.Release) string { return r.Name })
	if difference := cmp.Diff(want, got); difference != "" {
		t.Errorf("(-want +got):\n%s", difference)
	}
}

func TestLabelValue(t *testing.T) {
	t.Parallel()
	if got := deployers.LabelValue("store/db"); got != "store_db" {
		t.Errorf("want store_db, got %s", got)
	}
	long := strings.Repeat("a", 70)
	if first, second := deployers.LabelValue(long), deployers.LabelValue(long+"b"); len(first) > 63 || first == second {
		t.Errorf("want two short values, got %s and %s", first, second)
	}
}
