package kube

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// allowAdoptions lets the Units of dev change what another tool has deployed, unless they are marked as existing.
func (r *repository) allowAdoptions() { r.setPolicy("adoption: allow") }

// reviewAdoptions gives an environment the default policy, which has "adoption: review".
func (r *repository) reviewAdoptions(environment string) {
	r.write("deployment/environments/"+environment+"/environment.yaml",
		"apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: "+environment+"}\nspec: {}\n")
}

// copyImage writes the Unit "image", and returns a reference to its image and the digest.
func (r *repository) copyImage() (reference, digest string) {
	host, digest := serveImage(r.t)
	r.write(unitFile("image"), "apiVersion: unit.gitopsctr.io/v1\nkind: OciImages\nmetadata: {name: image}\nspec: {copy: '"+
		host+"/built@"+digest+"', publish: {targets: {main: {type: registry, repository: '"+host+"/dev'}}}}\n")
	return "{fromArtifact: {unit: image, name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, pointer: /images/main/uri}}", digest
}

func TestReviewCoversAnUnbuiltImageWhileTheShownOneRuns(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, tool previousTool) {
		checksummed := func(image, checksum string) string {
			return strings.NewReplacer("example.test/web:one", image, "metadata: {labels: {app: web}}",
				"metadata: {labels: {app: web}, annotations: {checksum/image: '"+checksum+"'}}").Replace(web("one", "", ""))
		}
		file := s.planFile()
		reference, digest := s.copyImage()
		s.reviewAdoptions("dev")
		s.deployWith(tool, checksummed("example.test/web:one", "old"))
		template := checksummed("{{ .Values.image }}", "{{ .Values.image | sha256sum }}")
		if s.kind == manifestsKind {
			s.chart("app", template, "image: "+reference)
		} else {
			s.shopChart(template)
			s.shop("wait: false, values: {image: " + reference + "}")
		}
		s.contains(s.preview(0, "--out", file), "the image of an Artifact replaces example.test/web:one", "blocked without a reviewed plan or an approval")

		s.shell("kubectl -n NS set image deployment/web web=example.test/web:hotfix")
		s.contains(s.converge(1, "--reviewed", file), "it differs from what runs", "replaces example.test/web:hotfix")
		s.contains(spec(s.get(deployments, "web")), "web:hotfix")
		s.shell("kubectl -n NS set image deployment/web web=example.test/web:one")
		s.converge(0, "--reviewed", file)
		s.contains(spec(s.get(deployments, "web")), digest)
	})
}

func TestObjectsOfAReleaseWithoutAUnit(t *testing.T) {
	r := newRepository(t)
	r.reviewAdoptions("dev")
	declare := func(release, fields string) {
		r.helmUnit("app", "source: {path: chart}, releaseName: "+release+", namespace: NS, cluster: {kubeContext: admin}, wait: false, "+fields)
	}
	r.shopChart(configMap("cache", "x: one"))
	r.shell("helm install cache chart -n NS")
	r.shopChart(configMap("a", "x: one"))
	r.shell("helm install old chart -n NS")

	declare("shop", "")
	r.printed(r.converge(1), `the release \S+/old, which no Unit has\s+.*set releaseName to old\s+otherwise .*takeOwnership`)
	declare("old", "")
	r.converge(0)

	r.shopChart(configMap("a", "x: one") + configMap("cache", "x: two"))
	declare("old", "takeOwnership: true")
	file := r.planFile()
	r.contains(r.preview(0, "--out", file), "blocked unless it is approved", "the release NS/cache")
	blocked := r.converge(1, "--reviewed", file)
	r.lacks(blocked, "existing", "releaseName to")
	r.wantValues(map[string]string{"cache": "one"})
	r.approve(blocked)
	r.wantValues(map[string]string{"cache": "two"})
}

