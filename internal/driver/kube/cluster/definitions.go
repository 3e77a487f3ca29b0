package cluster

import (
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// DependsOnDefinition reports whether a new or changed CustomResourceDefinition may end the refusal of an object: its kind is unknown, or it is
// a malformed custom resource.
func DependsOnDefinition(id manifest.ID, err error) bool {
	isCustom := !scheme.Scheme.IsGroupRegistered(id.GVK().Group) && !id.IsCRD()
	unknownKind := meta.IsNoMatchError(err) && !IsInvalid(err)
	return unknownKind || (isCustom && IsMalformed(err))
}

// AwaitsDefinition returns the warning for such an object in a plan whose Unit has pending producers.
func AwaitsDefinition(id manifest.ID, pending []string) string {
	return id.String() + " was not checked, because the deployment of " + wording.Some(pending, 3) + " may change the cluster's types"
}
