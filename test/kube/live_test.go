package kube

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// The scenarios of this file change the cluster behind a Unit's back, and expect the same from both kinds.
const (
	manifestsKind = "KubernetesManifests"
	releaseKind   = "HelmRelease"
	// helm3Kind is a HelmRelease that was installed with client-side apply, which it keeps.
	helm3Kind = "HelmRelease of Helm 3"
)

// A subject is the Unit "app" of one of these kinds.
type subject struct {
	*repository
	kind      string
	installed bool
}

// forEachKind runs a scenario in parallel for all kinds.
func forEachKind(t *testing.T, scenario func(*testing.T, *subject)) {
	t.Parallel()
	for _, kind := range []string{manifestsKind, releaseKind, helm3Kind} {
		t.Run(kind, func(t *testing.T) { scenario(t, &subject{repository: newRepository(t), kind: kind}) })
	}
}

// forEachDriver is forEachKind for a scenario that does not depend on Helm's apply method. Only the level full repeats it for Helm 3.
func forEachDriver(t *testing.T, scenario func(*testing.T, *subject)) {
	t.Parallel()
	for _, kind := range []string{manifestsKind, releaseKind, helm3Kind} {
		t.Run(kind, func(t *testing.T) {
			if kind == helm3Kind {
				hosttest.Full(t)
			}
			scenario(t, &subject{repository: newRepository(t), kind: kind})
		})
	}
}

// A setting is a field of the Unit, as each kind spells it.
type setting struct{ manifests, release string }

var (
	noWait       = setting{"", "wait: false"}
	shortWait    = setting{"waitForWorkloads: true, timeoutSeconds: 1", "timeoutSeconds: 1"}
	forcing      = setting{"forceConflicts: true", "wait: false, forceConflicts: true"}
	takingOver   = setting{"", "wait: false, takeOwnership: true"}
	repairAction = []string{"reconcile", "--environment", "dev", "--unit", "app", "--reapply", "--yes"}
)

// set writes the Unit with the manifests.
func (s *subject) set(manifests string, with setting) {
	s.t.Helper()
	if s.kind == manifestsKind {
		s.write("app/all.yaml", manifests)
		s.declare("app", "{type: plain, allowSecrets: true}", delivery(with.manifests))
		return
	}
	s.shopChart(manifests)
	s.shop(with.release)
	if s.kind == helm3Kind && !s.installed {
		s.helm("install", "shop", filepath.Join(s.dir, "chart"), "--server-side=false")
		s.installed = true
	}
}

func (s *subject) deploy(manifests string) {
	s.t.Helper()
	s.set(manifests, noWait)
	s.converge(0)
}

func (r *repository) verify(want int) string {
	r.t.Helper()
	return r.run(want, "verify", "--environment", "dev")
}

func TestAutoscalerKeepsItsReplicas(t *testing.T) {
	forEachKind(t, func(_ *testing.T, s *subject) {
		s.deploy(autoscaler + web("one", "replicas: 2", ""))
		first := s.desiredRevision()
		s.deploy(autoscaler + web("two", "", "")) // it has not scaled yet
		s.wantWeb("two", 2)

		s.scale("kube-controller-manager", 5)
		s.set(autoscaler+web("three", "replicas: 2", ""), noWait)
		s.contains(s.reviewed(), "left to a controller: .spec.replicas")
		s.wantWeb("three", 5)
		s.verify(0)
		s.run(0, repairAction...)
		s.wantWeb("three", 5)
		s.rollBack(first)
		s.wantWeb("one", 5)
		s.run(0, "lift-hold", "--environment", "dev")

		s.deploy(autoscaler + web("three", "replicas: 0", ""))
		s.wantWeb("three", 0)
		s.deploy(autoscaler + web("three", "replicas: 1", ""))
		s.wantWeb("three", 1)
		s.scale("kube-controller-manager", 4)
		s.deploy(web("four", "replicas: 3", ""))
		s.wantWeb("four", 3)
	})
}

