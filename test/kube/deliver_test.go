package kube

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests"
)

const direct = "{mode: direct, kubeContext: admin, prune: true, wait: null, waitForWorkloads: false}"

// configMap is a manifest in one line.
func configMap(name, data string) string {
	return "--- #\n{apiVersion: v1, kind: ConfigMap, metadata: {name: " + name + ", namespace: NS}, data: {" + data + "}}\n"
}

// TestDelivery is the life of a Unit: new, unchanged, changed, and without what is gone from its manifests.
func TestDelivery(t *testing.T) {
	c := newCluster(t)
	first := c.unit(configMap("a", "x: one")+configMap("b", "x: one"), direct, nil)
	plan, err := c.driver.Plan(t.Context(), first)
	check(t, err)
	if plan.Changes.String() != "2 to create" || !strings.Contains(plan.Text, "# ConfigMap "+c.namespace+"/a: create") || !strings.Contains(plan.Text, "+  x: one") {
		t.Errorf("plan of a new Unit: %s\n%s", plan.Changes, plan.Text)
	}
	result := c.reconcile(first)
	if got := result.Path("applied", "manifestDigest"); !document.Equal(got, first.Spec.Path("materialization", "digest")) {
		t.Errorf("want the payload's digest, got %s", got.Str())
	}
	version := c.get(configMaps, "a").GetResourceVersion()

	same := c.unit(configMap("a", "x: one")+configMap("b", "x: one"), direct, result)
	plan, err = c.driver.Plan(t.Context(), same)
	check(t, err)
	c.reconcile(same)
	if plan.Changes.Any() || c.get(configMaps, "a").GetResourceVersion() != version {
		t.Errorf("the same again is no change, but the plan says %s", plan.Changes)
	}

	next := c.unit(configMap("a", "x: two"), direct, result)
	plan, err = c.driver.Plan(t.Context(), next)
	check(t, err)
	if plan.Changes.String() != "1 to update, 1 to destroy" || !strings.Contains(plan.Text, "-  x: one\n+  x: two") || !strings.Contains(plan.Text, "/b: destroy") {
		t.Errorf("plan of a change: %s\n%s", plan.Changes, plan.Text)
	}
	c.reconcile(next)
	if got := c.value("a", "x"); got != "two" {
		t.Errorf("want the new value, got %s", got)
	}
	if _, err := c.client.Resource(configMaps).Namespace(c.namespace).Get(t.Context(), "b", metav1.GetOptions{}); !apierrors.IsNotFound(err) {
		t.Errorf("b is gone from the manifests: want it deleted, got %v", err)
	}
}

// TestPruneKeepsWhatOthersOwn: an object that another Unit applied too, and one that people took over.
func TestPruneKeepsWhatOthersOwn(t *testing.T) {
	c := newCluster(t)
	result := c.reconcile(c.unit(configMap("shared", "x: one")+configMap("kept", "x: one")+configMap("left", "x: one"), direct, nil))
	other := c.unit(configMap("shared", "x: one"), direct, nil)
	other.QualifiedName = "other"
	c.reconcile(other)
	check(t, c.client.Resource(configMaps).Namespace(c.namespace).Delete(t.Context(), "kept", metav1.DeleteOptions{}))
	_, err := c.client.Resource(configMaps).Namespace(c.namespace).Create(t.Context(), object(c.fill(strings.TrimPrefix(configMap("kept", "x: mine"), "--- #\n"))), metav1.CreateOptions{})
	check(t, err)

	c.reconcile(c.unit(configMap("a", "x: one"), direct, result))
	if got := c.value("shared", "x") + c.value("kept", "x"); got != "onemine" {
		t.Errorf("want both kept, got %s", got)
	}
	for _, entry := range c.get(configMaps, "shared").GetManagedFields() {
		if strings.HasSuffix(entry.Manager, "-web") {
			t.Errorf("want the Unit's fields given up, but %s has some", entry.Manager)
		}
	}
	if _, err := c.client.Resource(configMaps).Namespace(c.namespace).Get(t.Context(), "left", metav1.GetOptions{}); !apierrors.IsNotFound(err) {
		t.Errorf("want left deleted, got %v", err)
	}

	// The same object by another version of its name in the inventory is not gone: without a namespace it is that of the context.
	bare := c.reconcile(c.unit("{apiVersion: v1, kind: ConfigMap, metadata: {name: "+c.namespace+"}}", direct, nil))
	c.reconcile(c.unit("{apiVersion: v1, kind: ConfigMap, metadata: {name: "+c.namespace+", namespace: default}}", direct, bare))
	if _, err := c.client.Resource(configMaps).Namespace("default").Get(t.Context(), c.namespace, metav1.GetOptions{}); err != nil {
		t.Errorf("want it kept, got %v", err)
	}
}

