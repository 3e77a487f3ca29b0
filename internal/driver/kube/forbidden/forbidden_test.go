package forbidden_test

import (
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/forbidden"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

func object(apiVersion, kind, metadata string) string {
	return "apiVersion: " + apiVersion + "\nkind: " + kind + "\nmetadata: {name: " + metadata + "}\n"
}

func because(message string) error {
	return apierrors.NewForbidden(schema.GroupResource{Resource: "objects"}, "a", errors.New(message))
}

var (
	pod     = object("v1", "Pod", "a, namespace: shop")
	role    = object("rbac.authorization.k8s.io/v1", "Role", "leader, namespace: shop")
	binding = object("rbac.authorization.k8s.io/v1", "RoleBinding", "a, namespace: shop") + "roleRef: {kind: Role, name: leader}"
	quota   = object("v1", "ResourceQuota", "q, namespace: shop")

	errEscalation  = because(`user "deploy" is attempting to grant RBAC permissions not currently held`)
	errMissingRole = apierrors.NewNotFound(schema.GroupResource{Resource: "rolebindings"}, "leader")
)

// Each refusal is cured by the change in its row, and by those of no other cause.
func TestEachCauseHasItsCure(t *testing.T) {
	t.Parallel()
	causes := []struct {
		cure, refused string
		err           error
	}{
		{role, binding, errEscalation},
		{role, binding, errMissingRole},
		{quota, pod, because("exceeded quota: q, requested: pods=1, used: pods=0, limited: pods=0")},
		{object("v1", "LimitRange", "l, namespace: shop"), pod, because("maximum cpu usage per Container is 1, but limit is 2")},
		{object("v1", "Namespace", "shop"), pod, because(`violates PodSecurity "restricted:latest"`)},
		{object("v1", "ServiceAccount", "web, namespace: shop"), pod, because("error looking up service account shop/web")},
		{object("scheduling.k8s.io/v1", "PriorityClass", "x"), pod, because("no PriorityClass with name x was found")},
		{object("node.k8s.io/v1", "RuntimeClass", "x"), pod, because(`pod rejected: RuntimeClass "x" not found`)},
		{object("storage.k8s.io/v1", "StorageClass", "x"), pod, because("the storageclass that provisions the pvc must support resize")},
	}
	for _, cause := range causes {
		for _, other := range causes {
			created := kubetest.Parse(t, other.cure)[0]
			changes := []diff.Change{diff.Between(created.ID, nil, created.Content)}
			if want := other.cure != cause.cure; forbidden.Stays(kubetest.Parse(t, cause.refused)[0], cause.err, changes) != want {
				t.Errorf("%v, beside a new %s: want it to stay: %t", cause.err, created.ID, want)
			}
		}
	}
}

func TestStays(t *testing.T) {
	t.Parallel()
	service := object("v1", "Service", "old, namespace: shop")
	errPorts, errLimits := because("exceeded quota: q, requested: services.nodeports=1"), because("failed quota: q: must specify limits.cpu for: a")
	for name, c := range map[string]struct {
		refused string
		err     error
		// before and after are the states of another object. Either may be "".
		before, after string
		want          bool
	}{
		"a role beyond the deployer":  {refused: role, err: errEscalation, after: binding, want: true},
		"a binding to another role":   {refused: binding, err: errMissingRole, after: object("rbac.authorization.k8s.io/v1", "ClusterRole", "leader"), want: true},
		"an unknown cause":            {refused: pod, err: because("not here"), after: quota, want: true},
		"a raised quota":              {refused: pod, err: kubetest.ErrQuota, before: quota, after: quota + "spec: {hard: {pods: 1}}"},
		"a quota with other labels":   {refused: pod, err: kubetest.ErrQuota, before: quota, after: object("v1", "ResourceQuota", "q, namespace: shop, labels: {a: b}"), want: true},
		"a quota that is deleted":     {refused: pod, err: kubetest.ErrQuota, before: quota, want: true},
		"the quota of another team":   {refused: pod, err: kubetest.ErrQuota, after: object("v1", "ResourceQuota", "q, namespace: team"), want: true},
		"default limits":              {refused: pod, err: errLimits, after: object("v1", "LimitRange", "l, namespace: shop")},
		"a Service that frees a port": {refused: pod, err: errPorts, before: service + "spec: {type: NodePort}", after: service},
		"another new Service":         {refused: pod, err: errPorts, after: service, want: true},
		"a relabelled Namespace": {refused: pod, err: because("violates PodSecurity"), before: object("v1", "Namespace", "shop"),
			after: object("v1", "Namespace", "shop, labels: {a: b}")},
		"a missing permission": {refused: pod, err: kubetest.ErrDenied, after: role},
		"a webhook":            {refused: pod, err: because(`admission webhook "policy" denied the request`), after: role},
		"a policy":             {refused: pod, err: because("ValidatingAdmissionPolicy 'a' with binding 'a' denied request: no"), after: role},
		"a missing Namespace":  {refused: binding, err: apierrors.NewNotFound(schema.GroupResource{Resource: "namespaces"}, "shop"), after: quota},
		"no error":             {refused: pod, after: role},
	} {
		changes := diff.Manifests(kubetest.Parse(t, c.before), kubetest.Parse(t, c.after))
		if got := forbidden.Stays(kubetest.Parse(t, c.refused)[0], c.err, changes); got != c.want {
			t.Errorf("%s: want %t, got %t", name, c.want, got)
		}
	}
}
