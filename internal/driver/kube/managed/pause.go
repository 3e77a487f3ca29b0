package managed

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file keeps a release from succeeding while kubectl rollout pause holds it back from all pods.

var pausedPath = fieldpath.MakePathOrDie("spec", "paused")

func isPaused(live *unstructured.Unstructured) bool {
	return manifest.IDOf(live).Is("apps", "Deployment") && FieldAt(live.Object, pausedPath) == true
}

// resume adds "paused: false" to a body that changes the pod template of a Deployment that was paused by hand. The apply then has a
// conflict with kubectl, which a rollback resolves as it does for any manual edit. unchanged is PrepareOptions.Unchanged.
func (r *ConflictResolver) resume(ctx context.Context, body, live *unstructured.Unstructured, t *Takeover, unchanged bool) {
	if !isPaused(live) || FieldAt(body.Object, pausedPath) != nil {
		return
	}
	pauses := t.manualPauses(live)
	if len(pauses) == 0 || !r.changesTemplate(ctx, body, live, unchanged) {
		return
	}
	_ = unstructured.SetNestedField(body.Object, false, "spec", "paused") // the server reports a malformed spec
	t.Resumes = true
	if r.mode.RolledBack {
		t.Fields = append(t.Fields, pausedPath)
		t.Undone = append(t.Undone, pauses...)
	}
}

// manualPauses returns a conflict for each kubectl command that owns spec.paused after the takeover. It returns none if another manager
// owns the field, such as a controller that pauses between the steps of a canary.
func (t Takeover) manualPauses(live *unstructured.Unstructured) (pauses []cluster.Conflict) {
	if !t.remaining(live).Has(pausedPath) {
		return nil
	}
	for _, entry := range live.GetManagedFields() {
		switch {
		case t.includes(entry), !t.unadopted(entry).Has(pausedPath):
		case !isKubectl(entry.Manager):
			return nil
		default:
			pauses = append(pauses, cluster.Conflict{Field: pausedPath.String(), Manager: entry.Manager})
		}
	}
	return pauses
}

// changesTemplate reports whether body has another pod template than the deployed release, or than a failed one since. The live template
// decides only for an object that is new to the Unit, because it does not show a removed field, and a webhook may have rewritten it.
func (r *ConflictResolver) changesTemplate(ctx context.Context, body, live *unstructured.Unstructured, unchanged bool) bool {
	applied := slices.DeleteFunc(slices.Clone(r.history(ctx, manifest.IDOf(live).Key())), func(v Version) bool { return !v.Deployed && !v.Attempted })
	if slices.ContainsFunc(applied, func(v Version) bool { return !sameAt(v.Body, body, templatePath) }) {
		return true
	}
	isNew := !unchanged && !slices.ContainsFunc(applied, func(v Version) bool { return v.Deployed })
	return isNew && !sameAt(Predict(body, live, fieldpath.NewSet()), live, templatePath)
}

func isManualPause(c cluster.Conflict) bool {
	return c.Field == pausedPath.String() && isKubectl(c.Manager)
}

// PauseConflicts returns those of an apply's conflicts that are about the pause which it ends.
func (t Takeover) PauseConflicts(conflicts []cluster.Conflict) []cluster.Conflict {
	return slices.DeleteFunc(slices.Clone(conflicts), func(c cluster.Conflict) bool { return !t.Resumes || !isManualPause(c) })
}

// ConflictAdvice returns the remedy for the conflicts of an object. general is the driver's remedy, which does not help with a pause.
// kubeContext may be "".
func ConflictAdvice(id manifest.ID, conflicts []cluster.Conflict, kubeContext, general string) string {
	if !id.Is("apps", "Deployment") || !slices.ContainsFunc(conflicts, isManualPause) {
		return general
	}
	advice := "it was paused by hand, so no pod would get this release; " + resumeAdvice(id, kubeContext)
	if slices.ContainsFunc(conflicts, func(c cluster.Conflict) bool { return !isManualPause(c) }) {
		advice += "; for the other fields, " + general
	}
	return advice
}

func resumeAdvice(id manifest.ID, kubeContext string) string {
	return "to resume it, run " + cluster.Kubectl("rollout resume deployment/"+id.Name, id.Namespace, kubeContext)
}
