package kube

import (
	"strings"
	"testing"
)

// asDeployer returns the repository with the credentials that the manual gives to deployments: the role admin in the namespace.
func (r *repository) asDeployer() *repository {
	r.t.Helper()
	r.shell("kubectl -n NS create rolebinding deploy --clusterrole admin --group NS-deploy")
	return r.asGroup("NS-deploy")
}

func pod(name, fields string) string {
	return bare("Pod", "name: "+name+", namespace: NS") + "spec: {containers: [{name: app, image: example.test/app}], " + fields + "}\n"
}

func rbacObject(kind, fields string) string {
	return doc("apiVersion: rbac.authorization.k8s.io/v1\nkind: " + kind + "\nmetadata: {name: leader, namespace: NS}\n" + fields)
}

func roleThatUpdates(resource string) string {
	return rbacObject("Role", "rules: [{apiGroups: [''], resources: ["+resource+"], verbs: [update]}]")
}

func bindingTo(kind, name string) string {
	return rbacObject("RoleBinding", "roleRef: {apiGroup: rbac.authorization.k8s.io, kind: "+kind+", name: "+name+"}\nsubjects: [{kind: ServiceAccount, name: web}]")
}

func TestWarningsOfTheServer(t *testing.T) {
	const password, podSecurity = "canary-password", "the server warns about Deployment NS/web: would violate PodSecurity"
	forEachKind(t, func(t *testing.T, s *subject) {
		s.ownProcess = true
		deployer := s.asDeployer()
		s.set(web("one", "", "")+login(password), noWait)
		s.lacks(deployer.converge(0), "the server warns")

		s.shell("kubectl label namespace NS pod-security.kubernetes.io/enforce=restricted")
		warnings := []string{podSecurity}
		misplaced, added := "", ""
		if s.kind == helm3Kind { // a server-side apply refuses unknown fields
			misplaced, added = "limits: {memory: 1Gi}", bare("ConfigMap", "name: new")+"date: {}\n"
			warnings = append(warnings, `about Deployment NS/web: unknown field "spec.template.spec.containers[0].limits"`,
				`about ConfigMap NS/new: unknown field "date"`)
		}
		quoted := strings.Replace(web("two", "", misplaced), "{name: web, image", "{name: "+password+", image", 1)
		s.set(quoted+login(password)+added, noWait)
		for _, out := range []string{deployer.preview(0), deployer.converge(0)} {
			for _, warning := range warnings {
				if got := strings.Count(out, s.fill(warning)); got != 1 {
					t.Errorf("want %q once, got it %d times in:\n%s", warning, got, out)
				}
			}
			s.contains(out, `container "***"`)
			s.hides(out, password)
		}
	})
}

func TestForbiddenObjectStopsBeforeTheFirstWrite(t *testing.T) {
	forEachKind(t, func(_ *testing.T, s *subject) {
		deployer := s.asDeployer()
		s.deploy(configMap("settings", "x: one"))
		next := configMap("settings", "x: two")

		s.set(next+roleThatUpdates("endpoints"), noWait)
		s.contains(deployer.preview(0), "the deployment will probably fail", "not currently held")
		s.contains(deployer.converge(1), "apply Role NS/leader", "not currently held", "grant those permissions to the identity that deploys")
		for manifests, want := range map[string]string{
			bindingTo("ClusterRole", "cluster-admin"): "not currently held",
			bindingTo("Role", "missing"):              "not found",
			pod("batch", "priorityClassName: NS"):     "no PriorityClass",
		} {
			s.set(next+manifests, noWait)
			s.contains(deployer.converge(1), want)
		}
		s.contains(s.value("settings", "x"), "one")

		s.set(next+roleThatUpdates("configmaps")+bindingTo("Role", "leader"), noWait)
		s.lacks(deployer.preview(0)+deployer.converge(0), "will probably fail", "forbidden")
		s.contains(s.value("settings", "x"), "two")
	})
}
