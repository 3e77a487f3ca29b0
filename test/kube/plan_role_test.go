package kube

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// usualObjects are the objects of a typical application. It has no namespaces, so that it serves several environments.
func usualObjects(tag string) string {
	const rbac = "apiVersion: rbac.authorization.k8s.io/v1, metadata: {name: web}, "
	return strings.ReplaceAll(web(tag, "", "")+autoscaler+configMap("app", "x: "+tag)+login("password-"+tag)+bare("ServiceAccount", "name: web")+
		bare("Service", "name: web")+"spec: {ports: [{port: 80}]}\n"+hookMap("migrate", "pre-upgrade")+
		doc("apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: web}\nspec: {defaultBackend: {service: {name: web, port: {number: 80}}}}")+
		doc("apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: web}\nspec: {maxUnavailable: 1}")+
		"--- #\n{"+rbac+"kind: Role, rules: [{apiGroups: [''], resources: [configmaps], verbs: [get]}]}\n"+
		"--- #\n{"+rbac+"kind: RoleBinding, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: web}, "+
		"subjects: [{kind: ServiceAccount, name: web}]}\n", ", namespace: NS", "")
}

// A lockedDown is a Project with the Unit "app" in dev and in the promotion target prod. Its two identities have the roles of the manual.
type lockedDown struct {
	*repository
	kind              string
	planner, deployer *repository
}

func newLockedDown(t *testing.T, kind string) *lockedDown {
	t.Helper()
	r := newRepository(t)
	const environment = "apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: "
	r.write("deployment/environments/dev/environment.yaml", environment+"dev}\nspec: {policy: {reviewedPlan: require, destroy: allow}}\n")
	r.write("deployment/environments/prod/environment.yaml",
		environment+"prod}\nspec: {promotion: {allowedSources: [dev]}, policy: {changesBy: promotion, reviewedPlan: require}}\n")
	r.shell("kubectl create namespace NS-prod && for n in NS NS-prod; do kubectl -n $n create rolebinding deploy --clusterrole admin --group NS-deploy; done")
	r.grantPlanRoles("NS", "NS-prod")
	return &lockedDown{repository: r, kind: kind, planner: r.asGroup("NS-plan"), deployer: r.asGroup("NS-deploy")}
}

// grantPlanRoles applies the manual's roles for the group NS-plan.
func (r *repository) grantPlanRoles(namespaces ...string) {
	r.t.Helper()
	page, err := os.ReadFile("../../docs/guides/cloud-login.md")
	check(r.t, err)
	_, section, _ := strings.Cut(string(page), "\n## Kubernetes\n")
	_, roles, _ := strings.Cut(section, "```yaml\n")
	roles, _, _ = strings.Cut(roles, "```")
	for _, namespace := range namespaces {
		r.kubectlApply(strings.NewReplacer("shop-production", "NS", "NAMESPACE", namespace).Replace(roles))
	}
}

// asGroup returns the repository with the credentials of a user who is only in that group.
func (r *repository) asGroup(group string) *repository {
	return r.asUser(func(user *clientcmdapi.AuthInfo) {
		user.Impersonate = r.fill(group)
		user.ImpersonateGroups = []string{r.fill(group)}
	})
}

// asUser returns the repository with changed credentials.
func (r *repository) asUser(change func(*clientcmdapi.AuthInfo)) *repository {
	r.t.Helper()
	config, err := clientcmd.LoadFromFile(r.kubeconfig)
	check(r.t, err)
	change(config.AuthInfos["admin"])
	other, c := *r, *r.cluster
	other.cluster = &c
	c.kubeconfig = filepath.Join(r.t.TempDir(), "kubeconfig")
	check(r.t, clientcmd.WriteToFile(*config, c.kubeconfig))
	return &other
}

