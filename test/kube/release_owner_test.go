package kube

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"helm.sh/helm/v4/pkg/release/common"
)

func TestReleaseTakeover(t *testing.T) {
	for name, serverSide := range map[string]string{"Helm 4": "true", "client-side apply as in Helm 3": "false"} {
		t.Run(name, func(t *testing.T) {
			r := newRepository(t)
			r.allowAdoptions()
			r.shopChart(generating + configMap("other", "x: one, {{ .Values.tag }}: set"))
			r.helm("install", "shop", filepath.Join(r.dir, "chart"), "--set", "tag=one", "--server-side="+serverSide)
			password := r.secretValue("db", "kept")
			r.shop("values: {tag: two}, forceConflicts: true")
			r.edit(configMaps, "other", `{"data": {"x": "hotfix"}}`)
			r.contains(r.reviewed(), "takes over the existing release", "-  x: hotfix", "-  one: set")
			r.contains(r.value("other", "x")+" ["+r.value("other", "one")+"] "+r.secretValue("db", "kept"), "one [] "+password)
			r.run(0, "verify", "--environment", "dev")
			r.helm("rollback", "shop", "1")
			r.contains(r.run(1, "verify", "--environment", "dev"), "+  x: two", "revision 3 of the release NS/shop was made outside gitopsctr")
		})
	}
}

func TestReleaseAdoptsObjectsOnlyIfAsked(t *testing.T) {
	r := newRepository(t)
	r.kubectlApply(configMap("app", "x: old"))
	r.shopChart(tagged("app"))
	r.shop("values: {tag: one}")
	r.contains(r.converge(1), "ConfigMap NS/app: it exists and does not belong to the release", "takeOwnership")
	r.shop("values: {tag: one}, takeOwnership: true")
	r.contains(r.reviewed(), "update (adopted from kubectl-client-side-apply)")
	r.contains(r.value("app", "x"), "one")
}

func TestOneUnitOwnsARelease(t *testing.T) {
	r := newRepository(t)
	r.shopChart(tagged("app"))
	r.shop("values: {tag: one}")
	r.converge(0)
	uid := r.uids(configMaps)["app"]
	copied := "source: {path: chart}, " + shopRelease + "values: {tag: one}"
	r.helmUnit("renamed", copied)
	r.contains(r.preview(1), "Unit app declares it too")
	r.contains(r.converge(1), "Unit app declares it too")

	r.drop("app")
	r.converge(0)
	if r.wantStatuses("deployed"); r.uids(configMaps)["app"] != uid {
		t.Error("renaming the Unit replaced its objects")
	}

	environment, err := os.ReadFile(filepath.Join(r.dir, "deployment/environments/dev/environment.yaml"))
	check(t, err)
	r.write("deployment/environments/qa/environment.yaml", strings.ReplaceAll(string(environment), "dev", "qa"))
	inQA := func(want int, fields string) string {
		r.write("deployment/environments/qa/units/app.yaml", "apiVersion: unit.gitopsctr.io/v1\nkind: HelmRelease\nmetadata: {name: app}\nspec: {"+copied+fields+"}\n")
		r.push()
		return r.run(want, "converge", "--environment", "qa", "--authored", "--source-revision", "HEAD", "--yes")
	}
	r.contains(inQA(1, ""), "it belongs to Unit renamed of environment dev")
	inQA(0, ", takeOwnership: true")
	r.drop("renamed")
	r.contains(r.converge(0, "--allow-empty"), "stays installed, because it belongs to Unit app of environment qa")
	r.wantStatuses("deployed")
}

func TestAdviceAfterARenameKeepsTheClaim(t *testing.T) {
	r := newRepository(t)
	r.shopChart(claim("orders"))
	r.shop("wait: false")
	r.converge(0)
	r.helmUnit("app", "source: {path: chart}, releaseName: store, namespace: NS, cluster: {kubeContext: admin}, wait: false, takeOwnership: true")
	r.shell(r.printed(r.converge(0), `kubectl delete secret .*name=shop`))
	r.wantOnly(claims, "orders")
	r.wantOnly(secrets, "sh.helm.release.v1.store.v1")
}

