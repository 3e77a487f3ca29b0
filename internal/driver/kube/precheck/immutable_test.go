package precheck_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/precheck"
)

func TestRemovalOfAnImmutableField(t *testing.T) {
	const set, service, secret = "apps/v1, kind: StatefulSet", "v1, kind: Service", "v1, kind: Secret"
	for _, row := range []struct {
		kind, live string
		refused    bool
	}{
		{set, "spec: {volumeClaimTemplates: [{}]}", true},
		{set, "spec: {volumeClaimTemplates: []}", false},
		{set, "spec: {serviceName: db}", true},
		{set, "spec: {serviceName: ''}", false},
		{set, "spec: {podManagementPolicy: Parallel}", true},
		{set, "spec: {podManagementPolicy: OrderedReady}", false},
		{service, "spec: {clusterIP: None}", false},
		{secret, "type: kubernetes.io/tls", true},
		{secret, "type: Opaque", false},
	} {
		with := func(fields string) *unstructured.Unstructured {
			return kubetest.Parse(t, "{apiVersion: "+row.kind+", metadata: {name: a}, "+fields+"}")[0].Content
		}
		if err := precheck.Immutable(with(""), with(row.live), with("")); (err != nil) != row.refused {
			t.Errorf("%s: want refused to be %t, got %v", row.live, row.refused, err)
		}
	}
}

func TestClaimSize(t *testing.T) {
	for name, row := range map[string]struct {
		live, capacity, next string
		refused              bool
	}{
		"below the capacity":          {"16Gi", "16Gi", "10Gi", true},
		"back to the capacity":        {"900Gi", "16Gi", "16Gi", true},
		"a withdrawn expansion":       {"900Gi", "16Gi", "32Gi", false},
		"unchanged on a large volume": {"1Gi", "16Gi", "1Gi", false},
		"larger on a large volume":    {"1Gi", "16Gi", "2Gi", false},
		"no volume":                   {"16Gi", "null", "10Gi", false},
	} {
		claim := func(size, status string) *unstructured.Unstructured {
			return kubetest.Parse(t, "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: a}, spec: {resources: {requests: {storage: "+size+"}}}, "+status+"}")[0].Content
		}
		err := precheck.ClaimSize(claim(row.next, ""), claim(row.live, "status: {capacity: {storage: "+row.capacity+"}}"))
		if (err != nil) != row.refused {
			t.Errorf("%s: want refused to be %t, got %v", name, row.refused, err)
		}
	}
}
