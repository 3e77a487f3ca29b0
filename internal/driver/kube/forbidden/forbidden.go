// Package forbidden judges the dry runs that the API server itself forbids: by its built-in admission, such as a quota, or because a
// role or binding exceeds the rights of the deployer. A dry run sees the cluster as it is, so the same deployment may remove the
// cause. If it does not, the Helm and Kubernetes drivers stop before their first write.
package forbidden

import (
	"regexp"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

const rbac = "rbac.authorization.k8s.io"

// Is reports whether err is such a refusal of an object. A missing permission for the request is none, and neither is the denial by a
// webhook or policy. err may be nil.
func Is(id manifest.ID, err error) bool {
	if cluster.IsDenied(err) || cluster.IsPolicyDenial(err) {
		return false
	}
	// The server cannot compare a missing role with the rights of the deployer, and answers 404 in place of 403.
	lacksRole := id.Is(rbac, "RoleBinding", "ClusterRoleBinding") && apierrors.IsNotFound(err) && !cluster.IsNamespaceMissing(err)
	return apierrors.IsForbidden(err) || lacksRole
}

// Stays reports whether err is such a refusal, and none of the deployment's other changes may remove its cause.
func Stays(refused manifest.Object, err error, changes []diff.Change) bool {
	if !Is(refused.ID, err) {
		return false
	}
	return !slices.ContainsFunc(changes, func(other diff.Change) bool {
		return isEffective(other) && other.Key() != refused.Key() && mayCure(other, refused, err.Error())
	})
}

// isEffective reports whether a change may affect the admission of other objects. A deletion comes too late for that. Labels count only on
// a Namespace, because most charts put their version into those of every object.
func isEffective(c diff.Change) bool {
	writes := c.Action == diff.Create || c.Action == diff.Update || c.Action == diff.Replace
	return writes && (c.IsNamespace() || c.ChangesContent())
}

// These match the messages of the built-in admission plugins.
var (
	byQuota         = regexp.MustCompile(`(exceeded|failed|insufficient|status unknown for) quota`)
	byServiceQuota  = regexp.MustCompile(`exceeded quota.*services\.(loadbalancers|nodeports)`)
	byLimits        = regexp.MustCompile(`(maximum|minimum) \S+ usage per|limit to request ratio|(exceeded|failed) quota.*(cpu|memory)`)
	byNamespace     = regexp.MustCompile(`violates PodSecurity|is being terminated|namespace node label selector`)
	byAccount       = regexp.MustCompile(`service account`)
	byPriorityClass = regexp.MustCompile(`PriorityClass`)
	byRuntimeClass  = regexp.MustCompile(`RuntimeClass`)
	byStorageClass  = regexp.MustCompile(`must support resize`)
)

// mayCure reports whether a change is that of an object on which a refusal depends.
func mayCure(other diff.Change, refused manifest.Object, message string) bool {
	if other.Namespace != "" && other.Namespace != refused.Namespace {
		return false
	}
	switch {
	case other.Is(rbac, "Role", "ClusterRole"):
		return other.Kind == manifest.String(refused.Content, "roleRef", "kind") && other.Name == manifest.String(refused.Content, "roleRef", "name")
	case other.IsNamespace():
		return other.Name == refused.Namespace && byNamespace.MatchString(message)
	case other.Is("", "ResourceQuota"):
		return byQuota.MatchString(message)
	case other.Is("", "Service"):
		return other.Action == diff.Update && byServiceQuota.MatchString(message)
	case other.Is("", "LimitRange"): // it also sets the defaults that a quota counts
		return byLimits.MatchString(message)
	case other.Is("", "ServiceAccount"):
		return byAccount.MatchString(message)
	case other.Is("scheduling.k8s.io", "PriorityClass"):
		return byPriorityClass.MatchString(message)
	case other.Is("node.k8s.io", "RuntimeClass"):
		return byRuntimeClass.MatchString(message)
	case other.Is("storage.k8s.io", "StorageClass"):
		return byStorageClass.MatchString(message)
	}
	return false
}
