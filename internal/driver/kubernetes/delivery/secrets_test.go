package delivery

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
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
	registerSecrets(mask, objects, "staging")
	const text = "orders payments staging declared orders-password"
	if want, got := "orders payments staging *** ***", mask.String(text); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
	if want, got := "*** *** *** *** ***", mask.WithNames().String(text); got != want {
		t.Errorf("with names: want %q, got %q", want, got)
	}
}
