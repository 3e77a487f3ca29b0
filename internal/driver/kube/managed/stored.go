package managed

import (
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// storedForm returns a manifest as the server would encode it, without defaults. That shows which empty values have a meaning:
// the server drops hostNetwork: false, and keeps automountServiceAccountToken: false. It returns nil if the form is unknown.
func storedForm(body *unstructured.Unstructured) any {
	id := manifest.IDOf(body)
	if id.IsCRD() || id.Is("apiregistration.k8s.io", "APIService") { // built in, but not part of the client's scheme
		return nil
	}
	typed, err := scheme.Scheme.New(id.GVK())
	if err != nil { // a custom resource is stored as it is written, except for its metadata
		stored := maps.Clone(body.Object)
		delete(stored, "metadata")
		return stored
	}
	if runtime.DefaultUnstructuredConverter.FromUnstructured(body.Object, typed) != nil {
		return nil
	}
	stored, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	if err != nil {
		return nil
	}
	return stored
}

// atomicDefaults are the values that the server adds inside the atomic values of built-in types.
var atomicDefaults = map[string]string{
	"apiGroup":   "rbac.authorization.k8s.io", // the subjects and the role of a binding
	"apiVersion": "v1",                        // fieldRef and volumeClaimTemplates
	"kind":       "PersistentVolumeClaim",     // volumeClaimTemplates
	"protocol":   "TCP",                       // the ports of a NetworkPolicy
	"scope":      "*",                         // the rules of a webhook
	"volumeMode": "Filesystem",                // volumeClaimTemplates
}

// isDefault reports whether a field inside an atomic value looks like a default that the server has added. It must guess from the
// name and the value, because managed fields record no owners inside an atomic value.
func isDefault(name string, value any) bool {
	if name == "status" { // of volumeClaimTemplates
		_, isStruct := value.(map[string]any)
		return isStruct
	}
	text, known := atomicDefaults[name]
	return known && value == text
}
