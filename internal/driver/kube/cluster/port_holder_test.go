package cluster

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func TestHolderOfANodePortIsNamed(t *testing.T) {
	t.Parallel()
	const service = `{"apiVersion": "v1", "kind": "Service", "metadata": {"name": "old", "namespace": "shop"}, "spec": {"ports": [{"nodePort": 30080}]}}`
	const list = `{"apiVersion": "v1", "kind": "ServiceList", "items": [` + service + "]}"
	const named = " (Service shop/old holds the port)"
	own := []manifest.Key{manifest.ID{APIVersion: "v1", Kind: "Service", Namespace: "shop", Name: "old"}.Key()}
	for name, test := range map[string]struct {
		port int
		// list is empty if listing is forbidden.
		list string
		own  []manifest.Key
		want string
	}{
		"a listed Service":           {port: 30080, list: list, want: named},
		"another port":               {port: 30081, list: list},
		"the Unit's own Service":     {port: 30080, own: own, want: named},
		"a Service that is unlisted": {port: 30080},
	} {
		c := clusterAnswering(t, map[string]string{"/api/v1/services": test.list, "/api/v1/namespaces/shop/services/old": service})
		refusal := fmt.Errorf("spec.ports[0].nodePort: Invalid value: %d: provided port is already allocated", test.port)
		if err := c.NamePortHolder(t.Context(), refusal, slices.Values(test.own)); !errors.Is(err, refusal) || err.Error() != refusal.Error()+test.want {
			t.Errorf("%s: want the refusal and %q, got %v", name, test.want, err)
		}
	}
}