func TestFieldsThatControllersFillIn(t *testing.T) {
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
	forEachKind(t, func(t *testing.T, s *subject) {
		live := func(kind schema.GroupVersionResource) string {
			o, err := s.client.Resource(kind).Get(t.Context(), s.namespace, metav1.GetOptions{})
			check(t, err)
			return fmt.Sprint(o.GetLabels()["release"], o.Object["rules"], o.Object["webhooks"])
		}
		s.deploy(manifests("one"))
		eventually(t, "the aggregation", func() bool { return live(clusterRoles) != "one<nil> <nil>" })
		controller := metav1.PatchOptions{FieldManager: "operator"}
		check(t, second(s.client.Resource(webhooks).Patch(t.Context(), s.namespace, types.JSONPatchType,
			[]byte(`[{"op": "replace", "path": "/webhooks/0/clientConfig/caBundle", "value": "Y2E="}]`), controller)))
		check(t, second(s.resource(secrets).Patch(t.Context(), s.namespace, types.MergePatchType, []byte(`{"data": {"key": "a2V5"}}`), controller)))
		s.verify(0)

		for label, with := range map[string]setting{"two": noWait, "three": forcing} {
			s.set(manifests(label), with)
			s.lacks(s.reviewed(), "-rules", "-    caBundle", "(before)")
			s.contains(live(clusterRoles), label, "pods")
			s.contains(live(webhooks), label, "caBundle:Y2E=")
			s.contains(fmt.Sprint(s.get(secrets, s.namespace)), label, "key:a2V5")
		}
	})
}

func TestManualEdit(t *testing.T) {
	forEachKind(t, func(t *testing.T, s *subject) {
		things := schema.GroupVersionResource{Group: s.fill("NS.example.test"), Version: "v1", Resource: "things"}
		s.kubectlApply(thingCRD("extra", "v1"))
		s.awaitThing()
		manifests := func(tag string) string { return web(tag, "replicas: 3", "") + thing("a", "v1", "size: 1") }
		s.deploy(manifests("one"))
		s.scale("kubectl", 1)
		s.edit(things, "a", `{"size": 2, "extra": 7}`)
		s.contains(s.verify(1), "-  replicas: 1", "-size: 2")
		s.run(0, repairAction...)
		s.wantWeb("one", 3)
		s.contains(fmt.Sprint(s.get(things, "a")), "size:1", "extra:7")

		s.scale("kubectl", 1)
		s.set(manifests("two"), noWait)
		if s.kind != helm3Kind { // client-side apply has no conflicts
			s.contains(s.converge(1), `.spec.replicas belongs to "kubectl"`)
			s.wantWeb("one", 1)
			s.set(manifests("two"), forcing)
		}
		s.contains(s.reviewed(), "-  replicas: 1")
		s.wantWeb("two", 3)
	})
}

func TestRevertOfAFailedUpgrade(t *testing.T) {
	secret := func(keys string) string { return bare("Secret", "name: keys") + "stringData: {" + keys + "}\n" }
	forEachKind(t, func(_ *testing.T, s *subject) {
		good := web("one", "", "env: [{name: KEPT, value: x}]") + secret("kept: x")
		s.deploy(good)
		s.set(web("one", "minReadySeconds: 7", "command: [wrong], env: [{name: KEPT, value: x}, {name: ADDED, value: x}]")+secret("kept: x, added: x"), shortWait)
		s.converge(1) // no pod becomes ready
		s.contains(spec(s.get(deployments, "web")), "wrong", "ADDED")
		s.edit(deployments, "web", `{"spec": {"minReadySeconds": 9}}`)

		s.set(good, noWait)
		s.contains(s.reviewed(), "-        - wrong")
		live := spec(s.get(deployments, "web")) + fmt.Sprint(s.get(secrets, "keys").Object["data"])
		s.contains(live, "KEPT", "kept:", "minReadySeconds:9")
		s.lacks(live, "wrong", "ADDED", "added")
		s.verify(0)
	})
}

