package kube

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
)

var coreEvents = schema.GroupVersionResource{Version: "v1", Resource: "events"}

// failPods stands in for a kubelet whose containers run out of memory. It records a warning that names each pod's image.
func (c *cluster) failPods() {
	const killed = `{"terminated": {"exitCode": 137, "reason": "OOMKilled", "message": "a line of its log"}}`
	c.watch(pods, func(event watch.EventType, pod *unstructured.Unstructured) {
		if event != watch.Added {
			return
		}
		phase, name, state := "Running", "web", `{"waiting": {"reason": "CrashLoopBackOff"}}, "lastState": `+killed
		if strings.Contains(spec(pod), "restartPolicy:Never") {
			phase, name, state = "Failed", "job", killed
		}
		containers, _, _ := unstructured.NestedSlice(pod.Object, "spec", "containers")
		warning := object("{apiVersion: v1, kind: Event, type: Warning, reason: Unhealthy, metadata: {generateName: warning}}")
		container, _ := containers[0].(map[string]any)
		warning.Object["message"] = container["image"]
		warning.Object["involvedObject"] = map[string]any{"namespace": c.namespace, "uid": string(pod.GetUID())}
		_, err := c.resource(coreEvents).Create(c.t.Context(), warning, metav1.CreateOptions{})
		if err == nil {
			status := `{"status": {"phase": "` + phase + `", "containerStatuses": [{"name": "` + name + `", "state": ` + state + `}]}}`
			_, err = c.resource(pods).Patch(c.t.Context(), pod.GetName(), types.MergePatchType, []byte(status), metav1.PatchOptions{}, "status")
		}
		if err != nil && c.t.Context().Err() == nil {
			c.t.Error(err)
		}
	})
}

// awaitCrashes waits until that many pods are in a crash loop.
func (c *cluster) awaitCrashes(want int) {
	eventually(c.t, "the crash loops", func() bool {
		list, err := c.resource(pods).List(c.t.Context(), metav1.ListOptions{FieldSelector: "status.phase=Running"})
		return err == nil && len(list.Items) == want
	})
}

// failureOf returns the part of a log that follows the driver's own output.
func failureOf(log string) string {
	_, failure, _ := strings.Cut(log, "FAILED")
	return failure
}

func TestFailedRolloutShowsItsCause(t *testing.T) {
	forEachDriver(t, func(_ *testing.T, s *subject) {
		s.ownProcess = true
		s.failPods()
		s.deploy(web("old", "", ""))
		s.awaitCrashes(1)
		s.deploy(web("new", "", ""))
		s.awaitCrashes(2)

		s.set(web("new", "minReadySeconds: 1", ""), shortWait)
		out := s.converge(1)
		s.contains(out, "CAUSE   Pod NS/web-")
		s.contains(failureOf(out), "CrashLoopBackOff", "OOMKilled, exit code 137", "Unhealthy: example.test/web:new",
			"kubectl logs --namespace NS web-", "--container web --previous")
		s.hides(out, "web:old", "a line of its log")
	})
}

func TestFailedHookShowsItsCause(t *testing.T) {
	hook := job("migrate", "one", "helm.sh/hook: pre-install, helm.sh/hook-delete-policy: hook-failed", "") + configMap("app", "")
	r := newRepository(t)
	r.failPods()
	r.shopChart(hook)
	r.shop("")
	r.contains(failureOf(r.converge(1)), "Pod NS/migrate-", "OOMKilled, exit code 137")

	r.shopChart(configMap("shop", ""))
	r.chart("manifests", strings.Replace(hook, "migrate", "seed", 1), "")
	r.contains(failureOf(r.converge(1)), "Pod NS/seed-", "OOMKilled, exit code 137")
}

func TestUnfinishedHookIsNamed(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{manifestsKind, releaseKind} {
		t.Run(kind, func(t *testing.T) {
			r := newRepository(t)
			// The hook's Job adopts a pod that is running already, so the test does not depend on the length of the wait.
			r.kubectlApply(bare("Pod", "name: migration, namespace: NS, labels: {job: migrate}") +
				"spec: {restartPolicy: Never, containers: [{name: job, image: example.test/job}]}")
			r.tool("kubectl", "", "patch", "pod/migration", "--namespace", r.namespace, "--subresource=status", "--patch",
				"status: {phase: Running, conditions: [{type: Ready, status: 'True'}], containerStatuses: [{name: job, ready: true, state: {running: {}}}]}")
			hook := job("migrate", "one", "helm.sh/hook: pre-install", "manualSelector: true, selector: {matchLabels: {job: migrate}}")
			r.shopChart(strings.Replace(hook, "template: {", "template: {metadata: {labels: {job: migrate}}, ", 1) + configMap("app", ""))
			if kind == manifestsKind {
				r.declare("chart", "{type: helm, releaseName: shop, namespace: NS, values: {}}", delivery(shortWait.manifests))
			} else {
				// With wait, Helm would first await the deletion of an earlier hook, which must then succeed within the same second.
				r.shop("wait: false, " + shortWait.release)
			}
			r.contains(failureOf(r.converge(1)), "Pod NS/migration, container job: still running", "kubectl logs --namespace NS migration",
				"Job NS/migrate may still be running, and a new run replaces it")
		})
	}
}

