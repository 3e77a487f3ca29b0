package delivery

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

func TestNamesInASecretAreNotRedacted(t *testing.T) {
	t.Parallel()
	objects, err := manifest.Read(map[string][]byte{"all.yaml": []byte(`apiVersion: v1
kind: Secret
metadata: {name: declared}
stringData: {a: orders, b: payments, c: staging, d: declared, e: orders-password}
---
apiVersion: v1
kind: Service
metadata: {name: orders, namespace: payments}
`)})
	if err != nil {
		t.Fatal(err)
	}
	mask := driver.NewMasker("declared")
	registerSecrets(mask, objects, "staging", nil)
	const text = "orders payments staging declared orders-password"
	if want, got := "orders payments staging *** ***", mask.String(text); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestNamesOfRemovedObjectsAreNotRedacted(t *testing.T) {
	t.Parallel()
	files := func(object string) map[string][]byte {
		return map[string][]byte{"all.yaml": []byte("apiVersion: v1\n" + object)}
	}
	deployed := &unitspec.Applied{Inventory: []manifest.ID{{APIVersion: "v1", Kind: "Service", Name: "deployed"}}}
	u := drivertest.Unit(driver.Unit{
		Payload:   files("kind: Secret\nmetadata: {name: declared}\nstringData: {a: declared, b: published, c: deployed, d: password}"),
		Published: files("kind: Service\nmetadata: {name: published}"),
		Previous:  driver.Previous{Result: document.From(unitspec.Result{Applied: deployed})},
	})
	mask := driver.NewMasker()
	if _, err := New(u, Options{Clusters: &cluster.Connector{Mask: mask}}); err != nil {
		t.Fatal(err)
	}
	if want, got := "declared published deployed ***", mask.String("declared published deployed password"); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}
