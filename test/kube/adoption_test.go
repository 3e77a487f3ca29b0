package kube

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests"
)

var budgets = schema.GroupVersionResource{Group: "policy", Version: "v1", Resource: "poddisruptionbudgets"}

const debug = "env: [{name: DEBUG, value: '1'}]"

func TestAdoptFromKubectl(t *testing.T) {
	t.Parallel()
	for _, flag := range []string{"--server-side=false", "--server-side=true"} {
		t.Run(flag, func(t *testing.T) {
			c := newCluster(t)
			c.kubectlApply(web("one", "minReadySeconds: 3", debug), flag)
			uid := c.uids(deployments)["web"]
			c.contains(c.plan(c.unit(web("one", "minReadySeconds: 3", debug), direct, nil)), "[1 to import]")
			u := c.unit(web("two", "", debug), direct, nil)
			c.contains(c.plan(u), "adopted from kubectl", "-  minReadySeconds: 3")
			last := c.deliver(c.next(c.deliver(u), web("three", "", ""), direct))
			live := c.get(deployments, "web")
			c.contains(spec(live)+string(live.GetUID()), "web:three", string(uid))
			c.lacks(spec(live), "DEBUG", "minReadySeconds")

			// From now on kubectl apply is a manual edit.
			c.kubectlApply(web("hotfix", "", ""))
			c.refused(c.next(last, web("four", "", ""), direct), `belongs to "kubectl-client-side-apply"`)
		})
	}
}

// A PodDisruptionBudget, like a custom resource, cannot be updated without its resourceVersion.
func TestAdoptObjectThatAControllerKeepsWriting(t *testing.T) {
	c := newCluster(t)
	budget := func(field string) string {
		return doc("apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: web, namespace: NS}\nspec: {" + field + "}")
	}
	c.kubectlApply(budget("maxUnavailable: 1, unhealthyPodEvictionPolicy: AlwaysAllow"))
	var writes atomic.Int64
	kubeconfig := c.behind(func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Query().Has("dryRun") {
				status := fmt.Appendf(nil, `{"status": {"expectedPods": %d}}`, writes.Add(1))
				if _, err := c.resource(budgets).Patch(r.Context(), "web", types.MergePatchType, status, metav1.PatchOptions{}, "status"); err != nil {
					t.Error(err)
				}
			}
			next.ServeHTTP(w, r)
		})
	})
	c.options.Env = []string{"KUBECONFIG=" + kubeconfig}
	c.driver = manifests.New(c.options)

	u := c.unit(budget("maxUnavailable: 2"), direct, nil)
	c.contains(c.plan(u), "adopted from kubectl", "-  unhealthyPodEvictionPolicy")
	c.deliver(u)
	c.contains(spec(c.get(budgets, "web")), "map[maxUnavailable:2]")
}

func TestAdoptHelmReleaseAndRename(t *testing.T) {
	t.Parallel()
	for _, flag := range []string{"--server-side=false", "--server-side=true"} { // Helm 3 and Helm 4
		t.Run(flag, func(t *testing.T) {
			r := newRepository(t)
			r.allowAdoptions()
			r.runNode()
			r.chart("shop", web("one", "", debug), "")
			r.helm("install", "shop", filepath.Join(r.dir, "shop"), flag)
			uid := r.uids(deployments)["web"]
			hooks := job("never", "broken", hook("pre-install,pre-delete", 0, ""), "") +
				bare("ConfigMap", "name: upgraded, annotations: {"+hook("pre-upgrade", 0, "")+"}")
			r.chart("shop", web("two", "minReadySeconds: 3", "")+hooks, "")
			r.converge(0)
			r.wantOnly(configMaps, "upgraded")
			r.drop("shop")
			r.chart("renamed", web("three", "", "")+hooks, "")
			r.converge(0)
			live := r.get(deployments, "web")
			r.contains(spec(live)+string(live.GetUID()), "web:three", string(uid))
			r.lacks(spec(live), "DEBUG", "minReadySeconds")
		})
	}
}

func TestTakeBackEditedFields(t *testing.T) {
	r := newRepository(t)
	r.plain("web", configMap("a", "x: one"), direct)
	r.converge(0)
	r.edit(configMaps, "a", `{"data": {"x": "edited"}}`)
	r.run(1, "verify", "--environment", "dev")
	r.run(0, "reconcile", "--environment", "dev", "--unit", "web", "--reapply", "--yes")
	r.contains(r.value("a", "x"), "one")

	r.edit(configMaps, "a", `{"data": {"x": "edited"}}`)
	r.plain("web", configMap("a", "x: two"), delivery("forceConflicts: true"))
	r.contains(r.preview(0), `forced: .data.x belongs to "kubectl-edit"`)
	r.lacks(r.converge(0), "no changes")
	r.contains(r.value("a", "x"), "two")
}

