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

func TestAutoscalerKeepsItsReplicas(t *testing.T) {
	c := newCluster(t)
	last := c.deliver(c.unit(autoscaler+web("one", "replicas: 2", ""), direct, nil))
	last = c.deliver(c.next(last, autoscaler+web("two", "", ""), direct)) // it has not scaled yet
	c.wantWeb("two", 2)

	c.scale("kube-controller-manager", 5)
	u := c.next(last, autoscaler+web("three", "replicas: 2", ""), direct)
	c.contains(c.plan(u), "left to a controller: .spec.replicas")
	last = c.deliver(u)
	c.wantWeb("three", 5)
	u.Reapply = true
	c.deliver(u)
	c.wantWeb("three", 5)
	if drift, err := c.driver.Verify(t.Context(), u); err != nil || drift.Drifted {
		t.Errorf("want no drift, got %v\n%s", err, drift.Text)
	}

	last = c.deliver(c.next(last, autoscaler+web("three", "replicas: 0", ""), direct))
	c.wantWeb("three", 0)
	last = c.deliver(c.next(last, autoscaler+web("three", "replicas: 1", ""), direct))
	c.wantWeb("three", 1)

	c.scale("kube-controller-manager", 4)
	last = c.deliver(c.next(last, web("four", "replicas: 3", ""), direct))
	c.wantWeb("four", 3)
	c.scale("kubectl", 1)
	c.refused(c.next(last, web("five", "replicas: 3", ""), direct), `.spec.replicas belongs to "kubectl"`)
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

func TestFieldsThatControllersFillIn(t *testing.T) {
	c := newCluster(t)
	manifests := func(label string) string {
		metadata := "metadata: {name: NS, labels: {release: " + label + "}}\n"
		return doc("apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\n"+metadata+
			"aggregationRule: {clusterRoleSelectors: [{matchLabels: {part-of: NS}}]}\nrules: []") +
			doc("apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata: {name: NS-part, labels: {part-of: NS}}\n"+
				"rules: [{apiGroups: [''], resources: [pods], verbs: [get]}]") +
			doc("apiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingWebhookConfiguration\n"+metadata+ // without rules it is never called
				"webhooks: [{name: a.example.test, admissionReviewVersions: [v1], sideEffects: None, clientConfig: {url: 'https://127.0.0.1', caBundle: Cg==}}]") +
			doc("apiVersion: v1\nkind: Secret\n"+metadata+"stringData: {key: ''}")
	}
	live := func(kind schema.GroupVersionResource) string {
		o, err := c.client.Resource(kind).Get(t.Context(), c.namespace, metav1.GetOptions{})
		check(t, err)
		return fmt.Sprint(o.GetLabels(), o.Object["rules"], o.Object["webhooks"])
	}
	last := c.deliver(c.unit(manifests("one"), delivery(""), nil))
	eventually(t, "the aggregation", func() bool { return len(live(clusterRoles)) > len("map[release:one] <nil> <nil>") })
	controller := metav1.PatchOptions{FieldManager: "operator"}
	check(t, second(c.client.Resource(webhooks).Patch(t.Context(), c.namespace, types.JSONPatchType,
		[]byte(`[{"op": "replace", "path": "/webhooks/0/clientConfig/caBundle", "value": "Y2E="}]`), controller)))
	check(t, second(c.resource(secrets).Patch(t.Context(), c.namespace, types.MergePatchType, []byte(`{"data": {"key": "a2V5"}}`), controller)))

	for label, how := range map[string]string{"two": delivery(""), "three": delivery("forceConflicts: true")} {
		u := c.next(last, manifests(label), how)
		c.lacks(c.plan(u), "-rules", "-    caBundle", "(before)")
		last = c.deliver(u)
		c.contains(live(clusterRoles), label, "pods")
		c.contains(live(webhooks), label, "caBundle:Y2E=")
		c.contains(fmt.Sprint(c.get(secrets, c.namespace)), label, "key:a2V5")
	}
}
