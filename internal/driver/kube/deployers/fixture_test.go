package deployers_test

import (
	"context"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

// A fixture is a cluster, and the environment of the Unit "app".
type fixture struct {
	*kubetest.Server
	t                      *testing.T
	name                   string
	neighbors, unpublished []driver.Neighbor
	// earlier makes the Unit deploy a rollback.
	earlier []driver.Neighbor
	// tombstone is the kind and the name of a deleted Unit.
	tombstone string
}

func newFixture(t *testing.T, given func(*fixture)) *fixture {
	f := &fixture{Server: kubetest.New(t), t: t, name: "app"}
	if given != nil {
		given(f)
	}
	return f
}

func (f *fixture) finder() *deployers.Finder {
	f.t.Helper()
	c, err := kubetest.Connector(f.t, map[string]*kubetest.Server{"test": f.Server}).Connect("test", "")
	if err != nil {
		f.t.Fatal(err)
	}
	u := drivertest.Unit(driver.Unit{Environment: "dev", QualifiedName: f.name})
	drivertest.Wire(&u, drivertest.Stubs{Ownership: func(context.Context) (driver.Ownership, error) {
		return driver.Ownership{Deleted: func(kind, name string) bool { return kind+" "+name == f.tombstone }}, nil
	}})
	if f.neighbors != nil {
		drivertest.Wire(&u, drivertest.Stubs{Neighbors: func() []driver.Neighbor { return f.neighbors }})
	}
	if f.unpublished != nil {
		drivertest.Wire(&u, drivertest.Stubs{Unpublished: func() []driver.Neighbor { return f.unpublished }})
	}
	u.Mode.RolledBack = f.earlier != nil
	drivertest.Wire(&u, drivertest.Stubs{Earlier: func() []driver.Neighbor { return f.earlier }})
	return deployers.New(u, c, "here@server")
}

// release stores a revision. unit is the Unit that has deployed it, or "".
func (f *fixture) release(name, status, unit, manifests string) {
	var labels string
	if unit != "" {
		labels = "gitopsctr.io/environment: dev, gitopsctr.io/unit: " + deployers.LabelValue(unit)
	}
	f.StoreRelease(name, status, labels, manifests)
}

// neighbor returns a HelmRelease Unit for the release "db". Its driver answers with manifests in a cluster, or with an error.
func (f *fixture) neighbor(name string, state driver.NeighborState, location, manifests string, err error) []driver.Neighbor {
	inventory := driver.Inventory{Location: location}
	for _, o := range kubetest.Parse(f.t, manifests) {
		inventory.Entries = append(inventory.Entries, driver.InventoryEntry{ID: o.Encode()})
	}
	spec := document.NewMap(document.NewField("namespace", document.NewString(kubetest.Namespace)), document.NewField("releaseName", document.NewString("db")))
	return []driver.Neighbor{{Name: name, Kind: deployers.ReleaseKind, Spec: spec, State: state,
		Declares: func(context.Context, string) (driver.Inventory, error) { return inventory, err }}}
}

func (f *fixture) live(manifest string) *unstructured.Unstructured {
	return kubetest.Parse(f.t, manifest)[0].Content
}

// object returns a core object. metadata begins with its name.
func object(kind, metadata string) string {
	return "---\n{apiVersion: v1, kind: " + kind + ", metadata: {name: " + metadata + "}, data: {x: eA==}}\n"
}

var settings = object("ConfigMap", "settings, namespace: shop")