func TestOldPodThatBlocksAStatefulSetIsNamed(t *testing.T) {
	statefulSet := func(tag string) string { return strings.Replace(web(tag, "", ""), "Deployment", "StatefulSet", 1) }
	forEachDriver(t, func(t *testing.T, s *subject) {
		const remedy = "kubectl delete pod --namespace NS web-0"
		s.runNode()
		s.deploy(statefulSet("broken"))
		eventually(t, "the pod", func() bool { return len(s.uids(pods)) == 1 })
		s.deploy(statefulSet("fix"))
		s.tool("kubectl", "", "wait", "statefulset/web", "--for=jsonpath={.status.observedGeneration}=2", "--timeout=5m", "--namespace", s.namespace)
		s.set(statefulSet("fix")+configMap("more", ""), shortWait)
		s.contains(failureOf(s.converge(1)), remedy)

		s.tool("kubectl", "", strings.Fields(s.fill(remedy))[1:]...)
		s.set(statefulSet("fix"), setting{manifests: "waitForWorkloads: true"})
		s.converge(0)
		s.contains(spec(s.get(pods, "web-0")), "web:fix")
	})
}

func TestRolloutWithoutPermissionToReadPods(t *testing.T) {
	r := newRepository(t)
	r.ownProcess = true // a library may write the unwanted text too
	r.runNode()
	limited := r.asReader()
	r.tool("kubectl", "", "create", "role", "deploy", "--verb=create,patch", "--resource=deployments", "--namespace", r.namespace)
	r.tool("kubectl", "", "create", "rolebinding", "deploy", "--role=deploy", "--user=reader", "--namespace", r.namespace)
	r.plain("app", web("broken", "", ""), delivery(shortWait.manifests))
	out := limited.converge(1)
	r.contains(out, "not within 1s", "may not list pods")
	r.lacks(failureOf(out), "forbidden")
	r.plain("app", web("one", "", ""), delivery("waitForWorkloads: true"))
	limited.converge(0)
}

func TestCustomResourceThatWasNotReadyFailsNoUpgrade(t *testing.T) {
	const skipped = "Thing NS/cert (NS.example.test) is not ready"
	s := &subject{repository: newRepository(t), kind: releaseKind}
	s.kubectlApply(doc("apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: things.NS.example.test}\n" +
		"spec: {group: NS.example.test, scope: Namespaced, names: {plural: things, kind: Thing}, versions: [{name: v1, served: true, storage: true, " +
		"subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}"))
	s.shell("kubectl wait crd/things.NS.example.test --for condition=Established --timeout 5m && " +
		"kubectl -n NS create role things --verb '*' --resource things.NS.example.test && kubectl -n NS create rolebinding things --role things --group NS-deploy")
	deployer := s.asDeployer()
	release := func(version, size string) string {
		return configMap("a", "x: "+version) + strings.Replace(thing("cert", "v1", "size: "+size), "{name:", "{labels: {version: "+version+"}, name:", 1)
	}
	patient := setting{release: "timeoutSeconds: 60"}
	s.set(release("one", "1"), patient)
	s.lacks(deployer.converge(0), skipped)
	first := s.desiredRevision()
	s.shell(`kubectl -n NS patch things.NS.example.test cert --subresource status --type merge -p '{"status": {"conditions": [{"type": "Ready", "status": "False"}]}}'`)

	s.set(release("two", "1"), patient)
	s.contains(deployer.preview(0), skipped)
	s.contains(deployer.converge(0), skipped)
	deployer.rollBack(first)
	s.contains(s.value("a", "x"), "one")

	s.run(0, "lift-hold", "--environment", "dev")
	s.set(release("three", "2"), shortWait)
	s.lacks(deployer.converge(1), skipped)
	s.wantStatuses("superseded superseded deployed failed")
}
