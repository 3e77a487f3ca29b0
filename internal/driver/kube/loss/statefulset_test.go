package loss_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/loss"
)

func TestDeletedStatefulSetNamesItsClaims(t *testing.T) {
	server := kubetest.New(t)
	for _, name := range []string{"data-db-0", "data-db-7", "data-db-copy-0", "other"} {
		server.Apply("controller", "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: "+name+"}}")
	}
	connected, err := kubetest.Connector(t, map[string]*kubetest.Server{"test": server}).Connect("test", "")
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		cluster      *cluster.Cluster
		action       diff.Action
		policy, want string
	}{
		"those that exist":     {connected, diff.Destroy, "Delete", "data-db-0 data-db-7"},
		"without a cluster":    {nil, diff.Destroy, "Delete", "data-db-0 data-db-1"},
		"not retained ones":    {connected, diff.Destroy, "Retain", ""},
		"not if the set stays": {connected, diff.Move, "Delete", ""},
	} {
		o := statefulSet(t, "replicas: 2, persistentVolumeClaimRetentionPolicy: {whenDeleted: "+c.policy+"}")
		change := loss.WithClaims(t.Context(), c.cluster, diff.Change{ID: o.ID, Action: c.action, Before: o.Content})
		if got := strings.ReplaceAll(strings.Join(change.Contents, " "), "PersistentVolumeClaim shop/", ""); got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}
