package kube

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// markExisting sets spec.existing in the Unit "app".
func (r *repository) markExisting() {
	r.t.Helper()
	text, err := os.ReadFile(filepath.Join(r.dir, unitFile("app")))
	check(r.t, err)
	r.write(unitFile("app"), strings.Replace(string(text), "spec: {", "spec: {existing: true, ", 1))
}

// setExisting writes the Unit with the manifests, marked as existing.
func (s *subject) setExisting(manifests string) {
	s.t.Helper()
	s.set(manifests, takingOver)
	s.markExisting()
}

// printed returns the first match of a pattern in a run's output.
func (r *repository) printed(out, pattern string) string {
	r.t.Helper()
	found := regexp.MustCompile(pattern).FindString(out)
	if found == "" {
		r.t.Fatalf("want %s in:\n%s", pattern, out)
	}
	return found
}

// approve deploys with the approval code of a blocked run.
func (r *repository) approve(blocked string, flags ...string) {
	r.t.Helper()
	r.converge(0, append(flags, "--approve", r.printed(blocked, `app:[0-9a-f]{16}`))...)
}

func (r *repository) planFile() string { return filepath.Join(r.t.TempDir(), "plan.json") }

func login(password string) string {
	return bare("Secret", "name: login") + "stringData: {password: '" + password + "'}\n"
}

var nativeMigrations = []migration{{byKubectl, manifestsKind}, {byHelm, releaseKind}}

func TestExistingUnitAppliesWhatAReaderHasReviewed(t *testing.T) {
	migrations := append([]migration{{byArgoCD, releaseKind}, {byArgoCD, manifestsKind}, {byFluxHelm4, releaseKind}}, nativeMigrations...)
	forEachMigration(t, migrations, func(s *subject, tool previousTool) {
		file, reader := s.planFile(), s.asReader()
		s.deployWith(tool, web("one", "", debug)+configMap("a", "x: one"))
		s.setExisting(web("one", "", debug) + configMap("a", "x: one"))
		s.lacks(reader.preview(0), "marked as existing", ": create\n", "progressDeadlineSeconds", "not asked")

		s.setExisting(web("one", "", debug+", readinessProbe: {httpGet: {port: 80}}") + configMap("a", "x: two") + configMap("b", "x: one"))
		s.contains(s.converge(1), "marked as existing", "update ConfigMap NS/a: data/x", "create ConfigMap NS/b")
		s.contains(reader.preview(0, "--out", file), "blocked without a reviewed plan or an approval")
		s.converge(0, "--reviewed", file)
		s.contains(s.value("a", "x")+spec(s.get(deployments, "web")), "two", "readinessProbe")

		s.setExisting(configMap("a", "x: three")) // the mark has no more effect
		s.converge(0)
	})
}

func TestExistingUnitNeedsApprovalForSecretData(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, tool previousTool) {
		s.ownProcess = true
		file := s.planFile()
		s.deployWith(tool, login("first-password"))
		s.setExisting(login("second-password"))
		s.contains(s.preview(0, "--out", file), "unless it is approved")
		blocked := s.converge(1, "--reviewed", file)
		s.contains(blocked, "update Secret NS/login: data/password")
		s.hides(blocked, "first-password", "second-password", "generates")
		s.contains(s.secretValue("login", "password"), "first-password")
		s.approve(blocked, "--reviewed", file)
		s.contains(s.secretValue("login", "password"), "second-password")
	})
}

// Plans show both values as ***, because the chart also has them in a Secret.
func TestExistingReleaseSeesAChangeBetweenRedactedValues(t *testing.T) {
	s := &subject{repository: newRepository(t), kind: releaseKind}
	file := s.planFile()
	both := bare("Secret", "name: login") + "stringData: {a: first-password, b: second-password}\n"
	s.deployWith(byHelm, both+configMap("a", "x: first-password"))
	s.setExisting(both + configMap("a", "x: second-password"))
	s.preview(0, "--out", file)
	s.contains(s.converge(1, "--reviewed", file), "update ConfigMap NS/a: data/x")
}

func TestExistingUnitWithoutObjectsNeedsApproval(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, _ previousTool) {
		file := s.planFile()
		namespace := bare("Namespace", "name: NS-team")
		s.kubectlApply(namespace)
		s.setExisting(namespace)
		s.lacks(s.preview(0), "marked as existing")
		s.contains(s.asNamespaceReader().preview(0, "--out", file), "will not count as a reviewed plan") // it cannot read the Namespace
		s.setExisting(namespace + configMap("a", "x: one"))
		s.contains(s.preview(0, "--out", file), "none of its objects")
		s.contains(s.converge(1, "--reviewed", file), "none of its objects", "remove spec.existing")
		s.wantOnly(configMaps)
		s.set(namespace+configMap("a", "x: one"), takingOver)
		s.converge(0)
		s.wantOnly(configMaps, "a")
	})
}

func TestPlanWithoutClusterReviewsNoAdoption(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, tool previousTool) {
		file := s.planFile()
		s.deployWith(tool, configMap("a", "x: one"))
		s.setExisting(configMap("a", "x: one") + configMap("b", "x: one"))
		kubeconfig := s.kubeconfig
		s.kubeconfig = filepath.Join(s.t.TempDir(), "missing")
		plan := s.preview(0, "--out", file)
		s.contains(plan, "the cluster was not asked", "will not count as a reviewed plan")
		s.lacks(plan, ": create", "none of its objects")
		s.kubeconfig = kubeconfig
		s.contains(s.converge(1, "--reviewed", file), "create ConfigMap NS/b")

		s.drop("app") // withdrawing the Unit deletes nothing
		s.converge(0, "--allow-empty")
		s.wantOnly(configMaps, "a")
	})
}

