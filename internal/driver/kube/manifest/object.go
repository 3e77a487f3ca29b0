// Package manifest parses Kubernetes manifests and interprets their annotations. It never contacts a cluster.
package manifest

import (
	"encoding/base64"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// An Object is one parsed manifest. All the manifest files that a Unit has rendered are called its payload.
type Object struct {
	ID
	// Location is its file and line. Template is the chart file that produced it, if any.
	Location, Template string
	Content            *unstructured.Unstructured
}

// Objects are manifests in payload order.
type Objects []Object

// Check refuses an empty payload, and Secrets with values unless they are allowed.
func (o Objects) Check(allowSecrets bool) error {
	if len(o) == 0 {
		return &driver.Error{Op: "read the manifests", Detail: "they hold no object"}
	}
	for _, object := range o {
		if object.holdsSecret() && !allowSecrets {
			return &driver.Error{Op: object.Location, Pointer: "/materialize/allowSecrets",
				Detail: object.Location + " holds " + object.String() + ", which would be visible to all readers of the desired branch",
				Fix:    "let the cluster fetch the secret (External Secrets, Sealed Secrets), or set materialize.allowSecrets to true if it is not sensitive"}
		}
	}
	return nil
}

// holdsSecret reports whether the object is a Secret with a value. An empty one is filled in by the application or a controller.
func (o Object) holdsSecret() bool {
	return o.IsSecret() && slices.ContainsFunc([]string{"data", "stringData"}, func(part string) bool {
		values, isMap := o.Content.Object[part].(map[string]any)
		for _, value := range values {
			if value != nil && value != "" {
				return true
			}
		}
		return !isMap && o.Content.Object[part] != nil
	})
}

// CheckDuplicates returns an error if an object is declared twice. If chart is set, it allows the duplicates for which Helm's
// result is clear: hooks, which exist at another time; objects with equal content; and objects in crds/, which dependencies often
// repeat.
func (o Objects) CheckDuplicates(chart bool) error {
	first := map[ID]Object{}
	for _, object := range o {
		if chart && (object.IsHook() || object.FromCRDDirectory()) {
			continue
		}
		if before, twice := first[object.ID]; twice && (!chart || !reflect.DeepEqual(before.Content, object.Content)) {
			return errorAt(object.Location, object.String()+" is in "+before.Location+" too")
		}
		first[object.ID] = object
	}
	return nil
}

// Distinct keeps the last declaration of each object, as applying them in order would.
func (o Objects) Distinct() (distinct Objects) {
	last := map[ID]int{}
	for i, object := range o {
		last[object.ID] = i
	}
	for i, object := range o {
		if last[object.ID] == i {
			distinct = append(distinct, object)
		}
	}
	return distinct
}

// Inventory returns the sorted list of objects that desired documents and Receipts contain.
func (o Objects) Inventory() (ids []ID) {
	for _, object := range o {
		ids = append(ids, object.ID)
	}
	slices.SortFunc(ids, ID.Compare)
	return slices.Compact(ids)
}

// CheckInventory refuses a stored inventory with incomplete entries.
func CheckInventory(ids []ID) error {
	if slices.ContainsFunc(ids, func(id ID) bool { return id.APIVersion == "" || id.Kind == "" || id.Name == "" }) {
		return &driver.Error{Op: "read the inventory", Detail: "an object has no apiVersion, kind or name",
			Fix: "revert manual edits of the desired and observed branches"}
	}
	return nil
}

// SecretValues returns the values of all Secrets, both plain and base64-encoded.
func (o Objects) SecretValues() []string {
	var values []string
	for _, object := range o {
		if !object.IsSecret() {
			continue
		}
		for _, encoded := range stringsOf(object.Content, "data") {
			values = append(values, encoded)
			if plain, err := base64.StdEncoding.DecodeString(encoded); err == nil {
				values = append(values, string(plain))
			}
		}
		for _, plain := range stringsOf(object.Content, "stringData") {
			values = append(values, plain, base64.StdEncoding.EncodeToString([]byte(plain)))
		}
	}
	return values
}

// Names returns the names and namespaces of the objects. A Secret often repeats one, as the name of a user or a database.
func (o Objects) Names() (names []string) {
	for _, object := range o {
		names = append(names, object.Name, object.Namespace)
	}
	return names
}

// Body returns the content to send to the server. A Secret's stringData becomes data: the server does not track who owns
// the keys that it converts itself, so it would never remove them.
func (o Object) Body() *unstructured.Unstructured {
	body := o.Content.DeepCopy()
	body.SetNamespace(o.Namespace)
	if !o.IsSecret() {
		return body
	}
	if body.Object["data"] == nil {
		delete(body.Object, "data")
	}
	for key, plain := range stringsOf(body, "stringData") {
		if unstructured.SetNestedField(body.Object, base64.StdEncoding.EncodeToString([]byte(plain)), "data", key) == nil {
			unstructured.RemoveNestedField(body.Object, "stringData", key)
		}
	}
	if rest, ok := body.Object["stringData"].(map[string]any); ok && len(rest) == 0 { // the server reports malformed values
		delete(body.Object, "stringData")
	}
	return body
}

// SelfDeleting reports whether the object is a Job that the cluster deletes after it finishes.
func SelfDeleting(o *unstructured.Unstructured) bool {
	_, set, _ := unstructured.NestedInt64(o.Object, "spec", "ttlSecondsAfterFinished")
	return set && IDOf(o).IsJob()
}

// DefinedKind returns the type that a CustomResourceDefinition defines.
func DefinedKind(crd *unstructured.Unstructured) schema.GroupKind {
	return schema.GroupKind{Group: String(crd, "spec", "group"), Kind: String(crd, "spec", "names", "kind")}
}

// Contains reports whether deleting a Namespace or CRD deletes an object.
func Contains(container *unstructured.Unstructured, key Key) bool {
	if IDOf(container).IsNamespace() {
		return key.Namespace == container.GetName()
	}
	return IDOf(container).IsCRD() && key.GroupKind == DefinedKind(container)
}

// ServedVersions returns the versions that a CustomResourceDefinition serves.
func ServedVersions(crd *unstructured.Unstructured) []string {
	var names []string
	versions, _, _ := unstructured.NestedSlice(crd.Object, "spec", "versions")
	for _, version := range versions {
		fields, _ := version.(map[string]any)
		served, _ := fields["served"].(bool)
		if name, ok := fields["name"].(string); ok && served {
			names = append(names, name)
		}
	}
	return names
}

// String returns the string at a path, or "".
func String(o *unstructured.Unstructured, path ...string) string {
	value, _, _ := unstructured.NestedString(o.Object, path...)
	return value
}

// stringsOf returns the string values of a top-level map.
func stringsOf(o *unstructured.Unstructured, field string) map[string]string {
	values := map[string]string{}
	all, _ := o.Object[field].(map[string]any)
	for key, value := range all {
		if text, ok := value.(string); ok {
			values[key] = text
		}
	}
	return values
}