// declareApp writes the Unit "app" of an environment.
func (l *lockedDown) declareApp(environment, namespace, fields string) {
	spec := "source: {path: chart/templates}, materialize: {type: plain, allowSecrets: true}, " +
		"delivery: {mode: direct, kubeContext: admin, prune: true, deletionPolicy: delete, waitForWorkloads: false, namespace: " + namespace + ", " + fields + "}"
	kind := "KubernetesManifests"
	if l.kind == releaseKind {
		kind = "HelmRelease"
		spec = "source: {path: chart}, releaseName: shop, cluster: {kubeContext: admin}, deletionPolicy: delete, wait: false, " +
			"namespace: " + namespace + ", " + fields
	}
	l.write("deployment/environments/"+environment+"/units/app.yaml",
		"apiVersion: unit.gitopsctr.io/v1\nkind: "+kind+"\nmetadata: {name: app}\nspec: {"+spec+"}\n")
}

func forEachLockedDown(t *testing.T, scenario func(*lockedDown)) {
	t.Parallel()
	for _, kind := range []string{manifestsKind, releaseKind} {
		t.Run(kind, func(t *testing.T) { scenario(newLockedDown(t, kind)) })
	}
}

// wantLive checks that a plan or drift check has the parts, and was not degraded for lack of access.
func (l *lockedDown) wantLive(out string, parts ...string) {
	l.t.Helper()
	l.contains(out, parts...)
	l.lacks(out, "not asked", "forbidden", "cannot read", "the server warns")
}

func TestPlanJobsPassWithTheRolesOfTheManual(t *testing.T) {
	hosttest.Full(t)
	forEachLockedDown(t, func(l *lockedDown) {
		for _, operatorsKind := range []string{"validatingwebhookconfigurations", "apiservices"} {
			l.planner.tool("kubectl", "", "get", operatorsKind)
		}
		file := l.planFile()
		l.declareApp("dev", "NS", "")
		l.declareApp("prod", "NS-prod", "")
		for _, release := range []struct{ manifests, want string }{
			{usualObjects("one") + bare("ConfigMap", "name: old"), "/web: create"},
			{usualObjects("two"), "/old: destroy"},
		} {
			l.shopChart(release.manifests)
			l.wantLive(l.planner.preview(0, "--out", file), release.want)
			l.deployer.converge(0, "--reviewed", file)
			l.wantLive(l.planner.run(0, "promote", "-e", "prod", "--plan", "--out", file), release.want)
			l.deployer.run(0, "promote", "-e", "prod", "--reviewed", file, "--converge", "--yes")
		}
		l.contains(l.shell("kubectl -n NS-prod get configmap app -o 'jsonpath={.data.x}'"), "two")
		l.wantLive(l.planner.run(0, "verify", "-e", "prod"))

		l.edit(configMaps, "app", `{"data": {"x": "edited"}}`)
		l.shell("kubectl -n NS delete role web")
		l.wantLive(l.planner.verify(1), "x: edited", "Role NS/web")

		l.drop("app")
		l.wantLive(l.planner.preview(0, "--out", file, "--allow-empty"), "ConfigMap NS/app: destroy")
		l.contains(l.value("app", "x"), "edited")
		l.deployer.converge(0, "--reviewed", file, "--allow-empty")
		l.wantOnly(deployments)
	})
}

// Nobody can grant a role in a namespace that does not exist yet.
func TestPlanOfANewNamespaceAndItsRefusals(t *testing.T) {
	forEachLockedDown(t, func(l *lockedDown) {
		file := l.planFile()
		l.shopChart(usualObjects("one"))
		l.declareApp("dev", "NS-new", "createNamespace: true")
		l.planner.preview(0, "--out", file)
		l.converge(0, "--reviewed", file)

		remedies := map[string]string{manifestsKind: "grant NS-plan the permission get on secrets in the namespace NS-new",
			releaseKind: "allow these credentials to list Secrets in NS-new"}
		refusal := l.planner.verify(1)
		l.contains(refusal, remedies[l.kind])
		l.lacks(refusal, "patch")
		l.grantPlanRoles("NS-new")
		l.wantLive(l.planner.verify(0))

		expired := l.asUser(func(user *clientcmdapi.AuthInfo) { user.Token = "of-an-earlier-job" })
		l.contains(expired.verify(1), "the login has expired")
		l.contains(l.planner.run(1, "reconcile", "-e", "dev", "--unit", "app", "--reapply", "--yes"), "grant NS-plan the permission ")
	})
}