func TestExistingUnitSetsOnlyAConnectedImage(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, tool previousTool) {
		host, digest := serveImage(s.t)
		s.write(unitFile("image"), "apiVersion: unit.gitopsctr.io/v1\nkind: OciImages\nmetadata: {name: image}\nspec: {copy: '"+
			host+"/built@"+digest+"', publish: {targets: {main: {type: registry, repository: '"+host+"/dev'}}}}\n")
		part := func(name string) string {
			return "{fromArtifact: {unit: image, name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, pointer: /images/main/" + name + "}}"
		}
		declare := func(repository string) {
			template := strings.Replace(web("one", "", ""), "example.test/web:one", "{{ .Values.repository }}:{{ .Values.tag }}", 1)
			values := fmt.Sprintf("repository: %s, tag: %s", repository, part("tag"))
			if s.kind == manifestsKind {
				s.chart("app", template, values)
			} else {
				s.shopChart(template)
				s.shop("wait: false, values: {" + values + "}")
			}
			s.markExisting()
		}
		s.deployWith(tool, web("one", "", ""))
		declare(part("repository"))
		s.lacks(s.preview(0, "--out", s.planFile()), "marked as existing")
		declare("example.test/other")
		s.contains(s.converge(1), "containers/0/image")
		declare(part("repository"))
		s.converge(0)
		s.contains(spec(s.get(deployments, "web")), host+"/dev:dev@"+digest)
	})
}

func TestExternalDeliveryRefusesExisting(t *testing.T) {
	r := newRepository(t)
	r.plain("app", configMap("a", ""), "{mode: external}")
	r.markExisting()
	r.contains(r.run(1, "validate"), "existing", "direct delivery")
}

func TestValueThatThePlanDidNotKnowIsNotReviewed(t *testing.T) {
	r := newRepository(t)
	file := r.planFile()
	r.deployWith(byKubectl, configMap("a", "x: one"))
	r.plain("base", configMap("base", ""), direct)
	r.chart("app", configMap("a", "x: '"+tag+"'"), "tag: {fromReceipt: {unit: base, pointer: /applied/manifestDigest}}")
	r.markExisting()
	r.contains(r.preview(0, "--out", file), "x: (known after apply)")
	r.contains(r.converge(1, "--reviewed", file), "update ConfigMap NS/a: data/x")
	r.contains(r.value("a", "x"), "one")
}

func TestPromotionDoesNotReviewItsOwnAdoption(t *testing.T) {
	r := &repository{cluster: newCluster(t), dir: filepath.Join(t.TempDir(), "shop"), remote: gittest.Bare(t)}
	r.shopChart(bare("ConfigMap", "name: site") + "data: {host: '{{ .Values.host }}'}\n")
	r.write("chart/values.yaml", "host: default")
	r.write(".github/workflows/deploy.yml", "on: push")
	gittest.Clone(t, r.dir, r.remote)
	r.push()
	r.shell("helm install shop chart -n NS-dev --create-namespace && helm install shop chart -n NS-prod --create-namespace --set host=live")
	host := func() string { return r.shell("kubectl -n NS-prod get configmap site -o 'jsonpath={.data.host}'") }
	r.run(0, "init", "--promote-from", "prod=dev", "--environments", "chart:dev,prod", "--kube-context", "admin", "--namespace", r.fill("NS-{environment}"))
	r.push()
	r.run(0, "converge", "-e", "dev", "--yes")

	r.contains(r.run(1, "promote", "-e", "prod", "--converge", "--yes"), "it differs from what runs", "needs a new promotion")
	unit := "deployment/environments/prod/units/shop.yaml"
	text, err := os.ReadFile(filepath.Join(r.dir, unit))
	check(t, err)
	r.write(unit, string(text)+"  values: {host: corrected}\n")
	r.push()
	r.contains(r.run(1, "converge", "-e", "prod", "--yes"), "it differs from what runs")
	r.contains(host(), "live")

	file := r.planFile()
	r.run(0, "promote", "-e", "prod", "--plan", "--out", file)
	r.run(0, "promote", "-e", "prod", "--reviewed", file, "--converge", "--yes")
	r.contains(host(), "corrected")
}

func TestBlockNamesTheReleaseThatRuns(t *testing.T) {
	r := newRepository(t)
	r.shopChart(bare("ConfigMap", "name: '{{ .Values.name | default .Release.Name }}'"))
	r.shell("helm install old chart -n NS --set name=site")
	declare := func(release, values string) {
		r.helmUnit("app", "source: {path: chart}, releaseName: "+release+", namespace: NS, cluster: {kubeContext: admin}, values: {"+values+"}")
		r.markExisting()
	}
	declare("shop", "")
	r.contains(r.converge(1), "set releaseName to old")
	declare("old", "")
	blocked := r.converge(1)
	r.contains(blocked, "other names", "destroy ConfigMap NS/site")
	r.lacks(blocked, "none of its objects", "remove spec.existing")
	declare("old", "name: guessed")
	plan := r.preview(0)
	r.contains(plan, "other values for: name")
	r.contains(r.shell(r.printed(plan, `helm get values .* --revision \d+`)), "name: site")
	declare("old", "name: site")
	r.converge(0)
	r.wantOnly(configMaps, "site")
}