// Each step changes a value, so it would be blocked if it counted as an adoption.
func TestOwnObjectsNeedNoApproval(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, _ previousTool) {
		s.reviewAdoptions("dev")
		s.kubectlApply(bare("Namespace", "name: NS-team, labels: {team: a}"))
		shared := bare("ServiceAccount", "name: app")
		if s.kind == manifestsKind {
			shared += bare("Namespace", "name: NS-team")
		}
		s.set(shared+configMap("a", "x: new")+web("one", "", ""), shortWait)
		s.push()
		offline := s.runWith([]string{"KUBECONFIG=" + filepath.Join(s.t.TempDir(), "missing")}, 0, "plan", "-e", "dev", "--out", s.planFile())
		s.lacks(offline, "will not count as reviewed", "adoption")
		s.lacks(s.converge(1), "--approve") // the Deployment never becomes ready
		s.set(shared+configMap("a", "x: retried"), noWait)
		s.reviewed()

		gittest.Run(s.t, s.remote, "update-ref", "-d", "refs/heads/gitopsctr/observed/dev")
		s.deploy(shared + configMap("a", "x: recovered"))

		s.drop("app")
		s.push()
		s.run(0, "delete", "unit", "app", "-e", "dev", "--keep-resources", "--yes")
		s.converge(0, "--allow-empty")
		s.set(shared+configMap("a", "x: kept"), noWait)
		s.plain("second", configMap("second", "x: new"), direct)
		s.converge(0)
		s.wantValues(map[string]string{"a": "kept", "second": "new"})

		s.set(shared+configMap("a", "x: renamed"), noWait)
		text, err := os.ReadFile(filepath.Join(s.dir, unitFile("app")))
		check(s.t, err)
		s.write(unitFile("renamed"), strings.Replace(string(text), "{name: app}", "{name: renamed}", 1))
		s.drop("app")
		s.converge(0)
		s.wantValues(map[string]string{"a": "renamed"})
	})
}

// The first preview leaves an object that Helm keeps, and no record of its release.
func TestPreviewReturnsWithoutApproval(t *testing.T) {
	r := newRepository(t)
	const stack = "deployment/environments/preview/stacks/pr-1.yaml"
	converge := func(x string) {
		r.shopChart(annotated("data", "helm.sh/resource-policy: keep", x) + configMap("app", ""))
		r.push()
		r.run(0, "converge", "-e", "preview", "--authored", "--partition", "all", "--allow-empty", "--yes")
	}
	open := func() {
		r.write(stack, "apiVersion: gitopsctr.io/v1\nkind: Stack\nmetadata: {name: pr-1}\nspec: {template: shop, parameters: {}}")
	}
	r.reviewAdoptions("preview")
	r.write("deployment/stack-templates/shop.yaml", "apiVersion: gitopsctr.io/v1\nkind: StackTemplate\nmetadata: {name: shop}\n"+
		"spec: {parameters: [], unitTemplates: {app: {apiVersion: unit.gitopsctr.io/v1, kind: HelmRelease, spec: {source: {path: chart}, "+shopRelease+"wait: false}}}}")
	open()
	converge("one")
	check(t, os.Remove(filepath.Join(r.dir, stack)))
	converge("one")
	r.wantOnly(configMaps, "data")
	open()
	converge("two")
	r.wantValues(map[string]string{"data": "two"})
}

// The first run installs a second release beside the one that the Unit was meant to continue.
func TestCorrectedReleaseNameIsAnAdoption(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, _ previousTool) {
		declare := func(release, values string) {
			oldJob{kind: s.kind}.declare(s.repository, release, "{"+values+"}")
		}
		s.reviewAdoptions("dev")
		s.chart("app", configMap("'{{ .Release.Name }}'", "x: '{{ .Values.host | default `example` }}'"), "")
		s.shell("helm install live app -n NS --set host=shop")
		declare("guessed", "")
		s.converge(0)

		declare("live", "")
		s.printed(s.converge(1), `(?s)update ConfigMap \S+/live: data/x.*It found (the release|ConfigMap) \S+/live,`)
		s.wantValues(map[string]string{"live": "shop"})
		declare("live", "host: shop")
		s.converge(0)
		declare("live", "host: next")
		s.converge(0)
		s.wantValues(map[string]string{"live": "next"})
	})
}

func TestDeployedUnitIsComparedWithAnObjectThatItTakes(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, _ previousTool) {
		s.reviewAdoptions("dev")
		s.deployWith(byKubectl, configMap("same", "x: live")+configMap("other", "x: live"))
		s.deploy(configMap("own", "x: one") + configMap("removed", ""))

		next := configMap("own", "x: two") + configMap("new", "") + configMap("same", "x: live")
		s.set(next, takingOver)
		s.converge(0) // only the Unit's own objects change

		s.set(next+configMap("other", "x: guessed"), takingOver)
		blocked := s.converge(1)
		s.contains(blocked, "update ConfigMap NS/other: data/x", "It found ConfigMap NS/other")
		s.wantValues(map[string]string{"other": "live"})
		s.approve(blocked)
		s.wantValues(map[string]string{"other": "guessed"})
	})
}
