package kube

import (
	"strings"
	"testing"
)

func TestFirstDeliveryTakesDeclaredFieldsFromKubectl(t *testing.T) {
	forEachMigration(t, []migration{{byKubectl, manifestsKind}, {byFluxHelm4, releaseKind}}, func(s *subject, tool previousTool) {
		s.deployWith(tool, web("one", "replicas: 1", ""))
		s.shell("kubectl -n NS set image deployment/web web=example.test/web:set && kubectl -n NS set env deployment/web REGION=eu && " +
			"kubectl -n NS scale deployment/web --replicas 3 && kubectl -n NS create configmap a --from-literal x=one --from-literal old=one")
		s.set(web("two", "replicas: 2", "")+configMap("a", "x: two, old: one"), takingOver)
		s.reviewed()
		s.wantWeb("two", 2)
		s.deploy(web("two", "replicas: 2", "") + configMap("a", "x: two"))
		s.lacks(s.value("a", "old"), "one")
		s.contains(spec(s.get(deployments, "web")), "REGION")
	})
}

func TestFirstDeliveryKeepsAutoscaledReplicas(t *testing.T) {
	c := newCluster(t)
	c.deployWith(byKubectl, autoscaler+web("one", "replicas: 1", ""))
	c.scale("kubectl", 3)
	c.deliver(c.unit(autoscaler+web("two", "replicas: 1", ""), delivery(""), nil))
	c.wantWeb("two", 3)
}

func TestNamespacesAndDefinitionsOfAStoppedFlux(t *testing.T) {
	c := newCluster(t)
	flux := previousTool{manager: byFlux.manager, serverSide: true} // without labels, its field manager disappears
	first := bare("Namespace", "name: NS-team, labels: {team: shop, sidecars: enabled}") + thingCRD("a", "v1")
	second := bare("Namespace", "name: NS-team, labels: {team: shop}") + thingCRD("b", "v1")
	c.deployWith(flux, first)
	last := c.deliver(c.next(c.deliver(c.unit(first, direct, nil)), second, direct))
	c.lacks(c.clusterObject(namespaces, "NS-team"), "sidecars")

	c.deployWith(flux, second) // it runs once more, with equal values
	again := c.next(last, second, direct)
	c.contains(c.plan(again), "[no changes]", "still owns fields")
	c.deliver(again)
	again.Mode.Reapply = true
	last = c.deliver(c.next(c.deliver(again), first, direct))

	c.deliver(c.next(last, configMap("a", ""), direct))
	c.wantAlive(namespaces, "NS-team", true)
	c.wantAlive(crds, "things.NS.example.test", true)
}

func argoHook(name, phases string) string {
	return bare("ConfigMap", "name: "+name+", annotations: {argocd.argoproj.io/hook: '"+phases+"'}")
}

func TestDirectDeliverySkipsHooksThatNoSyncCreates(t *testing.T) {
	s := &subject{repository: newRepository(t), kind: manifestsKind}
	hooks := argoHook("cleanup", "PostDelete") + argoHook("alarm", "SyncFail, PreDelete") + argoHook("other", "Skip") + argoHook("both", "PreSync,SyncFail")
	s.set(bare("ConfigMap", "name: delivered")+hooks, noWait)
	plan := s.reviewed()
	s.contains(plan, "ConfigMap NS/cleanup is skipped")
	s.lacks(plan, "cleanup is applied", "cleanup: create")
	s.verify(0)
	s.deploy(argoHook("delivered", "Skip") + "data: {x: two}\n" + hooks)
	s.wantOnly(configMaps, "both", "delivered")
	s.contains(s.value("delivered", "x"), "two")
}

func TestReleaseWarnsAboutArgoDeleteHook(t *testing.T) {
	s := &subject{repository: newRepository(t), kind: releaseKind}
	s.set(argoHook("cleanup", "PostDelete"), noWait)
	s.contains(s.preview(0), "ConfigMap NS/cleanup is applied", "no successful sync")
}

func generatedKey(phases string) string {
	return bare("Secret", "name: key, annotations: {helm.sh/hook: '"+phases+"'}") + "stringData: {key: '{{ randAlphaNum 32 }}'}\n"
}

func TestHookThatReplacesALiveSecret(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, _ previousTool) {
		// A failed Job ends the release. A short timeout would also limit the hook, which must succeed.
		manifests := generatedKey("pre-install,pre-upgrade") + job("migrate", "broken", "", "")
		s.runNode()
		s.shopChart(manifests)
		s.shop("")
		if s.kind == manifestsKind {
			s.chart("app", manifests, "")
			s.declare("app", "{type: helm, releaseName: shop, namespace: NS, values: {}, allowSecrets: true}", delivery("waitForWorkloads: true"))
		}
		s.shell("kubectl -n NS create secret generic key --from-literal key=precious")
		s.contains(s.converge(1), "destroy: data", "replace Secret NS/key")
		s.setPolicy("adoption: allow, destroy: allow")
		s.contains(s.converge(1, "--fail-on-destroy"), "replace Secret NS/key")
		s.contains(s.secretValue("key", "key"), "precious")

		s.contains(failureOf(s.converge(1)), "NS/migrate")
		s.lacks(s.secretValue("key", "key"), "precious")
		s.contains(s.preview(0), "Secret NS/key: create") // the Secret is now the failed installation's own
	})
}

