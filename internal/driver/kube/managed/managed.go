// Package managed interprets the metadata.managedFields of live objects, for the drivers that apply manifests. Kubernetes records there
// which field manager owns each field, and reports a conflict if an apply changes a field of another manager. The package resolves the
// conflicts that need no decision by the user. It does not know which Unit declares an object.
//
// It distinguishes three kinds of field managers:
//
//   - A deployer applies manifests for a user: a Unit, kubectl apply or Helm. A [Takeover] passes the fields of earlier deployers
//     to the present one. From Argo CD and Flux it takes only some fields, in an [Adoption].
//   - A controller, such as an autoscaler, maintains a field by itself. A [ConflictResolver] leaves that field to it.
//   - An editor changes an object by hand, for example with kubectl edit. See [Takeover.Undone] and [Takeover.EditWarnings].
//
// Both drivers preview the update of an object in the same steps: [ConflictResolver.Prepare] plans the takeover, [ConflictResolver.DryRun]
// asks the server, [ConflictResolver.FindClash] explains a refusal, and [Predict] stands in for a dry run that is denied. Package judge
// then decides about a remaining error, and package loss finds the data that the update deletes.
//
// Throughout the package, body is the manifest that is about to be applied, and live is the object in the cluster.
package managed

import (
	"bytes"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
)

// UnitPrefix is the prefix of the field manager's name of every KubernetesManifests Unit.
const UnitPrefix = "gitopsctr-"

// ToolManagers are the field managers of kubectl apply and Helm.
var ToolManagers = []string{"kubectl-client-side-apply", "kubectl", "helm"}

// kubectlManagers returns the field managers of the kubectl commands that have written an object, such as create, set and apply.
func kubectlManagers(o metav1.Object) (names []string) {
	for _, entry := range Entries(o) {
		if isKubectl(entry.Manager) && !slices.Contains(names, entry.Manager) {
			names = append(names, entry.Manager)
		}
	}
	return names
}

// Entries returns an object's field managers, ignoring subresources such as status and scale.
func Entries(o metav1.Object) []metav1.ManagedFieldsEntry {
	return slices.DeleteFunc(slices.Clone(o.GetManagedFields()), func(e metav1.ManagedFieldsEntry) bool { return e.Subresource != "" })
}

// Appliers returns the managers that use server-side apply.
func Appliers(o metav1.Object) []string {
	var names []string
	for _, entry := range Entries(o) {
		if entry.Operation == metav1.ManagedFieldsOperationApply {
			names = append(names, entry.Manager)
		}
	}
	return names
}

// Writers returns those of the named managers that own fields of an object.
func Writers(o metav1.Object, names []string) []string {
	entries := Entries(o)
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !slices.ContainsFunc(entries, func(e metav1.ManagedFieldsEntry) bool { return e.Manager == name })
	})
}

// Fields returns the fields that the named managers own.
func Fields(o metav1.Object, names ...string) *fieldpath.Set {
	fields := fieldpath.NewSet()
	for _, entry := range Entries(o) {
		if slices.Contains(names, entry.Manager) {
			fields = fields.Union(FieldsOf(entry))
		}
	}
	return fields
}

// FieldsOfOthers returns the fields of all managers but the named ones. Fields that were written through a subresource, such as
// scale, are included whoever wrote them. With no names, it returns every field that has an owner.
func FieldsOfOthers(o metav1.Object, names []string) *fieldpath.Set {
	fields := fieldpath.NewSet()
	for _, entry := range o.GetManagedFields() {
		if entry.Subresource != "" || !slices.Contains(names, entry.Manager) {
			fields = fields.Union(FieldsOf(entry))
		}
	}
	return fields
}

// FieldsOf returns the fields of one entry.
func FieldsOf(entry metav1.ManagedFieldsEntry) *fieldpath.Set {
	fields := fieldpath.NewSet()
	if entry.FieldsV1 == nil {
		return fields
	}
	if raw, err := entry.FieldsV1.MarshalJSON(); err != nil || fields.FromJSON(bytes.NewReader(raw)) != nil {
		return fieldpath.NewSet() // the server stores only entries that it can decode
	}
	return fields
}

func withFields(entry metav1.ManagedFieldsEntry, fields *fieldpath.Set) (metav1.ManagedFieldsEntry, error) {
	raw, err := fields.ToJSON()
	if err != nil {
		return entry, err
	}
	entry.FieldsType = "FieldsV1"
	entry.FieldsV1 = &metav1.FieldsV1{}
	return entry, entry.FieldsV1.UnmarshalJSON(raw)
}