func TestRecreate(t *testing.T) {
	c := newCluster(t)
	recreate := delivery("recreate: true")
	claim := func(class string) string {
		return bare("PersistentVolumeClaim", "name: data") + "spec: {storageClassName: " + class + ", accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}\n"
	}
	first := c.deliver(c.unit(job("a", "one", "", "")+claim("slow"), recreate, nil))
	c.refused(c.next(first, job("a", "two", "", "")+configMap("new", ""), delivery("")), "set delivery.recreate")
	c.refused(c.next(first, job("a", "two", "", "parallelism: -1"), recreate), "parallelism")
	c.refused(c.next(first, claim("fast"), recreate), "never recreated")
	c.contains(spec(c.get(jobs, "a")), "job:one")
	c.wantOnly(configMaps)

	u := c.next(first, job("a", "two", "", "")+claim("slow"), recreate)
	c.contains(c.plan(u), "[1 to replace]")
	c.deliver(u)
	c.contains(spec(c.get(jobs, "a")), "job:two")
}

func TestRemovedStringDataKey(t *testing.T) {
	c := newCluster(t)
	secret := func(data string) string {
		return bare("Secret", "name: s, namespace: NS") + "stringData: {" + data + "}\n"
	}
	// Earlier releases sent stringData as it is.
	c.kubectlApply(secret("a: canary, b: canary, c: canary"), "--server-side", "--field-manager", c.fill("gitopsctr-NS-web"))
	var last driver.Result
	for _, step := range []struct{ data, removed string }{{"a: canary, b: canary", "c:"}, {"a: canary", "b:"}} {
		u := c.next(last, secret(step.data), direct)
		c.contains(c.plan(u), "-  "+step.removed)
		last = c.deliver(u)
		c.lacks(fmt.Sprint(c.get(secrets, "s").Object["data"]), step.removed)
	}
	c.contains(manifest.String(c.get(secrets, "s"), "data", "a"), "Y2FuYXJ5")
	c.lacks(c.log.String(), "canary", "Y2FuYXJ5")
}

func TestSwitchToRecreateStrategy(t *testing.T) {
	c := newCluster(t)
	u := c.next(c.deliver(c.unit(web("one", "", ""), direct, nil)), web("two", "strategy: {type: Recreate}", ""), direct)
	c.contains(c.plan(u), "[1 to update]", "-    rollingUpdate:", "+    type: Recreate")
	c.deliver(u)
	c.contains(spec(c.get(deployments, "web")), "strategy:map[type:Recreate]", "web:two")
}

func TestCRDChangesWithItsObject(t *testing.T) {
	c := newCluster(t)
	last := c.deliver(c.unit(thingCRD("a", "v1")+thing("one", "v1", "size: 1"), direct, nil))
	things := schema.GroupVersionResource{Group: c.fill("NS.example.test"), Version: "v1", Resource: "things"}
	uid := c.uids(things)["one"]
	for _, manifests := range []string{
		thingCRD("a", "v1", "v2") + thing("one", "v2", "size: 2"),
		thingCRD("depth", "v1", "v2") + thing("one", "v2", "size: 2\ndepth: 3"),
	} {
		u := c.next(last, manifests, direct)
		c.contains(c.plan(u), "[2 to update]")
		last = c.deliver(u)
	}
	c.contains(fmt.Sprint(c.get(things, "one")), "size:2", "depth:3", string(uid))
}

func TestPlanFailsForRejectedManifests(t *testing.T) {
	c := newCluster(t)
	first := c.unit(web("one", "", ""), direct, nil)
	last := c.deliver(first)
	for want, manifests := range map[string]string{
		"field not declared in schema":     web("one", "replica: 2", ""),
		"expected string":                  web("one", "", "env: [{name: PORT, value: 80}]"),
		"use apiVersion apps/v1":           strings.Replace(web("one", "", ""), "apps/v1", "apps/v1beta1", 1),
		"add the Namespace":                bare("ConfigMap", "name: a, namespace: nowhere"),
		"add the CustomResourceDefinition": thing("one", "v1", ""),
	} {
		u := c.next(last, manifests, direct)
		u.Published = first.Payload
		c.contains(fmt.Sprint(second(c.driver.Plan(t.Context(), u))), want)
	}
	u := c.next(last, web("two", "", ""), "{mode: direct, kubeContext: reader}")
	u.Published = first.Payload
	c.contains(c.plan(u), "[1 to update]", "the cluster was not asked")
}
