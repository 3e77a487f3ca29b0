package precheck

import (
	"reflect"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// An immutableField is a JSON Pointer whose value cannot change. when and unless, if set, point to a field that the live object must have, or lack.
type immutableField struct{ at, when, unless string }

// immutableFields has, by kind, those that releases commonly change.
var immutableFields = map[string][]immutableField{
	"Deployment.apps":  {{at: "/spec/selector"}},
	"DaemonSet.apps":   {{at: "/spec/selector"}},
	"StatefulSet.apps": {{at: "/spec/selector"}, {at: "/spec/serviceName"}, {at: "/spec/podManagementPolicy"}, {at: "/spec/volumeClaimTemplates"}},
	"Job.batch":        {{at: "/spec/template", unless: "/spec/suspend"}, {at: "/spec/template/spec/containers/0/image"}},

	"Service":               {{at: "/spec/clusterIP", when: "/spec/clusterIP"}},
	"PersistentVolumeClaim": {{at: "/spec/accessModes"}, {at: "/spec/storageClassName", when: "/spec/storageClassName"}},
	"ConfigMap":             {{at: "/data", when: "/immutable"}},
	"Secret":                {{at: "/type"}},

	"RoleBinding.rbac.authorization.k8s.io":        {{at: "/roleRef/kind"}, {at: "/roleRef/name"}},
	"ClusterRoleBinding.rbac.authorization.k8s.io": {{at: "/roleRef/name"}},
}

// Immutable returns the error for an update that changes an immutable field, or nil. after is the predicted object. A field that is empty
// there does not count, because the server may give it the live value as a default.
func Immutable(live, after *unstructured.Unstructured) error {
	kind := live.GroupVersionKind().GroupKind()
	for _, f := range immutableFields[kind.String()] {
		changes := has(after, f.at) && !reflect.DeepEqual(manifest.ValueAt(live.Object, f.at), manifest.ValueAt(after.Object, f.at))
		if changes && f.appliesTo(live) {
			path := field.NewPath(strings.ReplaceAll(f.at[1:], "/", "."))
			return apierrors.NewInvalid(kind, live.GetName(), field.ErrorList{field.Forbidden(path, "field is immutable")})
		}
	}
	return nil
}

func (f immutableField) appliesTo(live *unstructured.Unstructured) bool {
	if f.unless != "" {
		return !has(live, f.unless)
	}
	return f.when == "" || has(live, f.when)
}

// has reports whether an object has a value at a pointer, other than false, "" or an empty list.
func has(object *unstructured.Unstructured, pointer string) bool {
	value := manifest.ValueAt(object.Object, pointer)
	if items, isList := value.([]any); isList {
		return len(items) > 0
	}
	return value != nil && !reflect.ValueOf(value).IsZero()
}
