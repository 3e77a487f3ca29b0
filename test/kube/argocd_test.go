package kube

import (
	"context"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests"
)

var applications = schema.GroupVersionResource{Group: "argoproj.io", Version: "v1alpha1", Resource: "applications"}

// definition is as much of Argo CD as the observer needs.
const definition = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: applications.argoproj.io}
spec:
  group: argoproj.io
  scope: Namespaced
  names: {plural: applications, singular: application, kind: Application}
  versions: [{name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
`

// TestArgoCD: a Unit is delivered when its Application has synced a commit with its manifests and is healthy.
func TestArgoCD(t *testing.T) {
	c := newCluster(t, func(o *manifests.Options) { o.ObserveEvery = 50 * time.Millisecond })
	c.reconcile(c.unit(definition, direct, nil))
	observed := func(seconds string) driver.Unit {
		return c.unit(configMap("a", "x: one"), "{mode: external, observer: {type: argocd, access: kubernetes, application: web, applicationNamespace: NS, kubeContext: admin, timeoutSeconds: "+seconds+"}}", nil)
	}
	if _, err := c.driver.Reconcile(t.Context(), observed("1")); err == nil || !strings.Contains(err.Error(), "not within 1s: it does not exist") {
		t.Errorf("want the time limit, got %v", err)
	}
	u := observed("600")
	old, same := strings.Repeat("b", 40), strings.Repeat("c", 40)
	drivertest.Wire(&u, drivertest.Stubs{SameAt: func(_ context.Context, revision string) (bool, error) { return revision == same, nil }})
	type outcome struct {
		result driver.Result
		err    error
	}
	ended := make(chan outcome, 1)
	go func() {
		result, err := c.driver.Reconcile(t.Context(), u)
		ended <- outcome{result, err}
	}()
	set := func(revision, sync, health string) {
		t.Helper()
		app := object("{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: web}, spec: {source: {path: materialized/web}}, status: {sync: {status: " + sync + ", revision: " + revision + "}, health: {status: " + health + "}}}")
		_, err := c.client.Resource(applications).Namespace(c.namespace).Apply(t.Context(), "web", app, metav1.ApplyOptions{FieldManager: "argocd", Force: true})
		check(t, err)
	}
	set(old, "Synced", "Degraded") // of an older commit: the new one may mend it
	eventually(t, "the old state", func() bool { return strings.Contains(c.log.String(), "health Degraded, at revision bbb") })
	drift, err := c.driver.Verify(t.Context(), u)
	check(t, err)
	if !drift.Drifted || !strings.Contains(drift.Text, "has not delivered the manifests") {
		t.Errorf("want drift, got %+v", drift)
	}
	set(same, "Synced", "Progressing")
	eventually(t, "the progress", func() bool { return strings.Contains(c.log.String(), "health Progressing, at revision ccc") })
	set(same, "Synced", "Healthy")
	got := <-ended
	check(t, got.err)
	if evidence := got.result.Result.Get("observed"); evidence.Get("desiredRevision").Str() != u.DesiredRevision || evidence.Get("application").Str() != "web" {
		t.Errorf("evidence: got %v", evidence.Any())
	}
	if drift, err = c.driver.Verify(t.Context(), u); err != nil || drift.Drifted {
		t.Errorf("want no drift, got %v %s", err, drift.Text)
	}
	set(same, "Synced", "Degraded")
	if _, err := c.driver.Reconcile(t.Context(), u); err == nil || !strings.Contains(err.Error(), "it is degraded") {
		t.Errorf("want the failure at once, got %v", err)
	}
	check(t, c.client.Resource(applications).Namespace(c.namespace).Delete(t.Context(), "web", metav1.DeleteOptions{}))
	details, err := c.driver.Destroy(t.Context(), u)
	check(t, err)
	if details.Get("status").Str() != "absent" {
		t.Errorf("teardown: got %v", details.Any())
	}
}
