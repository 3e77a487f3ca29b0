package kube

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
)

var (
	clusterRoles = schema.GroupVersionResource{Group: "rbac.authorization.k8s.io", Version: "v1", Resource: "clusterroles"}
	webhooks     = schema.GroupVersionResource{Group: "admissionregistration.k8s.io", Version: "v1", Resource: "validatingwebhookconfigurations"}

	autoscaler = doc("apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: web, namespace: NS}\n" +
		"spec: {maxReplicas: 20, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}")
)

// scale sends the request of an autoscaler or of kubectl scale.
func (c *cluster) scale(manager string, replicas int) {
	c.t.Helper()
	_, err := c.resource(deployments).Patch(c.t.Context(), "web", types.MergePatchType, fmt.Appendf(nil, `{"spec": {"replicas": %d}}`, replicas),
		metav1.PatchOptions{FieldManager: manager}, "scale")
	check(c.t, err)
}

func (c *cluster) wantWeb(tag string, replicas int) {
	c.t.Helper()
	c.contains(spec(c.get(deployments, "web")), "web:"+tag, fmt.Sprintf(" replicas:%d ", replicas))
}

func TestAutoscalerOfAnotherDeployer(t *testing.T) {
	c := newCluster(t)
	c.kubectlApply(autoscaler + web("one", "replicas: 3", ""))
	last := c.deliver(c.unit(web("two", "replicas: 1", ""), direct, nil))
	c.wantWeb("two", 3)
	c.scale("kube-controller-manager", 4)
	c.deliver(c.next(last, web("three", "replicas: 1", ""), delivery("forceConflicts: true")))
	c.wantWeb("three", 4)
}
