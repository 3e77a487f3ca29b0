package manifest

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// An ID names an object. Namespace is "" if the manifest has none.
type ID struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Namespace  string `json:"namespace"`
	Name       string `json:"name"`
}

// A Key identifies an object regardless of its API version.
type Key struct {
	schema.GroupKind
	Namespace, Name string
}

// IDOf returns the ID of an object.
func IDOf(o *unstructured.Unstructured) ID {
	return ID{o.GetAPIVersion(), o.GetKind(), o.GetNamespace(), o.GetName()}
}

// Key returns the ID without its API version.
func (i ID) Key() Key { return Key{i.GVK().GroupKind(), i.Namespace, i.Name} }

// GVK returns the object's type.
func (i ID) GVK() schema.GroupVersionKind { return schema.FromAPIVersionAndKind(i.APIVersion, i.Kind) }

// String returns the object's address in plans and messages.
func (i ID) String() string {
	name := i.Kind + " " + i.Name
	if i.Namespace != "" {
		name = i.Kind + " " + i.Namespace + "/" + i.Name
	}
	if group := i.GVK().Group; strings.Contains(group, ".") { // "apps" and "batch" add nothing to the kind
		name += " (" + group + ")"
	}
	return name
}

// Encode returns the form that inventories store. The name comes last because it may contain any character.
func (i ID) Encode() string { return strings.Join(i.fields(), "|") }

// DecodeID is the inverse of [ID.Encode].
func DecodeID(text string) (ID, error) {
	var id ID
	if parts := strings.SplitN(text, "|", 4); len(parts) == 4 {
		id = ID{APIVersion: parts[0], Kind: parts[1], Namespace: parts[2], Name: parts[3]}
	}
	if id.APIVersion == "" || id.Kind == "" || id.Name == "" {
		return ID{}, &driver.Error{Op: "read the inventory", Detail: fmt.Sprintf("%q is not APIVERSION|KIND|NAMESPACE|NAME", text),
			Fix: "revert manual edits of the observed branch"}
	}
	return id, nil
}

// Compare orders IDs by API version, kind, namespace and name.
func (i ID) Compare(other ID) int { return slices.Compare(i.fields(), other.fields()) }

func (i ID) fields() []string { return []string{i.APIVersion, i.Kind, i.Namespace, i.Name} }

// Is reports whether the object has one of the kinds of an API group.
func (i ID) Is(group string, kinds ...string) bool {
	return slices.Contains(kinds, i.Kind) && i.GVK().Group == group
}

// IsNamespace reports whether the object is a Namespace.
func (i ID) IsNamespace() bool { return i.Is("", "Namespace") }

// IsCRD reports whether the object is a CustomResourceDefinition.
func (i ID) IsCRD() bool { return i.Is("apiextensions.k8s.io", "CustomResourceDefinition") }

// IsSecret reports whether the object is a Secret.
func (i ID) IsSecret() bool { return i.Is("", "Secret") }

// IsSettings reports whether the object is a ConfigMap or Secret.
func (i ID) IsSettings() bool { return i.Is("", "ConfigMap", "Secret") }

// IsJob reports whether the object is a Job.
func (i ID) IsJob() bool { return i.Is("batch", "Job") }

// RunsOnce reports whether the object is a Job or Pod. Applying its manifest again starts nothing.
func (i ID) RunsOnce() bool { return i.IsJob() || i.Is("", "Pod") }

// IsVolume reports whether the object is a persistent volume or a claim for one.
func (i ID) IsVolume() bool { return i.Is("", "PersistentVolume", "PersistentVolumeClaim") }

// Cascades reports whether deleting the object deletes everything in it or of its type.
func (i ID) Cascades() bool { return i.IsNamespace() || i.IsCRD() }

// IsWorkload reports whether the object is a Pod, or of a built-in type that creates pods as soon as it is applied.
func (i ID) IsWorkload() bool {
	return i.Is("apps", "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet") || i.Is("", "ReplicationController", "Pod") || i.IsJob()
}
