package kube

import (
	"context"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
)

var (
	secrets = schema.GroupVersionResource{Version: "v1", Resource: "secrets"}
	claims  = schema.GroupVersionResource{Version: "v1", Resource: "persistentvolumeclaims"}
	crds    = schema.GroupVersionResource{Group: "apiextensions.k8s.io", Version: "v1", Resource: "customresourcedefinitions"}
)

// delivery returns the direct delivery of the tests with additional fields. The cluster has no nodes, so it waits only if they say so.
func delivery(fields string) string {
	if !strings.Contains(fields, "wait") {
		fields = "waitForWorkloads: false, " + fields
	}
	return defaultDelivery(fields)
}

// defaultDelivery is delivery with the product's default for waiting.
func defaultDelivery(fields string) string {
	return "{mode: direct, kubeContext: admin, prune: true, namespace: NS, deletionPolicy: delete, " + fields + "}"
}

func waitFor(resource, condition string, seconds int) string {
	return delivery(fmt.Sprintf("wait: [{resource: %s, namespace: NS, condition: %s, timeoutSeconds: %d}]", resource, condition, seconds))
}

func doc(text string) string { return "---\n" + text + "\n" }

// bare is a core object that has only metadata.
func bare(kind, metadata string) string {
	return doc("apiVersion: v1\nkind: " + kind + "\nmetadata: {" + metadata + "}")
}

// web is a Deployment with additional fields in its spec and its container.
func web(tag, spec, container string) string {
	return doc("apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web, namespace: NS}\nspec: {selector: {matchLabels: {app: web}}, " +
		"template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'example.test/web:" + tag + "', " + container + "}]}}, " + spec + "}")
}

func job(name, tag, annotations, spec string) string {
	return doc("apiVersion: batch/v1\nkind: Job\nmetadata: {name: " + name + ", annotations: {" + annotations + "}}\nspec: {backoffLimit: 0, " +
		"template: {spec: {restartPolicy: Never, containers: [{name: job, image: 'example.test/job:" + tag + "'}]}}, " + spec + "}")
}

// thingCRD defines the kind Thing with one integer field. The first version is stored.
func thingCRD(field string, versions ...string) string {
	var list []string
	for i, name := range versions {
		list = append(list, fmt.Sprintf("{name: %s, served: true, storage: %t, schema: {openAPIV3Schema: {type: object, properties: {size: {type: integer}, %s: {type: integer}}}}}", name, i == 0, field))
	}
	return doc("apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: things.NS.example.test}\n" +
		"spec: {group: NS.example.test, scope: Namespaced, names: {plural: things, kind: Thing}, versions: [" + strings.Join(list, ", ") + "]}")
}

func thing(name, version, fields string) string {
	return doc("apiVersion: NS.example.test/" + version + "\nkind: Thing\nmetadata: {name: " + name + ", namespace: NS}\n" + fields)
}

// placeholder matches only the whole word, because generated passwords can contain its letters.
var placeholder = regexp.MustCompile(`\bNS\b`)

// fill replaces NS with the test's namespace.
func (c *cluster) fill(text string) string {
	return placeholder.ReplaceAllLiteralString(text, c.namespace)
}

