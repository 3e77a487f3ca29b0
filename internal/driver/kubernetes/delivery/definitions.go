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
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/retry"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A CustomResourceDefinition describes objects of the whole cluster, and they lose the fields that it drops. Definitions have no
// version number, so a downgrade is recognized by content, by field ownership and by the record that a rollback leaves.

// supersededAnnotation lists the digests of the definitions that rollbacks did not restore. It protects the live definition
// after the rollback's hold is lifted.
const supersededAnnotation = "gitopsctr.io/superseded-definitions"

var versionsPath = fieldpath.MakePathOrDie("spec", "versions")

// leaveDefinition cancels the write of a CustomResourceDefinition that may downgrade the live one, and reports whether it did.
// result is that of the forced dry run; its object is nil if the server refused it.
func (v *previewer) leaveDefinition(w *write, result managed.Outcome, p purpose) bool {
	chart := v.spec.Helm()
	added, lost := diff.DefinedFields(w.live, w.object.Content)
	var reason string
	switch {
	case sameDefinition(w, result):
		return false
	case len(added) > 0 && len(lost) == 0:
		w.force = chart
		return false
	case slices.Contains(supersededDefinitions(w.live), definitionDigest(w.object)):
		reason = "a rollback has recorded this definition as an older one"
	case v.rolledBack && (chart || len(lost) > 0):
		reason, w.superseded = "a rollback never downgrades a definition", true
	case !chart:
		return false
	case len(lost) > 0 && len(added) == 0:
		reason = "the chart's definition lacks " + abridge(lost)
	case !w.owns(versionsPath):
		reason = "the live definition comes from another deployment and may be newer"
	default:
		w.force = true
		return false
	}
	if p != forVerify {
		v.out.warn("%s stays as it is, since %s; to replace it, use kubectl apply --server-side --force-conflicts", w.ID, reason)
	}
	w.Change, w.needed, w.takeover, w.left = diff.Change{ID: w.ID}, false, managed.Takeover{}, true
	return true
}

func sameDefinition(w *write, result managed.Outcome) bool {
	return result.Object != nil && reflect.DeepEqual(result.Object.Object["spec"], w.live.Object["spec"])
}

// shareDefinition drops the labels and annotations in which two releases of a chart disagree about an equal definition, so that
// both own it. It reports whether there were any.
func (v *previewer) shareDefinition(w *write, result managed.Outcome) bool {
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

// writeDefinition writes a chart's definition, and decides again if another Unit or a hook has changed it since the preview.
func (a *applier) writeDefinition(ctx context.Context, w *write, v *previewer) error {
	return managed.ConcurrentWrites.Do(ctx, func() error {
		attempt := *w
		if w.force { // only over the definition that was judged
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
		if err := v.preview(ctx, w, forApply); err != nil || w.left {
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
	resource, err := a.cluster.Resource(w.ID)
	if err == nil {
		_, err = resource.Patch(ctx, w.Name, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: "gitopsctr"})
	}
	if err != nil {
		return cluster.Error("annotate "+w.String(), err)
	}
	return nil
}

func supersededDefinitions(live *unstructured.Unstructured) []string {
	return strings.Fields(live.GetAnnotations()[supersededAnnotation])
}

// definitionDigest leaves out the conversion webhook, whose certificate a chart may generate.
func definitionDigest(crd manifest.Object) string {
	return document.SHA256Hex(fmt.Append(nil, managed.FieldAt(crd.Content.Object, versionsPath)))[:12] // fmt sorts the keys of maps
}
