package loss_test

import (
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/loss"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// Of the claims of three pods, the first exists, the second is terminating and the third is gone.
func TestOnlyExistingClaimsAreLost(t *testing.T) {
	const prefix = "PersistentVolumeClaim shop/data-db-"
	for name, c := range map[string]struct {
		denied           bool
		scaled, contents []string
	}{
		"readable":   {false, []string{prefix + "0"}, []string{prefix + "0"}},
		"unreadable": {true, []string{prefix + "0", prefix + "1", prefix + "2"}, nil},
	} {
		server := kubetest.New(t)
		server.Apply("controller", "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-db-0}}")
		server.Apply("controller", "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-db-1, finalizers: [in-use]}}")
		server.Delete(prefix + "1")
		if c.denied {
			server.Fail("get PersistentVolumeClaim", kubetest.ErrDenied)
			server.Fail("list PersistentVolumeClaim", kubetest.ErrDenied)
		}
		connected, err := kubetest.Connector(t, map[string]*kubetest.Server{"test": server}).Connect("test", "")
		if err != nil {
			t.Fatal(err)
		}

		before, after := statefulSet(t, "replicas: 3"+deleting), statefulSet(t, "replicas: 0"+deleting)
		var scaled []string
		for _, deletion := range loss.ByScaling(t.Context(), connected, diff.Between(before.ID, before.Content, after.Content)) {
			scaled = append(scaled, deletion.String())
		}
		if !slices.Equal(c.scaled, scaled) {
			t.Errorf("%s: want the deletions %q, got %q", name, c.scaled, scaled)
		}
		namespace := loss.WithClaims(t.Context(), connected, diff.Change{ID: manifest.ID{APIVersion: "v1", Kind: "Namespace", Name: "shop"}, Action: diff.Destroy})
		if !slices.Equal(c.contents, namespace.Contents) || c.denied != (len(namespace.Notes) > 0) {
			t.Errorf("%s: want the contents %q, got %q with the notes %q", name, c.contents, namespace.Contents, namespace.Notes)
		}
	}
}
