package helm

import (
	"strings"

	"helm.sh/helm/v4/pkg/kube"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// remove plans the deletion of the object by a step. state is its live object or its manifest. If the annotation
// helm.sh/resource-policy makes Helm skip the object, it stays instead and is no longer managed.
func (e *effect) remove(state *unstructured.Unstructured, s step) {
	policy := kube.ResourcePolicyAnno + ": " + state.GetAnnotations()[kube.ResourcePolicyAnno]
	if kept(state, s) {
		e.Action = diff.Forget
		e.Notes = []string{policy}
		return
	}
	e.Action = diff.Destroy
	if e.Cascades() {
		e.Notes = append(e.Notes, "with all its objects")
	}
	if meantToBeKept(state) {
		e.Notes = append(e.Notes, "Helm ignores "+policy+" here; to keep the object, deploy it with the exact value keep first")
	}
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
