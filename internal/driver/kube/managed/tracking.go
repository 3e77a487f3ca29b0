package managed

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// trackingFields maps the field manager of each tool that an object can be adopted from to the labels and annotations with which
// it keeps track of its objects. A GitOps tool does not prune an object that lacks them.
var trackingFields = map[string]*fieldpath.Set{
	"argocd-controller":             argoTracking,
	"argocd-application-controller": argoTracking, // the name in older versions
	"kustomize-controller": fieldpath.NewSet(label("kustomize.toolkit.fluxcd.io/name"), label("kustomize.toolkit.fluxcd.io/namespace"),
		annotation("kustomize.toolkit.fluxcd.io/checksum")),
	"helm-controller":           fieldpath.NewSet(label("helm.toolkit.fluxcd.io/name"), label("helm.toolkit.fluxcd.io/namespace")).Union(helmTracking),
	"kubectl-client-side-apply": fieldpath.NewSet(lastApplied),
	"kubectl":                   fieldpath.NewSet(lastApplied),
}

var helmTracking = fieldpath.NewSet(label("app.kubernetes.io/managed-by"), annotation("meta.helm.sh/release-name"),
	annotation("meta.helm.sh/release-namespace"))

var lastApplied = annotation("kubectl.kubernetes.io/last-applied-configuration")

var argoTracking = fieldpath.NewSet(label("app.kubernetes.io/instance"), label("argocd.argoproj.io/instance"),
	annotation("argocd.argoproj.io/tracking-id"), annotation("argocd.argoproj.io/installation-id"), lastApplied)

func label(key string) fieldpath.Path { return fieldpath.MakePathOrDie("metadata", "labels", key) }

func annotation(key string) fieldpath.Path {
	return fieldpath.MakePathOrDie("metadata", "annotations", key)
}

// Tracking returns the labels and annotations with which Helm, kubectl, the server and the tools that have written an object keep
// track of it. They do not affect the application.
func Tracking(live *unstructured.Unstructured) *fieldpath.Set {
	fields := helmTracking.Union(fieldpath.NewSet(lastApplied, templateGeneration,
		annotation("deployment.kubernetes.io/revision"), annotation("kubernetes.io/change-cause")))
	for _, tool := range Writers(live, GitOpsManagers) {
		fields = fields.Union(trackingOf(tool))
	}
	return fields
}

// trackingOf returns the tracking fields of a tool.
func trackingOf(tool string) *fieldpath.Set { return cmp.Or(trackingFields[tool], fieldpath.NewSet()) }

// removedTracking returns the tracking fields that a tool loses when an object is adopted from it. It keeps those of a Namespace or
// CRD, which it may still deploy for other applications.
func removedTracking(tool string, live *unstructured.Unstructured) *fieldpath.Set {
	if manifest.IDOf(live).Cascades() {
		return fieldpath.NewSet()
	}
	return trackingOf(tool)
}

// sharedAnnotation names the GitOps tool from which a Namespace or CRD was adopted. The tool's field manager may not survive the
// adoption. The record is on the object, so that it is written together with the takeover and is seen by every Unit.
const sharedAnnotation = "gitopsctr.io/shared-with"

// SharedWith returns the GitOps tool that has deployed a Namespace or CRD, and whose other applications may need it. It returns "" if
// there is none, and for other kinds.
func SharedWith(live *unstructured.Unstructured) string {
	if !manifest.IDOf(live).Cascades() {
		return ""
	}
	if tools := Writers(live, GitOpsManagers); len(tools) > 0 {
		return tools[0]
	}
	return live.GetAnnotations()[sharedAnnotation]
}