// TestVersionThatEnded: an object of the last Receipt is found though the cluster no longer has the version that it was applied in.
func TestVersionThatEnded(t *testing.T) {
	c := newCluster(t)
	budget := func(version string) string {
		return "--- #\n{apiVersion: policy/" + version + ", kind: PodDisruptionBudget, metadata: {name: b, namespace: NS}, spec: {minAvailable: 1}}\n"
	}
	old := c.unit(budget("v1beta1"), direct, nil)
	for _, err := range []error{second(c.driver.Plan(t.Context(), old)), second(c.driver.Reconcile(t.Context(), old))} {
		if err == nil || !strings.Contains(err.Error(), "use apiVersion policy/v1, which this cluster serves") {
			t.Errorf("want the version that there is, got %v", err)
		}
	}
	c.reconcile(c.unit(budget("v1"), direct, nil))
	previous := document.NewMap(document.NewField("applied", document.NewMap(document.NewField("inventory", old.Spec.Path("materialization", "metadata", "inventory")))))
	c.reconcile(c.unit(configMap("a", "x: one"), direct, previous))
	left, err := c.resource(schema.GroupVersionResource{Group: "policy", Version: "v1", Resource: "poddisruptionbudgets"}).List(t.Context(), metav1.ListOptions{})
	check(t, err)
	if len(left.Items) != 0 {
		t.Error("want it pruned")
	}
}

func second[T any](_ T, err error) error { return err }

// TestConflict: what another field manager decides is never taken from it.
func TestConflict(t *testing.T) {
	c := newCluster(t)
	result := c.reconcile(c.unit(configMap("a", "x: one"), direct, nil))
	patch := []byte(`{"data": {"x": "theirs"}}`)
	_, err := c.client.Resource(configMaps).Namespace(c.namespace).Patch(t.Context(), "a", "application/merge-patch+json", patch, metav1.PatchOptions{FieldManager: "kubectl-edit"})
	check(t, err)
	next := c.unit(configMap("a", "x: two"), direct, result)
	plan, err := c.driver.Plan(t.Context(), next)
	check(t, err)
	for _, text := range append(plan.Warnings, errorText(c.driver.Reconcile(t.Context(), next))) {
		if !strings.Contains(text, "ConfigMap "+c.namespace+"/a") || !strings.Contains(text, `.data.x belongs to "kubectl-edit"`) {
			t.Errorf("want the manager and the field, got %s", text)
		}
	}
	if len(plan.Warnings) != 1 {
		t.Errorf("want the plan to predict it, got %q", plan.Warnings)
	}
	if got := c.value("a", "x"); got != "theirs" {
		t.Errorf("want nothing forced, got %s", got)
	}
}

func errorText(_ driver.Result, err error) string {
	if err == nil {
		return "no error"
	}
	return err.Error()
}

// TestDrift: what was changed and deleted by hand is found, shown, and repaired by the next delivery.
func TestDrift(t *testing.T) {
	c := newCluster(t)
	u := c.unit(configMap("a", "x: one, v: two")+configMap("b", "x: one"), direct, nil)
	u.Previous.Result = c.reconcile(u)
	drift, err := c.driver.Verify(t.Context(), u)
	check(t, err)
	if drift.Drifted {
		t.Errorf("want none, got %s", drift.Text)
	}
	_, err = c.client.Resource(configMaps).Namespace(c.namespace).Patch(t.Context(), "a", "application/merge-patch+json", []byte(`{"data": {"v": null, "w": "more"}}`), metav1.PatchOptions{})
	check(t, err)
	check(t, c.client.Resource(configMaps).Namespace(c.namespace).Delete(t.Context(), "b", metav1.DeleteOptions{}))
	drift, err = c.driver.Verify(t.Context(), u)
	check(t, err)
	if !drift.Drifted || drift.Changes.String() != "1 to create, 1 to update" || !strings.Contains(drift.Text, "+  v: two") || strings.Contains(drift.Text, "-  w: more") {
		t.Errorf("want v of a and all of b, got %s\n%s", drift.Changes, drift.Text)
	}
	c.reconcile(u)
	if drift, err = c.driver.Verify(t.Context(), u); err != nil || drift.Drifted || c.value("a", "v") != "two" || c.value("a", "w") != "more" {
		t.Errorf("want it repaired, and what is of others kept, got %v\n%s", err, drift.Text)
	}
}

