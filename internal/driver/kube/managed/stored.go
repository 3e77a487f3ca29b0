package managed

import (
	"maps"
	"reflect"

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

// WithoutDropped returns a copy of body without the unknown fields that the deployed manifest has too. The server has dropped those from a
// client-side apply, so their absence is no drift. A new unknown field stays, because the server may be newer than this program.
func WithoutDropped(body, deployed *unstructured.Unstructured) *unstructured.Unstructured {
	body = body.DeepCopy()
	if stored, isKnown := storedForm(body).(map[string]any); isKnown {
		stored["metadata"] = body.Object["metadata"]
		removeDropped(body.Object, stored, deployed.Object)
	}
	return body
}

func removeDropped(written, stored, deployed any) {
	switch written := written.(type) {
	case map[string]any:
		kept, _ := stored.(map[string]any)
		earlier, _ := deployed.(map[string]any)
		for name, value := range written {
			if kept[name] == nil && !isEmpty(value) && reflect.DeepEqual(value, earlier[name]) {
				delete(written, name)
			}
			removeDropped(value, kept[name], earlier[name])
		}
	case []any:
		kept, _ := stored.([]any)
		earlier, _ := deployed.([]any)
		for i := range min(len(written), len(kept), len(earlier)) {
			removeDropped(written[i], kept[i], earlier[i])
		}
	}
}

// isEmpty reports whether a JSON value is one that the server may omit from a known field.
func isEmpty(value any) bool {
	v := reflect.ValueOf(value)
	isCollection := v.Kind() == reflect.Map || v.Kind() == reflect.Slice
	return value == nil || v.IsZero() || (isCollection && v.Len() == 0)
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