func TestFillKeepsRandomValues(t *testing.T) {
	c := &cluster{namespace: "shop"}
	got := c.fill("NS/web gitopsctr-NS-web things.NS.test NSab aNSb abNS 1NS2")
	if want := "shop/web gitopsctr-shop-web things.shop.test NSab aNSb abNS 1NS2"; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

// deliver reconciles a Unit.
func (c *cluster) deliver(u driver.Unit) driver.Result {
	c.t.Helper()
	result, err := c.driver.Reconcile(c.t.Context(), u)
	check(c.t, err)
	return result
}

// next is the Unit that follows a delivery, with its Receipt and its inventory.
func (c *cluster) next(last driver.Result, manifests, delivery string) driver.Unit {
	c.t.Helper()
	u := c.unit(manifests, delivery, last.Result)
	drivertest.Wire(&u, drivertest.Stubs{Ownership: func(context.Context) (driver.Ownership, error) {
		return driver.Ownership{Inventory: last.Inventory}, nil
	}})
	return u
}

// plan returns the counts, text and warnings of a plan.
func (c *cluster) plan(u driver.Unit) string {
	c.t.Helper()
	plan, err := c.driver.Plan(c.t.Context(), u)
	check(c.t, err)
	return "[" + plan.Changes.String() + "]\n" + plan.Text + strings.Join(plan.Warnings, "\n")
}

func (c *cluster) refused(u driver.Unit, want ...string) {
	c.t.Helper()
	c.contains(errorText(c.driver.Reconcile(c.t.Context(), u)), want...)
}

func (c *cluster) contains(text string, wanted ...string) {
	c.t.Helper()
	for _, want := range wanted {
		if !strings.Contains(text, c.fill(want)) {
			c.t.Errorf("want %q in:\n%s", c.fill(want), text)
		}
	}
}

func (c *cluster) lacks(text string, unwanted ...string) {
	c.t.Helper()
	for _, bad := range unwanted {
		if strings.Contains(text, c.fill(bad)) {
			c.t.Errorf("want no %q in:\n%s", c.fill(bad), text)
		}
	}
}

// uids returns the objects of the test's namespace that are not being deleted.
func (c *cluster) uids(kind schema.GroupVersionResource) map[string]types.UID {
	c.t.Helper()
	list, err := c.resource(kind).List(c.t.Context(), metav1.ListOptions{})
	check(c.t, err)
	uids := map[string]types.UID{}
	for _, o := range list.Items {
		if o.GetDeletionTimestamp() == nil {
			uids[o.GetName()] = o.GetUID()
		}
	}
	return uids
}

// wantOnly checks the sorted names of all objects of a kind.
func (c *cluster) wantOnly(kind schema.GroupVersionResource, want ...string) {
	c.t.Helper()
	if got := slices.Sorted(maps.Keys(c.uids(kind))); !slices.Equal(want, got) {
		c.t.Errorf("want the %s %q, got %q", kind.Resource, want, got)
	}
}

// wantAlive checks whether a cluster-scoped object exists and is not being deleted.
func (c *cluster) wantAlive(kind schema.GroupVersionResource, name string, want bool) {
	c.t.Helper()
	live, err := c.client.Resource(kind).Get(c.t.Context(), c.fill(name), metav1.GetOptions{})
	if !apierrors.IsNotFound(err) {
		check(c.t, err)
	}
	if got := err == nil && live.GetDeletionTimestamp() == nil; got != want {
		c.t.Errorf("%s %s: want alive %t, got %t", kind.Resource, name, want, got)
	}
}

// edit changes an object as kubectl edit does.
func (c *cluster) edit(kind schema.GroupVersionResource, name, patch string) {
	c.t.Helper()
	_, err := c.resource(kind).Patch(c.t.Context(), name, types.MergePatchType, []byte(patch), metav1.PatchOptions{FieldManager: "kubectl-edit"})
	check(c.t, err)
}

// kubectlApply runs the real kubectl apply.
func (c *cluster) kubectlApply(manifests string, flags ...string) {
	c.t.Helper()
	c.tool("kubectl", c.fill(manifests), append([]string{"apply", "--filename", "-"}, flags...)...)
}

func (c *cluster) helm(args ...string) {
	c.t.Helper()
	c.tool("helm", "", append(args, "--namespace", c.namespace)...)
}

func (c *cluster) tool(name, stdin string, args ...string) {
	c.t.Helper()
	command := exec.CommandContext(c.t.Context(), hosttest.Tool(c.t, name), args...)
	command.Env = []string{"KUBECONFIG=" + c.kubeconfig, "HOME=" + filepath.Dir(c.kubeconfig), hosttest.LazyGC, hosttest.OneProcessor()}
	command.Stdin = strings.NewReader(stdin)
	if out, err := command.CombinedOutput(); err != nil {
		c.t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
}
