package managed_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
)

func TestForesees(t *testing.T) {
	pod := func(spec string) *unstructured.Unstructured {
		const owned = "{manager: helm, operation: Apply, fieldsType: FieldsV1, fieldsV1: {'f:spec': {'f:serviceAccount': {}, 'f:serviceAccountName': {}}}}"
		return kubetest.Parse(t, "{apiVersion: v1, kind: Pod, metadata: {name: a, managedFields: ["+owned+"]}, spec: {"+spec+"}}")[0].Content
	}
	for name, c := range map[string]struct {
		live, predicted, actual string
		want                    bool
	}{
		"a missed removal":                    {"serviceAccount: old", "serviceAccount: old", "", false},
		"a predicted one":                     {"serviceAccount: old", "", "", true},
		"the server fills in a blanked field": {"", "serviceAccountName: new", "serviceAccountName: new, serviceAccount: new", true},
	} {
		if got := managed.Foresees(pod(c.live), pod(c.predicted), pod(c.actual)); got != c.want {
			t.Errorf("%s: want %t, got %t", name, c.want, got)
		}
	}
}
