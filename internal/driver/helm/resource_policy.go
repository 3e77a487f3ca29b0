package helm

import (
	"strings"

	"helm.sh/helm/v4/pkg/kube"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// removal returns a change in which a step deletes the object. state is its live object or its manifest. If the annotation
// helm.sh/resource-policy makes Helm skip the object, it stays instead and is no longer managed.
func removal(change diff.Change, state *unstructured.Unstructured, s step) diff.Change {
	policy := kube.ResourcePolicyAnno + ": " + state.GetAnnotations()[kube.ResourcePolicyAnno]
	if kept(state, s) {
		change.Action = diff.Forget
		change.Notes = []string{policy}
		return change
	}
	change.Action = diff.Destroy
	if change.Cascades() {
		change = withNote(change, "with all its objects")
	}
	if meantToBeKept(state) {
		change = withNote(change, "Helm ignores "+policy+" here; to keep the object, deploy it with the exact value keep first")
	}
	return change
}

// kept reports whether Helm leaves an object that a step removes from the release. An upgrade or rollback needs exactly the resource
// policy keep. An uninstallation accepts any spelling of it, and also skips an object with a policy that it does not know.
func kept(o *unstructured.Unstructured, s step) bool {
	policy, annotated := o.GetAnnotations()[kube.ResourcePolicyAnno]
	if s == uninstall {
		return annotated
	}
	return policy == kube.KeepPolicy
}

// meantToBeKept reports whether an object has the resource policy keep in any spelling.
func meantToBeKept(o *unstructured.Unstructured) bool {
	return strings.EqualFold(strings.TrimSpace(o.GetAnnotations()[kube.ResourcePolicyAnno]), kube.KeepPolicy)
}
