package kube

import (
	"fmt"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// deliverWithoutTakeover delivers as release 3f76089 did: a plain server-side apply, and a Receipt without an inventory file.
func (c *cluster) deliverWithoutTakeover(manifests string) driver.Result {
	c.t.Helper()
	u := c.unit(manifests, direct, nil)
	objects, err := manifest.Read(u.Payload)
	check(c.t, err)
	for _, o := range objects { // kubectl --server-side would take over the fields of a client-side apply
		kind, _ := meta.UnsafeGuessKindToResource(o.GVK())
		check(c.t, second(c.resource(kind).Apply(c.t.Context(), o.Name, o.Content, metav1.ApplyOptions{FieldManager: c.fill("gitopsctr-NS-web")})))
	}
	payload := u.Spec.Get("materialization")
	return driver.Result{Result: document.NewMap(document.NewField("applied", document.NewMap(
		document.NewField("manifestDigest", payload.Get("digest")), document.NewField("inventory", payload.Path("metadata", "inventory")))))}
}

func TestDeliveredObjectsAreNotAdoptedAgain(t *testing.T) {
	t.Parallel()
	const container = debug + ", ports: [{containerPort: 8080}], livenessProbe: {tcpSocket: {port: 8080}}"
	secret := func(value string) string {
		return bare("Secret", "name: s, namespace: NS") + "stringData: {a: " + value + "}\n"
	}
	for name, flag := range map[string]string{"client": "--server-side=false", "server": "--server-side=true", "no Receipt": "--server-side=false"} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.kubectlApply(web("one", "replicas: 5", container), flag)
			c.kubectlApply(secret("first"))
			manifests := web("one", "", container) + secret("first")
			last := c.deliverWithoutTakeover(manifests)
			if name == "no Receipt" {
				last = driver.Result{}
			}
			c.contains(c.plan(c.next(last, manifests, direct)), "[no changes]")

			// The fields that kubectl set too can still be changed and removed.
			u := c.next(last, web("two", "", "")+secret("second"), direct)
			c.contains(c.plan(u), "-        - containerPort: 8080", "-        livenessProbe:")
			last = c.deliver(u)
			c.deliver(c.next(last, web("three", "", "")+secret("second"), direct))
			c.contains(spec(c.get(deployments, "web"))+fmt.Sprint(c.get(secrets, "s")), "replicas:5", "web:three", "c2Vjb25k")
			c.lacks(spec(c.get(deployments, "web")), "DEBUG", "8080", "livenessProbe")
		})
	}
}

func TestHooksWithoutDeletePermission(t *testing.T) {
	r := newRepository(t)
	r.runNode()
	r.tool("kubectl", "", "create", "role", "apply", "--namespace", r.namespace, "--verb=get,create,patch", "--resource=configmaps,jobs")
	r.tool("kubectl", "", "create", "rolebinding", "apply", "--namespace", r.namespace, "--role=apply", "--user=reader")
	r.chart("shop", job("migrate", "{{ .Values.job }}", hook("pre-install,pre-upgrade", 1, "before-hook-creation,hook-succeeded"), "")+
		bare("ConfigMap", "name: settings, annotations: {"+hook("pre-install,pre-upgrade", 0, "")+"}")+"data: {x: '"+tag+"'}\n", "")
	release := func(exit int, values string) string {
		r.declare("shop", "{type: helm, releaseName: shop, namespace: NS, values: {"+values+"}}", "{mode: direct, kubeContext: reader, namespace: NS}")
		return r.converge(exit)
	}
	release(0, "tag: one, job: one")
	r.contains(release(1, "tag: two, job: one"), "run the hook Job NS/migrate", "may not delete the Job of its earlier run")
	r.tool("kubectl", "", "delete", "job", "migrate", "--namespace", r.namespace)
	r.contains(r.converge(0), "may not delete the hook ConfigMap NS/settings")
	r.contains(r.value("settings", "x"), "two")
	r.wantOnly(jobs, "migrate")
}

func TestWaitForHooks(t *testing.T) {
	r := newRepository(t)
	r.runNode()
	r.chart("shop", job("smoke", "one", hook("test", 0, ""), "")+job("late", "one", hook("test", 0, ""), "")+
		bare("ConfigMap", "name: late, annotations: {"+hook("post-install", 0, "")+"}"), "")
	r.declare("shop", "{type: helm, releaseName: shop, namespace: NS, values: {}}", delivery("wait: ["+
		"{resource: cm/late, namespace: NS, condition: Current, timeoutSeconds: 1}, "+
		"{resource: jobs.batch/smoke, namespace: NS, condition: Complete, timeoutSeconds: 600}]"))
	r.converge(0)
	r.wantOnly(configMaps, "late")
	r.wantOnly(jobs, "smoke")
}

func TestPausedDeploymentIsAvailable(t *testing.T) {
	c := newCluster(t)
	c.runNode()
	first := c.deliver(c.unit(web("one", "", ""), waitFor("deploy/web", "Available", 600), nil))
	c.deliver(c.next(first, web("two", "paused: true", ""), waitFor("deploy/web", "Available", 60)))
	c.contains(spec(c.get(deployments, "web")), "web:two")
}

// Release cce80a63 did not adopt these objects, so its plan records lack their imports.
func TestPlanRecordWithoutIncidentalImports(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, tool previousTool) {
		namespace := bare("Namespace", "name: NS-team, labels: {team: shop}")
		if tool.helm {
			s.deployWith(tool, namespace+web("one", "", ""))
		} else {
			s.tool("kubectl", s.fill(web("one", "", "")), "create", "--validate=false", "--filename", "-")
		}
		s.shell("kubectl -n NS set image deployment/web web=example.test/web:two")
		s.deployWith(byFlux, namespace)
		s.set(namespace+web("two", "", "")+configMap("a", "x: one"), noWait)
		s.contains(s.converge(0, "--reviewed", s.planWithoutImports(2)), "2 to import")
		s.contains(s.value("a", "x"), "one")
	})
}

func TestImportFromAnotherDeployerNeedsAReview(t *testing.T) {
	r := newRepository(t)
	r.deployWith(byKubectl, configMap("a", "x: one"))
	r.deployWith(previousTool{manager: byFlux.manager, serverSide: true}, configMap("b", "x: one"))
	r.plain("app", configMap("a", "x: one")+configMap("b", "x: one")+configMap("c", ""), direct)
	r.contains(r.converge(1, "--reviewed", r.planWithoutImports(2)), "import ConfigMap NS/a: not in", "import ConfigMap NS/b: not in")
}

// planWithoutImports returns the file of a plan record from which the given number of imports has been removed.
func (r *repository) planWithoutImports(imports int) string {
	r.t.Helper()
	file := r.planFile()
	r.contains(r.preview(0, "--out", file), fmt.Sprint(imports, " to import"))
	records, err := planreview.ReadFiles("", []string{file}, "dev")
	check(r.t, err)
	unit := records[0].Units["app"]
	unit.Changes = slices.DeleteFunc(unit.Changes, func(c changeset.Change) bool { return c.Action == changeset.Import })
	records[0].Units["app"] = unit
	check(r.t, planreview.WriteFile("", file, r.dir, "dev", records[0]))
	return file
}
