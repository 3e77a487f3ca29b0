package delivery

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/retry"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file protects CustomResourceDefinitions from downgrades. A CRD governs objects in the whole cluster, and they lose the
// fields that it drops. CRDs have no version number, so a downgrade is recognized from the schema, from field ownership and from
// an annotation that a rollback leaves.

// supersededAnnotation lists the digests of the older definitions that rollbacks did not restore. The Unit may still have such a
// definition when it no longer counts as rolled back. The annotation keeps that later run from applying it.
const supersededAnnotation = "gitopsctr.io/superseded-definitions"

var versionsPath = fieldpath.MakePathOrDie("spec", "versions")

// leaveDefinition cancels the write of a CustomResourceDefinition if it may downgrade the live one, and reports whether it did so.
// The first matching case decides.
//
// Several Units may deliver the CRDs of one chart. So if a chart's CRD counts as an upgrade, leaveDefinition sets w.force to
// override their conflicts. result is the outcome of the write's dry run. Its Object is nil if the server refused that.
func (v *previewer) leaveDefinition(w *write, result managed.ApplyResult, mode purpose) bool {
	fromChart := v.spec.Helm()
	added, lost := diff.DefinedFields(w.live, w.object.Content)
	var reason string
	switch {
	case sameDefinition(w, result):
		return false
	case len(added) > 0 && len(lost) == 0:
		w.force = fromChart
		return false
	case slices.Contains(supersededDefinitions(w.live), definitionDigest(w.object)):
		reason = "a rollback has recorded this definition as an older one"
	case v.judge.RolledBack && (fromChart || len(lost) > 0):
		reason = "a rollback never downgrades a definition"
		w.superseded = true
	case !fromChart:
		return false
	case len(lost) > 0 && len(added) == 0:
		reason = "the chart's definition lacks " + abridge(lost)
	case !w.owns(versionsPath):
		reason = "the live definition comes from another deployment and may be newer"
	default:
		w.force = true
		return false
	}
	if mode != forVerify {
		v.out.Warn("%s stays as it is, since %s; to replace it, use kubectl apply --server-side --force-conflicts", w.ID, reason)
	}
	w.Change = diff.Change{ID: w.ID}
	w.needed = false
	w.takeover = managed.Takeover{}
	w.left = true
	return true
}

// sameDefinition reports whether the dry run left the spec of the live CRD unchanged.
func sameDefinition(w *write, result managed.ApplyResult) bool {
	return result.Object != nil && reflect.DeepEqual(result.Object.Object["spec"], w.live.Object["spec"])
}

// shareDefinition lets two releases of a chart own the same CRD. If they agree on its spec and conflict only in labels or
// annotations, it removes those fields from the write's manifest. It reports whether it found such conflicts.
func (v *previewer) shareDefinition(w *write, result managed.ApplyResult) bool {
	if !v.spec.Helm() || len(result.Conflicts) == 0 || !sameDefinition(w, result) {
		return false
	}
	for _, c := range result.Conflicts {
		if path := managed.OwnedPath(w.live, c.Field); path != nil {
			managed.RemoveField(w.object.Content, path)
		}
	}
	return true
}

// writeDefinition applies a chart's CRD. If another Unit or a hook has changed the live CRD since the preview, it previews the
// write again and retries.
func (a *applier) writeDefinition(ctx context.Context, w *write) error {
	return managed.ConcurrentWrites.Do(ctx, func() error {
		attempt := *w
		if w.force { // force the write only over the state that the preview saw
			attempt.object.Content = w.object.Content.DeepCopy()
			attempt.object.Content.SetResourceVersion(w.live.GetResourceVersion())
		}
		conflict := a.write(ctx, &attempt)
		if !apierrors.IsConflict(conflict) {
			return conflict
		}
		live, err := a.cluster.Get(ctx, w.ID)
		if err != nil {
			return err
		}
		*w = write{object: w.object, live: live}
		if err := a.preview(ctx, w, forApply); err != nil || w.left {
			return err
		}
		return retry.Transient(conflict)
	})
}

// markSuperseded records on a live definition that the write's manifest is older.
func (a *applier) markSuperseded(ctx context.Context, w *write) error {
	digests := strings.Join(append(supersededDefinitions(w.live), definitionDigest(w.object)), " ")
	patch, err := json.Marshal(metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{supersededAnnotation: digests}}})
	if err != nil {
		return err
	}
	if err := a.cluster.Patch(ctx, w.ID, patch); err != nil {
		return cluster.Error("annotate "+w.String(), err)
	}
	return nil
}

func supersededDefinitions(live *unstructured.Unstructured) []string {
	return strings.Fields(live.GetAnnotations()[supersededAnnotation])
}

// definitionDigest returns a short hash of a CRD's spec.versions. It leaves out the rest, because a chart may generate the
// certificate of the conversion webhook.
func definitionDigest(crd manifest.Object) string {
	return document.SHA256Hex(fmt.Append(nil, managed.FieldAt(crd.Content.Object, versionsPath)))[:12] // fmt sorts the keys of maps
}