func TestReleaseDeletionPolicies(t *testing.T) {
	for policy, remains := range map[string]bool{"orphan": false, "manual": true} {
		t.Run(policy, func(t *testing.T) {
			r := newRepository(t)
			r.shopChart(tagged("app"))
			r.helmUnit("app", "source: {path: chart}, releaseName: shop, namespace: NS, cluster: {kubeContext: admin}, deletionPolicy: "+policy)
			r.converge(0)
			r.drop("app")
			if out := r.converge(0, "--allow-empty"); strings.Contains(out, "torn-down-by-hand") != remains {
				t.Errorf("want a waiting deletion: %t, got:\n%s", remains, out)
			}
			r.wantStatuses("deployed")
		})
	}
}

// killWhile kills a converge as soon as the release has the revisions.
func (r *repository) killWhile(statuses string) {
	r.push()
	program, err := os.Executable()
	check(r.t, err)
	command := exec.CommandContext(r.t.Context(), program, "converge", "--environment", "dev", "--authored", "--partition", "all", "--source-revision", "HEAD", "--yes")
	command.Dir = r.dir
	command.Env = append(os.Environ(), asProgram+"=1", "KUBECONFIG="+r.kubeconfig, "HOME="+r.t.TempDir(), "GITHUB_ACTIONS=",
		"GITOPSCTR_GIT_AUTHOR_NAME=a", "GITOPSCTR_GIT_AUTHOR_EMAIL=a@example.test")
	check(r.t, command.Start())
	eventually(r.t, statuses, func() bool {
		return r.statuses() == statuses && r.uids(configMaps)["only-broken"] != "" && len(r.uids(deployments)) > 0
	})
	check(r.t, command.Process.Kill())
	_ = command.Wait() // it reports the signal
}

func TestReleaseRecoversFromAKilledRun(t *testing.T) {
	r := newRepository(t)
	r.runNode()
	r.shopChart(web(tagValue, "", "") + bare("ConfigMap", "name: only-"+tagValue) + hookMap("installed", "post-install"))
	r.shop("values: {tag: broken}")
	r.killWhile("pending-install")
	r.shop("values: {tag: one}")
	r.contains(r.converge(0), "revision 1 was left pending-install")
	r.wantOnly(configMaps, "installed", "only-one")

	r.shop("values: {tag: broken}")
	r.killWhile("failed deployed pending-upgrade")
	r.shop("values: {tag: two}")
	r.reviewed()
	r.wantStatuses("failed superseded failed deployed")
	r.wantOnly(configMaps, "installed", "only-two")
}

func TestReleaseWaitsForAnotherProgram(t *testing.T) {
	r := newRepository(t)
	r.allowAdoptions()
	r.shopChart(tagged("app"))
	r.helm("install", "shop", filepath.Join(r.dir, "chart"))
	pendingSince := func(began time.Time) {
		revision := r.revisions()[0]
		revision.Info.Status, revision.Info.LastDeployed = common.StatusPendingInstall, began
		check(t, r.releaseStorage().Update(revision))
	}
	pendingSince(time.Now())
	r.shop("values: {tag: one}")
	r.contains(r.converge(1), "another program may still be working on it")
	pendingSince(time.Now().Add(-time.Hour))
	r.converge(0)
	r.wantStatuses("failed deployed")
}

func TestRollbackOfAFailedUpgrade(t *testing.T) {
	r := newRepository(t)
	r.runNode()
	r.shopChart(web(tagValue, "", ""))
	r.shop("values: {tag: one}")
	r.converge(0)
	first := r.desiredRevision()
	r.shop("values: {tag: broken}, timeoutSeconds: 10")
	r.contains(r.converge(1), "helm upgrade", "web")
	r.rollBack(first)
	r.contains(spec(r.get(deployments, "web")), "web:one")
	r.wantStatuses("superseded failed deployed")
}