// TestSecretsAreMasked in plans, drift and the transcript.
func TestSecretsAreMasked(t *testing.T) {
	c := newCluster(t)
	secret := func(value string) string {
		return "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: NS}, stringData: {password: " + value + "}}"
	}
	result := c.reconcile(c.unit(secret("canary-one"), direct, nil))
	plan, err := c.driver.Plan(t.Context(), c.unit(secret("canary-two"), direct, result))
	check(t, err)
	if !strings.Contains(plan.Text, "*** (after)") || plan.Changes.Update != 1 {
		t.Errorf("want to see that the value differs, got\n%s", plan.Text)
	}
	for _, value := range []string{"canary", "Y2FuYXJ5"} {
		if strings.Contains(plan.Text+c.log.String(), value) {
			t.Errorf("%s shows", value)
		}
	}
}

// TestDefinitionAndItsObject are in one Unit: the server must know the type first.
func TestDefinitionAndItsObject(t *testing.T) {
	c := newCluster(t)
	group := c.namespace + ".example.test"
	u := c.unit(`--- #
apiVersion: `+group+`/v1
kind: Thing
metadata: {name: one, namespace: NS}
size: 3
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: things.`+group+`}
spec:
  group: `+group+`
  scope: Namespaced
  names: {plural: things, singular: thing, kind: Thing}
  versions:
  - name: v1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object, properties: {size: {type: integer}}}}
`, direct, nil)
	plan, err := c.driver.Plan(t.Context(), u)
	check(t, err)
	if plan.Changes.String() != "2 to create" {
		t.Errorf("plan: got %s", plan.Changes)
	}
	u.Previous.Result = c.reconcile(u)
	if drift, err := c.driver.Verify(t.Context(), u); err != nil || drift.Drifted {
		t.Errorf("want no drift, got %v\n%s", err, drift.Text)
	}
}

// TestFailuresAreExplained: each says what the server said and what to do.
func TestFailuresAreExplained(t *testing.T) {
	c := newCluster(t)
	for _, tc := range []struct{ name, manifests, delivery, want string }{
		{"namespace missing", "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: nowhere}}", direct, "add the Namespace to the manifests"},
		{"forbidden", configMap("a", "x: one"), "{mode: direct, kubeContext: reader}", `read ConfigMap NS/a: configmaps "a" is forbidden: User "reader" cannot get`},
		{"type unknown", "{apiVersion: example.test/v1, kind: Nothing, metadata: {name: a}}", direct, "add the CustomResourceDefinition"},
		{"invalid", "{apiVersion: v1, kind: ConfigMap, metadata: {name: A_, namespace: NS}}", direct, "correct the manifest"},
		{"context unknown", configMap("a", "x: one"), "{mode: direct, kubeContext: staging}", `has no context "staging"; known are admin, reader`},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			_, err := c.driver.Reconcile(t.Context(), c.unit(tc.manifests, tc.delivery, nil))
			if want := c.fill(tc.want); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("want %q, got %v", want, err)
			}
		})
	}
}

// TestWait covers a timeout, a rollout that completes during the wait, and one that fails for good.
func TestWait(t *testing.T) {
	c := newCluster(t)
	manifests := web("one", "", "")
	c.reconcile(c.unit(manifests, waitFor("deploy/web", "Available=False", 600), nil))
	_, err := c.driver.Reconcile(t.Context(), c.unit(manifests, waitFor("deploy/web", "Available", 1), nil))
	if failure, ok := errors.AsType[*driver.Error](err); !ok || failure.Pointer != "/delivery/wait/0" {
		t.Fatalf("want an error at the wait, got %v", err)
	}
	c.contains(err.Error(), "not within 1s", "Available is False (MinimumReplicasUnavailable)")
	c.runNode()
	c.reconcile(c.unit(web("two", "", ""), waitFor("deploy/web", "Current", 600), nil))
	c.contains(fmt.Sprint(c.get(deployments, "web").Object["status"]), "observedGeneration:2", " replicas:1", "updatedReplicas:1")
	c.refused(c.unit(web("broken", "progressDeadlineSeconds: 1", ""), waitFor("deploy/web", "Available", 600), nil), "it has failed")
}

// TestDeletion removes what was applied when the run is allowed to, and nothing otherwise.
func TestDeletion(t *testing.T) {
	c := newCluster(t)
	u := c.unit(configMap("a", "x: one")+configMap("b", "x: one"), direct, nil)
	u.Previous.Result = c.reconcile(u)
	if _, err := c.driver.Destroy(t.Context(), u); !errors.Is(err, driver.ErrUnsupported) {
		t.Errorf("want %v, got %v", driver.ErrUnsupported, err)
	}
	options := c.options
	options.DeleteObjects = true
	_, err := manifests.New(options).Destroy(t.Context(), u)
	check(t, err)
	left, err := c.client.Resource(configMaps).Namespace(c.namespace).List(t.Context(), metav1.ListOptions{})
	check(t, err)
	if len(left.Items) != 0 {
		t.Errorf("want none left, got %d", len(left.Items))
	}
}