func TestUpgradeHookReplacesASecretOnlyInAnAdoption(t *testing.T) {
	r := newRepository(t)
	r.allowAdoptions()
	r.shopChart(generatedKey("pre-install,pre-upgrade") + configMap("a", ""))
	r.shell("helm install shop chart -n NS")
	r.shop("wait: false")
	r.contains(r.preview(0), "Secret NS/key: create")
	r.markExisting()
	blocked := r.converge(1)
	r.contains(blocked, "replace Secret NS/key")
	r.approve(blocked)
}

func TestReleaseWithRecordsInAnotherNamespace(t *testing.T) {
	r := newRepository(t)
	r.ownProcess = true // a library may write the unwanted text too
	r.shopChart(generatedKey("pre-install") + bare("ConfigMap", "name: a, labels: {helm.toolkit.fluxcd.io/namespace: NS-flux}"))
	r.shell("helm install NS chart -n NS && kubectl create namespace NS-flux && " +
		"kubectl -n NS get secret -l owner=helm -o yaml | sed 's/namespace: NS$/&-flux/' | kubectl create -f - && kubectl -n NS delete secret -l owner=helm")
	key := r.secretValue("key", "key")
	declare := func(namespace string) {
		r.helmUnit("app", "source: {path: chart}, releaseName: NS, namespace: "+namespace+", cluster: {kubeContext: admin}, createNamespace: true")
	}
	declare("NS-flux")
	move := r.printed(r.converge(1), `kubectl get secret .* && kubectl delete secret .*name=[\w-]+`)
	for _, namespace := range []string{"NS-other", "NS"} {
		declare(namespace)
		r.contains(r.preview(0), move)
		r.markExisting()
		r.contains(r.converge(1), move)
	}
	r.contains(r.asReader().preview(0), move, "Secret NS/key: replace")

	r.shell(move)
	r.shell("! (" + move + ")") // a second run changes nothing
	r.lacks(r.converge(0), "WARN")
	r.wantStatuses("superseded deployed")
	r.contains(r.secretValue("key", "key"), key)
}

func TestFirstPlanNamesMissingValues(t *testing.T) {
	r := newRepository(t)
	r.ownProcess = true
	r.shopChart(configMap("a", "x: '{{ .Values.db.password }}'"))
	r.shell("helm install shop chart -n NS --set db.password=canary-password,db.host=a,hosts={a}")
	r.shop("wait: false, values: {db: {host: b}}")
	plan := r.reviewed()
	r.contains(plan, "the Unit lacks: db.password, hosts")
	r.hides(plan, "canary-password")
	r.contains(r.shell(r.printed(plan, `helm get values .* --revision \d+`)), "canary-password")
	r.shop("wait: false, values: {db: {}}")
	r.lacks(r.preview(0), "helm get values")
}

func TestRefusalsHaveRemedies(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, _ previousTool) {
		service := func(name, port string) string {
			return bare("Service", "name: "+name) + "spec: {type: NodePort, ports: [{port: 80, nodePort: " + port + "}]}\n"
		}
		s.deploy(service("old", "null"))
		port := strings.TrimSpace(s.shell("kubectl -n NS get service old -o 'jsonpath={.spec.ports[0].nodePort}'"))
		for _, refusal := range []struct{ manifests, remedy string }{
			{bare("ConfigMap", "generateName: a-"), "replace metadata.generateName"},
			{web("one", "", "env: [{name: QUEUE, value: a}, {name: QUEUE, value: b}]"), "set the variable QUEUE only once"},
			{service("new", port), "Service NS/old holds the port"},
		} {
			s.set(refusal.manifests, noWait)
			s.contains(s.preview(1), refusal.remedy)
			s.contains(s.converge(1), refusal.remedy)
		}
		s.deploy(configMap("a", ""))
		s.deploy(service("new", port))
	})
}

func TestKustomizationWithGeneratedNameHasARemedy(t *testing.T) {
	r := newRepository(t)
	r.write("app/a.yaml", bare("ConfigMap", "generateName: a-"))
	r.write("app/kustomization.yaml", "resources: [a.yaml]")
	r.declare("app", "{type: kustomize}", direct)
	r.contains(r.preview(1), "replace metadata.generateName")
}
