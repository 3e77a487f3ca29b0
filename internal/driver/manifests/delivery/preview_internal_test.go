package delivery

import (
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

// createNamespace creates only the Unit's own namespace, so an object may still lack another one.
func TestMissingNamespaceAdvisesCreateNamespaceOnlyIfUnset(t *testing.T) {
	t.Parallel()
	for _, set := range []bool{false, true} {
		spec := &unitspec.Spec{}
		spec.Delivery.CreateNamespace = set
		id := manifest.ID{APIVersion: "v1", Kind: "ConfigMap", Namespace: "other", Name: "a"}
		got := applyError(spec, id, apierrors.NewNotFound(schema.GroupResource{Resource: "namespaces"}, "other")).Error()
		if !strings.Contains(got, "add the Namespace") || strings.Contains(got, "createNamespace") == set {
			t.Errorf("createNamespace %t: %s", set, got)
		}
	}
}