// The objects come from a KubernetesManifests Unit. The later change fails if that still owns the image.
func TestTakeoverLeavesNoEarlierField(t *testing.T) {
	forEachKind(t, func(_ *testing.T, s *subject) {
		s.plain("old", web("one", "minReadySeconds: 7", debug), "{mode: direct, kubeContext: admin, prune: true, deletionPolicy: orphan, waitForWorkloads: false}")
		s.deploy(configMap("app", ""))
		uid := s.uids(deployments)["web"]
		s.edit(deployments, "web", `{"metadata": {"labels": {"added": "by-others"}}}`)
		s.drop("old")
		s.converge(0)

		s.set(configMap("app", "")+web("one", "", ""), takingOver)
		s.contains(s.reviewed(), "adopted", "-  minReadySeconds: 7")
		s.lacks(spec(s.get(deployments, "web")), "DEBUG", "minReadySeconds")
		s.deploy(configMap("app", "") + web("two", "strategy: {type: Recreate}", ""))
		live := s.get(deployments, "web")
		s.contains(fmt.Sprint(spec(live), live.GetUID(), live.GetLabels()), "web:two", "Recreate", string(uid), "by-others")
	})
}

func TestReadOnlyDriftCheck(t *testing.T) {
	forEachDriver(t, func(_ *testing.T, s *subject) {
		s.allowAdoptions()
		s.deploy(autoscaler + web("one", "replicas: 2", "resources: {limits: {cpu: 0.5}}, ports: [{containerPort: 80}], args: [a]") +
			bare("Secret", "name: keys") + "stringData: {key: x}\n" +
			bare("ConfigMap", "name: script") + "data:\n  run: |\n    echo done  \n\n" + bare("ConfigMap", "name: text") + "data:\n  end: |+\n    kept \n\n")
		s.scale("kube-controller-manager", 5)
		s.tool("kubectl", "", "patch", "deployment", "web", "--namespace", s.namespace, "--patch",
			`{"spec": {"template": {"spec": {"containers": [{"name": "sidecar", "image": "example.test/sidecar"}]}}}}`)
		s.verify(0)
		reader := s.asReader()
		out := reader.verify(0)
		s.contains(out, `not in its manifest: .spec.template.spec.containers[name="sidecar"]`)
		s.lacks(strings.Replace(out, "WARN", "", 1), "WARN")

		s.tool("kubectl", "", "set", "image", "deployment/web", "web=example.test/web:by-hand", "--namespace", s.namespace)
		s.tool("kubectl", "", "patch", "deployment", "web", "--namespace", s.namespace, "--type=json", "--patch",
			`[{"op": "remove", "path": "/spec/template/spec/containers/1/resources/limits"}]`)
		s.edit(secrets, "keys", `{"data": {"key": "eQ=="}}`)
		s.contains(reader.verify(1), "web:by-hand", "+          limits:", "# Secret NS/keys: update", "2 to update")
		s.wantWeb("by-hand", 5)
	})
}

// asReader returns the repository with read-only credentials.
func (r *repository) asReader() *repository {
	reader := *r
	reader.cluster = r.readOnly()
	return &reader
}

// readOnly returns the cluster with credentials that have the least permissions of a drift check in the namespace.
func (c *cluster) readOnly() *cluster {
	c.t.Helper()
	c.kubectlApply(doc("apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata: {name: read, namespace: NS}\n"+
		"rules: [{apiGroups: ['*'], resources: ['*'], verbs: [get]}, {apiGroups: [''], resources: [secrets], verbs: [list]}]") +
		doc("apiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\nmetadata: {name: read, namespace: NS}\n"+
			"roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: read}\nsubjects: [{kind: User, name: reader}]"))
	config, err := clientcmd.LoadFromFile(c.kubeconfig)
	check(c.t, err)
	config.Contexts["admin"] = config.Contexts["reader"]
	reader := *c
	reader.kubeconfig = filepath.Join(c.t.TempDir(), "kubeconfig")
	check(c.t, clientcmd.WriteToFile(*config, reader.kubeconfig))
	return &reader
}
