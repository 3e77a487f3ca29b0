package judge

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// Failure returns the error for the objection to a write, with its remedy. It names the other managers that may have caused it.
func (j Judge) Failure(ctx context.Context, w Write) error {
	e := j.Explain(w.ID, j.Cluster.NamePortHolder(ctx, w.Err, j.Deployed))
	if len(w.Edits) > 0 && cluster.IsInvalid(w.Err) {
		e.Detail += "; the live object was changed: " + cluster.DescribeConflicts(w.Edits)
		e.Fix = "if that change cannot be reverted, commit the live value; otherwise " + e.Fix
	}
	e.Fix = cmp.Or(StorageRemedy(w, j.KubeContext), e.Fix)
	return e
}

// Warning returns the warning for an objection that need not fail the deployment.
func (j Judge) Warning(ctx context.Context, w Write) error {
	return fmt.Errorf("the dry run failed, and the deployment may fail too: %w", j.Failure(ctx, w))
}

// ConflictRemedies returns the operations that end a conflict with another field manager. A plan advises none: before the merge, a reapply
// would replace a hotfix with the published manifests, which it may have corrected.
func (j Judge) ConflictRemedies() []remedy.Remedy {
	if j.Planning {
		return nil
	}
	return []remedy.Remedy{j.Reapply}
}

// onlyImmutableSpec matches the causes of a StatefulSet's refusal if a change to its immutable fields is the only one. The server names
// just the spec for that, and puts several causes in brackets.
var onlyImmutableSpec = regexp.MustCompile(`^spec(\.volumeClaimTemplates)?: `)

// StorageRemedy returns the remedy for a write that was refused because it shrinks a claim or changes a claim template, or "". It reads
// the text of the objection, because Helm passes on only that. kubeContext may be "".
func StorageRemedy(w Write, kubeContext string) string {
	_, causes, isRefused := strings.Cut(w.Err.Error(), fmt.Sprintf("%s %q is invalid: ", w.Key().GroupKind, w.Name))
	switch {
	case !isRefused || w.Live == nil:
		return ""
	case w.Is("apps", "StatefulSet") && onlyImmutableSpec.MatchString(causes):
		return claimTemplateRemedy(w.Live, w.Body, kubeContext)
	}
	return managed.ClaimSizeRemedy(w.Body, w.Live)
}

// claimTemplateRemedy returns the remedy for a StatefulSet whose next manifest changes a claim template. It returns "" for any other
// change, and if the selector changes too, because the new StatefulSet would not find the pods.
func claimTemplateRemedy(live, next *unstructured.Unstructured, kubeContext string) string {
	predicted := managed.Predict(next, live, fieldpath.NewSet()) // it keeps a value that the server stores in another form, such as 1.5Gi
	keeps := func(pointer string) bool {
		return reflect.DeepEqual(manifest.ValueAt(live.Object, pointer), manifest.ValueAt(predicted.Object, pointer))
	}
	const templates = "/spec/volumeClaimTemplates"
	before, _ := manifest.ValueAt(live.Object, templates).([]any)
	after, _ := manifest.ValueAt(next.Object, templates).([]any)
	same := len(before) == len(after) && keeps(templates)
	if same || !keeps("/spec/selector") {
		return ""
	}
	command := cluster.Kubectl("delete statefulset "+live.GetName(), live.GetNamespace(), kubeContext)
	return "keep the live volumeClaimTemplates, or run " + command + " --cascade=orphan and deploy again; " +
		"that keeps its pods and claims, and existing claims keep their size and class"
}
