package kube

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// The old job changes both services between the plan of the pull request and its merge.
func TestActionKeepsAnAdoptionBlockedUntilItIsReviewed(t *testing.T) {
	a := newAdopter(t)
	plan := a.mergeWorktree()
	a.contains(plan, "Deployment NS/shop", "Deployment NS/jobs")
	a.contains(plan, "the image of an Artifact replaces example.test/web:old", "merging deploys the differences")
	a.runOldJob("live")
	before := a.snapshot(withoutStatus)

	a.job(1, "push", "")
	a.write("README.md", "This pull request reviews neither service.")
	a.mergeWorktree()
	for _, event := range []string{"push", "schedule"} {
		a.contains(a.job(1, event, "", "INPUT_REPAIR-DRIFT=true"), "ConfigMap NS/shop: data/host", "ConfigMap NS/jobs: data/host")
	}
	for _, unit := range []string{"shop", "jobs"} {
		a.contains(a.job(1, "workflow_dispatch", "", "INPUT_OPERATION=reconcile", "INPUT_REAPPLY=true", "INPUT_UNIT="+unit), "adoption: review")
	}
	if difference := cmp.Diff(before, a.snapshot(withoutStatus)); difference != "" {
		t.Fatalf("the objects changed (-want +got):\n%s", difference)
	}

	a.setHosts("live", "reviewed")
	a.contains(a.mergeWorktree(), "adoption: review", "host: reviewed")
	a.job(0, "push", "")
	a.wantAdopted("live", "reviewed")
}

// An adopter is a team that has run init for a chart and for plain manifests, which share an image. The result is not committed yet.
type adopter struct {
	*repository
	forge  *forgetest.Server
	digest string
}

func newAdopter(t *testing.T) *adopter {
	t.Helper()
	a := &adopter{forge: forgetest.New(t),
		repository: &repository{cluster: newCluster(t), dir: filepath.Join(t.TempDir(), "shop"), remote: gittest.Bare(t)}}
	a.write(".github/workflows/deploy.yml", "on: push")
	a.write("web/Dockerfile", "FROM scratch\n")
	a.shopChart(strings.Replace(serviceWithHost("shop", "{{ .Values.host }}"), "example.test/web:old", "{{ .Values.image }}", 1))
	a.setHosts("first", "first")
	gittest.Clone(t, a.dir, a.remote)
	a.push()
	a.runOldJob("first")

	var registry string
	registry, a.digest = serveImage(t)
	a.run(0, "init", "--environment", "dev", "--environments", "jobs:dev",
		"--registry", registry+"/team", "--kube-context", "admin", "--namespace", a.namespace)
	// This suite has no Docker engine, so the Unit copies an image instead of building one.
	a.write(unitFile("web-image"), "apiVersion: unit.gitopsctr.io/v1\nkind: OciImages\nmetadata: {name: web-image}\nspec: {copy: '"+
		registry+"/built@"+a.digest+"', publish: {targets: {main: {type: registry, repository: '"+registry+"/dev'}}}}\n")
	return a
}

func serviceWithHost(name, host string) string {
	renamed := strings.NewReplacer("name: web, namespace: NS", "name: "+name, "app: web", "app: "+name)
	return renamed.Replace(web("old", "replicas: 0", "")) + configMap(name, "host: '"+host+"'")
}

func (a *adopter) setHosts(shop, jobs string) {
	a.write("chart/values.yaml", "{image: 'example.test/web:old', host: "+shop+"}")
	a.write("jobs/all.yaml", serviceWithHost("jobs", jobs))
}

func (a *adopter) runOldJob(host string) {
	a.t.Helper()
	a.shell("helm upgrade --install shop chart -n NS --disable-openapi-validation --set host=" + host)
	a.deployWith(byKubectl, serviceWithHost("jobs", host))
	for _, name := range []string{"shop", "jobs"} {
		eventually(a.t, "the Deployment's revision", func() bool {
			return a.get(deployments, name).GetAnnotations()["deployment.kubernetes.io/revision"] != ""
		})
	}
}

func (a *adopter) wantAdopted(shop, jobs string) {
	a.t.Helper()
	for name, host := range map[string]string{"shop": shop, "jobs": jobs} {
		a.contains(a.value(name, "host"), host)
		a.contains(spec(a.get(deployments, name)), a.digest)
	}
}

func (a *adopter) head() string {
	return strings.TrimSpace(gittest.Run(a.t, a.dir, "rev-parse", "HEAD"))
}

// mergeWorktree plans the edits as a pull request, merges it, and returns its comments.
func (a *adopter) mergeWorktree() string {
	a.t.Helper()
	gittest.Commit(a.t, a.dir, "Change the Units")
	gittest.Run(a.t, a.dir, "push", "--quiet", "origin", "HEAD:refs/heads/topic")
	number, head := len(a.forge.Issues())+1, a.head()
	a.forge.AddIssue(forgetest.Issue{Number: number, State: "closed", Head: "topic", HeadSHA: head, Base: "main", Merged: head})
	a.job(0, "pull_request", fmt.Sprintf(`"pull_request": {"number": %d, "head": {"ref": "topic", "sha": %q, "repo": {"full_name": %[3]q}},
		"base": {"ref": "main", "repo": {"full_name": %[3]q}}},`, number, head, forgetest.Repository))
	gittest.Run(a.t, a.dir, "push", "--quiet", "origin", "HEAD:refs/heads/main")
	return fmt.Sprint(a.forge.Comments(number))
}

// job runs the Action for an event. fields are part of its payload, and each ends in a comma.
func (a *adopter) job(want int, event, fields string, variables ...string) string {
	a.t.Helper()
	temp := a.t.TempDir()
	gittest.Write(a.t, temp+"/event.json", "{"+fields+`"repository": {"default_branch": "main"}}`)
	return a.runWith(append(variables, "GITHUB_EVENT_NAME="+event, "GITHUB_EVENT_PATH="+temp+"/event.json", "GITHUB_WORKSPACE="+a.dir,
		"GITHUB_OUTPUT="+temp+"/output", "GITHUB_STEP_SUMMARY="+temp+"/summary", "GITHUB_REF=refs/heads/main", "GITHUB_SHA="+a.head(),
		"GITHUB_SERVER_URL="+a.forge.URL, "GITHUB_API_URL="+a.forge.URL, "GITHUB_REPOSITORY="+forgetest.Repository, "GITHUB_RUN_ID=",
		"INPUT_GITHUB-TOKEN=token-of-the-job", "INPUT_ENVIRONMENT=dev"), want, "action")
}
