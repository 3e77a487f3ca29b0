package managed

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// accountFields are the two fields of a pod's spec that name its ServiceAccount. The first one has precedence.
var accountFields = []string{"serviceAccountName", "serviceAccount"}

// clearAccount makes the apply of body remove the ServiceAccount of a workload's pods, if that account has left the manifest. The
// server copies serviceAccountName to the deprecated serviceAccount, and restores it from there. So clearAccount sets both to "".
//
// It does so only if the deployed release, a failed one since, or the deployer from which the workload moves has named the live account.
// An account that an older release has left stays, because the pods may have relied on it since. So does one that a manager other than
// kubectl sets too.
func (r *ConflictResolver) clearAccount(ctx context.Context, body, live *unstructured.Unstructured, t *Takeover) {
	id := manifest.IDOf(live)
	podSpec := podSpecOf(id)
	if podSpec == nil {
		return
	}
	account := accountOf(live, podSpec)
	if account == "" || accountOf(body, podSpec) != "" {
		return
	}
	fields := fieldpath.NewSet()
	for _, name := range accountFields {
		fields.Insert(append(podSpec.Copy(), fieldpath.PathElement{FieldName: &name}))
	}
	var byKubectl []fieldpath.Path
	for _, entry := range live.GetManagedFields() {
		switch owned := t.unadopted(entry).Intersection(fields); {
		case owned.Empty(), t.includes(entry):
		case isKubectl(entry.Manager):
			owned.Iterate(func(path fieldpath.Path) { byKubectl = append(byKubectl, path.Copy()) })
		default:
			return
		}
	}
	namesAccount := func(v Version) bool { return (v.Deployed || v.Attempted) && accountOf(v.Body, podSpec) == account }
	spec, hasSpec := FieldAt(body.Object, podSpec).(map[string]any)
	_, isBlank := spec[accountFields[0]] // the former deployer may have applied the same blank name, which its fields do not show
	leavesWithMove := !isBlank && t.formerDeployerApplies(live, fields)
	if !hasSpec || (!leavesWithMove && !slices.ContainsFunc(r.history(ctx, id.Key()), namesAccount)) {
		return
	}
	for _, name := range accountFields {
		spec[name] = ""
	}
	t.Fields = append(t.Fields, byKubectl...)
}

// formerDeployerApplies reports whether a Unit or release that loses an object has one of the fields in its last manifest. Only a
// server-side apply shows that. A client-side one also owns the values that the server has restored.
func (t Takeover) formerDeployerApplies(live metav1.Object, fields *fieldpath.Set) bool {
	return slices.ContainsFunc(Entries(live), func(entry metav1.ManagedFieldsEntry) bool {
		isFormer := slices.Contains(t.From, entry.Manager) && !isKubectl(entry.Manager)
		return isFormer && entry.Operation == metav1.ManagedFieldsOperationApply && !FieldsOf(entry).Intersection(fields).Empty()
	})
}

// podSpecOf returns the path of the pod's spec in a built-in workload whose pod template can change, or nil.
func podSpecOf(id manifest.ID) fieldpath.Path {
	switch {
	case id.Is("batch", "CronJob"):
		return fieldpath.MakePathOrDie("spec", "jobTemplate", "spec", "template", "spec")
	case id.IsWorkload() && !id.RunsOnce():
		return podSpecPath
	}
	return nil
}

// accountOf returns the ServiceAccount that the pod's spec of a workload names, or "".
func accountOf(o *unstructured.Unstructured, podSpec fieldpath.Path) string {
	spec, _ := FieldAt(o.Object, podSpec).(map[string]any)
	for _, name := range accountFields {
		if account, _ := spec[name].(string); account != "" {
			return account
		}
	}
	return ""
}
