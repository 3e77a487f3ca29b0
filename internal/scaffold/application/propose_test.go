package application

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

var allAnswers = Answers{Registries: []string{"r.io"}, KubeContexts: []string{"c"}, Namespaces: []string{"{environment}"}}

// A layout is a repository with the Units and notes that it must yield for dev and a promoted prod.
type layout struct {
	files files
	// answers are allAnswers if they are nil.
	answers              *Answers
	exclude, assignments []string
	existing             []scaffold.Unit
	// units are in the form of describe. A line without an environment stands for the same Unit in both.
	units []string
	// notes have the form PLACES LABEL.
	notes []string
}

var noteLabels = map[string]string{noteOtherEnvironment: "OTHER", noteFixture: "FIXTURE", noteNoWorkload: "NO-WORKLOAD", noteUnreadable: "UNREADABLE",
	noteSameObjects: "SAME", noteSameWorkload: "SAME-WORKLOAD", noteDependency: "DEPENDENCY", noteFileOfOtherEnvironment: "OTHER-FILE", noteInvalidManifest: "INVALID",
	noteControllerFile: "CONTROLLER", noteRepeatedObject: "REPEATED", noteUnusedValues: "UNUSED-VALUES", noteFileOfOneEnvironment: "ONE",
	noteDistantValues: "DISTANT", noteNoImage: "NO-IMAGE", noteUnusedImage: "UNUSED", noteSecrets: "SECRETS", noteUnsupported: "UNSUPPORTED",
	noteTemplateSyntax: "VARIABLE", noteGuessedRelease: "GUESSED", noteNoCounterpart: "NO-COUNTERPART", noteOwnNamespace: "OWN-NAMESPACE",
	noteSharedObject: "SHARED", noteSameImage: "SAME-IMAGE", noteKept: "KEPT", noteNoWorkloadIn: "NO-WORKLOAD-IN", noteHidden: "HIDDEN",
	noteGuessedImage: "ASSUMED", noteNoManifest: "NO-MANIFEST", noteTemplate: "TEMPLATE", noteSameChartName: "SAME-NAME",
	noteBuildArguments: "ARGUMENTS", noteTestDirectory: "TEST", noteOtherRepository: "REPOSITORY",
	noteValuesOfOtherEnvironment: "OTHER-VALUES", noteHelmfile: "HELMFILE"}

func labelOf(n scaffold.Note) string {
	verbs := regexp.MustCompile(`%(\\\[1\\\])?s`)
	for format, label := range noteLabels {
		if regexp.MustCompile("^" + verbs.ReplaceAllString(regexp.QuoteMeta(format), ".*") + "$").MatchString(n.Text) {
			return strings.Join(n.Places, ",") + " " + label
		}
	}
	return n.String()
}

// isNotAboutRepository is false for the note that nearly every connection gets, and that has its own test.
func isNotAboutRepository(n scaffold.Note) bool { return !strings.HasSuffix(labelOf(n), " REPOSITORY") }

// describe summarizes a Unit without its environment. It leaves out the answers of allAnswers, and the Dockerfile of an image.
func describe(u scaffold.Unit) string {
	if u.Kind == imageKind {
		return u.Name
	}
	parts := append([]string{u.Name, u.SourcePath}, u.ValuesFiles...)
	for _, v := range u.ImageValues {
		if v.Field != "tag" {
			parts = append(parts, strings.TrimSuffix(strings.Join(v.Keys, "."), ".repository")+"="+v.Unit)
		}
	}
	if m := u.Manifests; m != nil {
		if !slices.Equal(m.Paths, allYAML) {
			parts = append(parts, m.Paths...)
		}
		for _, image := range m.Images {
			parts = append(parts, image.Name+"="+image.Unit)
		}
	}
	if u.ReleaseName != "" && u.ReleaseName != u.Name {
		parts = append(parts, "as", u.ReleaseName)
	}
	if u.Namespace != u.Environment {
		parts = append(parts, "in", u.Namespace)
	}
	return strings.Join(parts, " ")
}

func (l layout) survey(t *testing.T) Survey {
	t.Helper()
	s := Survey{Repository: l.files.scan(l.exclude...), Project: "shop", Answers: *cmp.Or(l.answers, &allAnswers), Assignments: l.assignments,
		Environments: []Environment{{Name: "prod", Sources: []string{"dev"}}, {Name: "dev"}, {Name: "shared", Shared: true}}}
	for i, e := range s.Environments {
		s.Environments[i].Units = map[string]*resource.AuthoredUnit{}
		for _, u := range filter(l.existing, func(u scaffold.Unit) bool { return u.Environment == e.Name }) {
			s.Environments[i].Units[u.Name] = written(t, u)
		}
	}
	if _, hasJob := l.files["ci.sh"]; hasJob {
		s.JobFiles = []string{"ci.sh"}
	}
	return s
}

func propose(t *testing.T, s Survey) Proposal {
	t.Helper()
	p, err := s.Propose()
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func checkLayouts(t *testing.T, layouts map[string]layout) {
	t.Helper()
	for name, l := range layouts {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := propose(t, l.survey(t))
			environments := map[string][]string{}
			for _, u := range p.Units {
				environments[describe(u)] = append(environments[describe(u)], u.Environment)
			}
			var units, notes []string
			for _, text := range slices.Sorted(maps.Keys(environments)) {
				units = append(units, strings.TrimPrefix(strings.Join(environments[text], ",")+": "+text, "dev,prod: "))
			}
			for _, n := range p.Notes {
				if isNotAboutRepository(n) {
					notes = append(notes, labelOf(n))
				}
			}
			slices.Sort(notes)
			if diff := gocmp.Diff(l.units, units) + gocmp.Diff(l.notes, notes); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			l.existing = append(slices.Clone(l.existing), p.Units...)
			if again := propose(t, l.survey(t)); len(again.Units) > 0 {
				t.Errorf("a second run adds %s", describe(again.Units[0]))
			}
		})
	}
}

func list(items ...string) []string { return items }

func TestCharts(t *testing.T) {
	t.Parallel()
	checkLayouts(t, map[string]layout{
		"the only image and chart": {files: files{"Dockerfile": "", "c/Chart.yaml": "name: app", "c/values.yaml": standardValues},
			units: list("app c image=shop-image", "shop-image"), notes: list("c (image) ASSUMED")},
		"a chart of other software": {files: files{"api/Dockerfile": "", "c/Chart.yaml": "name: db", "c/values.yaml": "image: {repository: redis}"},
			units: list("api-image", "db c"), notes: list("api/Dockerfile UNUSED", "c NO-IMAGE")},
		"a chart beside its code": {files: files{"a/Dockerfile": "", "b/Dockerfile": "", "b/c/Chart.yaml": "name: x", "b/c/values.yaml": standardValues},
			exclude: list("a/Dockerfile"), units: list("b-image", "x b/c image=b-image"), notes: list("b/c (image) ASSUMED")},
		"one chart for several images": {files: files{"order-api/src/Dockerfile": "", "Dockerfile.jobs": "", "c/Chart.yaml": "name: all",
			"c/values.yaml": "orderApi: {image: x, proxy: {image: envoy}}\nworker: {image: {repository: acme/jobs}}"},
			units: list("all c orderApi.image=order-api-image worker.image=jobs-image", "jobs-image", "order-api-image")},
		"a variant names the image": {files: files{"app/Dockerfile.jobs": "", "c/Chart.yaml": "name: all", "c/values.yaml": "jobs: {image: x}"},
			units: list("all c jobs.image=app-jobs-image", "app-jobs-image"), notes: list("c (x) ASSUMED")},
		"an image that has a Unit": {files: files{"old/Dockerfile": "", "c/Chart.yaml": "name: built", "c/values.yaml": standardValues},
			existing: []scaffold.Unit{{Environment: "dev", Name: "built", Kind: imageKind, SourcePath: "old"}},
			units:    list("prod: built", "built-2 c image=built as built"), notes: list("c (image) ASSUMED", "dev/built KEPT")},
		"values of the environments": {files: files{"Dockerfile": "", "c/Chart.yaml": "name: app", "c/values.yaml": "image: {tag: a}",
			"values-dev.yaml": "image: {repository: acme/x}", "values-qa.yaml": ""},
			units: list("prod: app c", "dev: app c ../values-dev.yaml image=shop-image", "shop-image"),
			notes: list("c (acme/x) ASSUMED", "c NO-IMAGE", "values-qa.yaml OTHER-VALUES")},
		"unused values of an environment that exists": {files: files{"c/Chart.yaml": "name: app", "c/dev-eu-values.yaml": "", "c/prod-values.yaml": ""},
			units: list("dev: app c", "prod: app c prod-values.yaml"), notes: list("c/dev-eu-values.yaml UNUSED-VALUES")},
		"a chart for each environment": {files: files{"dev/c/Chart.yaml": "name: app", "prod/c/Chart.yaml": "name: app", "demo/Chart.yaml": "name: demo"},
			units: list("dev: app dev/c", "prod: app prod/c", "demo demo")},
		"an umbrella chart": {files: files{"api/Dockerfile": "", "api/c/Chart.yaml": "name: server", "api/c/values.yaml": standardValues,
			"all/Chart.yaml": "{name: all, dependencies: [{name: server, alias: api, repository: 'file://../api/c'}, {name: all, repository: 'file://.'}]}"},
			units: list("all all api.image=api-image", "api-image"), notes: list("api/c DEPENDENCY")},
		"release names in CI": {files: files{"a/Chart.yaml": "name: a", "b/Chart.yaml": "name: b",
			"ci.sh": "helm upgrade --install \\\n  a ./a\nhelm upgrade -i shop b --wait"}, units: list("a a", "b b"), notes: list("b (b) GUESSED")},
		"limited to an environment": {files: files{"a/Chart.yaml": "name: a", "b/Chart.yaml": "name: b"}, assignments: list("a:shared", "b:prod"),
			units: list("shared: a a", "prod: b b")},
		"a lower-case name": {files: files{"api/dockerfile": ""}, units: list("api-image")},
		"beside a helmfile": {files: files{"helmfile.yaml": "", "charts/app/Chart.yaml": "name: app"}, notes: list("charts/app HELMFILE")},
		"named in a helmfile": {files: files{"ops/helmfile.d/a.yaml.gotmpl": "chart: ../../a", "a/Chart.yaml": "name: a", "b/Chart.yaml": "name: b"},
			units: list("b b"), notes: list("a HELMFILE")},
		"assigned despite a helmfile": {files: files{"helmfile.yaml": "", "a/Chart.yaml": "name: a"}, assignments: list("a:dev"), units: list("dev: a a")},
		"nothing to install": {files: files{"Dockerfile.dockerignore": "", "Dockerfile.build.yaml": "", "dockerfile.go": "", "e2e/Dockerfile": "",
			"l/Chart.yaml": "{name: l, type: library}", "l/charts/sub/Chart.yaml": "name: sub", "bad/Chart.yaml": "["},
			notes: list("bad/Chart.yaml UNREADABLE", "e2e/Dockerfile FIXTURE")},
	})
}

func TestChartsOfOneName(t *testing.T) {
	t.Parallel()
	two := func(first, second string) files {
		return files{"services/a/chart/Chart.yaml": "name: app", "services/a/chart/values.yaml": "image: {repository: " + first + "}",
			"services/b/chart/Chart.yaml": "name: app", "services/b/chart/values.yaml": "image: {repository: " + second + "}"}
	}
	separate := list("app services/a/chart", "app-2 services/b/chart as b")
	const pair = "services/b/chart (like services/a/chart) "
	checkLayouts(t, map[string]layout{
		"different images":           {files: two("acme/a", "acme/b"), units: separate, notes: list(pair + "SAME-NAME")},
		"the default of helm create": {files: two("nginx", "nginx"), units: separate, notes: list(pair + "SAME-NAME")},
		"the same image":             {files: two("acme/a", "acme/a"), units: list("app services/a/chart"), notes: list(pair + "SAME-WORKLOAD")},
		"different namespaces": {files: two("acme/a", "acme/b"),
			answers: &Answers{KubeContexts: list("c"), Namespaces: list("{environment}", "services/b/chart:b-{environment}")},
			units:   list("app services/a/chart", "dev: app-2 services/b/chart as app in b-dev", "prod: app-2 services/b/chart as app in b-prod")},
		"directories without a name": {files: files{"chart/Chart.yaml": "name: app", "helm/Chart.yaml": "name: app"},
			units: list("app chart", "app-2 helm"), notes: list("helm (like chart) SAME-NAME")},
		"a variant for one environment": {files: files{"c/Chart.yaml": "name: app", "dev/c/Chart.yaml": "name: app"},
			units: list("dev: app dev/c", "prod: app-2 c as app"), notes: list("c (like dev/c) SAME-WORKLOAD")},
	})
}

func TestDirectoriesNamedLikeTests(t *testing.T) {
	t.Parallel()
	chartIn := func(dir string) files { return files{dir + "/Chart.yaml": "name: app"} }
	checkLayouts(t, map[string]layout{
		"a word of the name": {files: chartIn("integration-tests/c"), units: list("app integration-tests/c"), notes: list("integration-tests/c TEST")},
		"in camel case":      {files: chartIn("src/functionalTest/c"), units: list("app src/functionalTest/c"), notes: list("src/functionalTest/c TEST")},
		"an image":           {files: files{"e2e_suite/Dockerfile": ""}, units: list("e2e-suite-image"), notes: list("e2e_suite/Dockerfile TEST")},
		"a part of a word":   {files: chartIn("latest/c"), units: list("app latest/c")},
		"on request":         {files: chartIn("speed-test"), assignments: list("speed-test:dev"), units: list("dev: app speed-test")},
	})
}

func TestBuildArgumentsOfJobs(t *testing.T) {
	t.Parallel()
	withJob := func(job string, notes ...string) layout {
		return layout{files: files{"api/Dockerfile": "ARG BASE=a\nFROM $BASE\nARG URL TOKEN BASE TARGETARCH\n", "db/Dockerfile": "FROM a\nARG OTHER=a\n", "ci.sh": job},
			units: list("api-image", "db-image"), notes: notes}
	}
	checkLayouts(t, map[string]layout{
		"flags":                         withJob(`docker build --build-arg URL=$URL --build-arg="TOKEN" api`, "api/Dockerfile (TOKEN, URL in ci.sh) ARGUMENTS"),
		"an action's input":             withJob("with:\n  build-args: |\n    BASE=b\n    UNUSED=c\n", "api/Dockerfile (BASE in ci.sh) ARGUMENTS"),
		"beside a variable":             withJob("TOKEN=a\ndocker build --build-arg URL api", "api/Dockerfile (URL in ci.sh) ARGUMENTS"),
		"a matrix":                      withJob("args: [URL=a]\nbuild-args: ${{ matrix.args }}", "api/Dockerfile (URL in ci.sh) ARGUMENTS"),
		"another repository's workflow": withJob("uses: acme/ci/.github/workflows/docker_build.yml@v2", "api/Dockerfile (TOKEN, URL in ci.sh) ARGUMENTS"),
		"an undeclared name":            withJob("docker build --build-arg BUILDKIT_INLINE_CACHE=1 api"),
		"a comment":                     withJob("# docker build --build-arg URL=a api"),
		"only a variable":               withJob("URL=a docker build api"),
	})
}

func TestOverlays(t *testing.T) {
	t.Parallel()
	checkLayouts(t, map[string]layout{
		"an overlay for each environment": {files: files{"api/Dockerfile": "",
			"k8s/base/kustomization.yaml": "resources: [a.yaml]", "k8s/base/a.yaml": pod("redis:7") + pod("acme/shop-api:1"),
			"k8s/dev/kustomization.yml": "bases: [../base]", "k8s/production/kustomization.yaml": "{resources: [../dev], namespace: live}",
			"k8s/local/kustomization.yaml": "resources: [../base]", "qa/x/kustomization.yaml": "resources: [../../k8s/base]"},
			units: list("api-image", "dev: shop k8s/dev acme/shop-api=api-image", "prod: shop k8s/production acme/shop-api=api-image in live"),
			notes: list("k8s/dev (acme/shop-api),k8s/production (acme/shop-api) ASSUMED", "k8s/local,qa/x OTHER", "k8s/production (live) OWN-NAMESPACE")},
		"an overlay is assigned": {files: files{"k8s/dev/kustomization.yaml": "resources: []", "k8s/live/kustomization.yaml": "resources: []"},
			assignments: list("k8s/live:prod"), units: list("dev: shop k8s/dev", "prod: shop k8s/live")},
		"the only image and overlay": {files: files{"Dockerfile": "", "web/a.yaml": pod("postgres", "app"), "part/kustomization.yaml": "kind: Component",
			"web/kustomization.yaml": "{resources: [a.yaml, ., 'github.com/a/b'], secretGenerator: [{name: a}]}"},
			units: list("shop-image", "web web app=shop-image"), notes: list("web (app) ASSUMED", "web SECRETS", "web UNSUPPORTED")},
		"a list of bases, and tags that name images": {files: files{"a/Dockerfile": "", "b/Dockerfile": "",
			"base/kustomization.yaml": "resources: [x]", "base/x/kustomization.yaml": "resources: [a.yaml]", "base/x/a.yaml": pod("shop:a", "shop:b"),
			"dev/kustomization.yaml": "resources: [../base/x]"}, units: list("a-image", "b-image", "dev: shop dev"),
			notes: list("a/Dockerfile,b/Dockerfile UNUSED", "dev NO-COUNTERPART", "dev NO-IMAGE")},
	})
}

func TestPlainManifests(t *testing.T) {
	t.Parallel()
	service := manifest("v1", "Service", "name: web")
	const serviceJSON = "{\n\t" + `"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web"}}`
	application := manifest("argoproj.io/v1alpha1", "Application", "name: web")
	checkLayouts(t, map[string]layout{
		"a directory": {files: files{"web/Dockerfile": "", "k8s/web.yaml": pod("acme/web:1"), "k8s/more/service.yml": service},
			units: list("shop k8s acme/web=web-image", "web-image")},
		"a directory for each service": {files: files{"k8s/a/a.yaml": pod("a"), "k8s/b/b.yaml": pod("b")}, units: list("a k8s/a", "b k8s/b")},
		"a directory for each kind":    {files: files{"k8s/pods/a.yaml": pod("a"), "k8s/services/a.yaml": service}, units: list("shop k8s")},
		"variants are not joined": {files: files{"k8s/a/a.yaml": pod("a"), "k8s/b/a.yaml": pod("a"), "k8s/s.yaml": service},
			units: list("a k8s/a"), notes: list("k8s/b (like k8s/a) SAME-WORKLOAD", "k8s/s.yaml NO-WORKLOAD")},
		"a directory for each environment": {files: files{"k8s/dev/a.yaml": pod("a"), "k8s/prod/a.yaml": pod("a"), "k8s/qa/a.yaml": pod("a")},
			units: list("dev: shop k8s/dev", "prod: shop k8s/prod"), notes: list("k8s/qa OTHER")},
		"files of environments": {files: files{"k8s/a.yaml": pod("a"), "k8s/a-prod.yaml": pod("a"), "k8s/a-qa.yaml": pod("a"), "k8s/dev/s.yaml": service},
			units: list("prod: shop k8s a-prod.yaml", "dev: shop k8s a.yaml dev/*.yaml"),
			notes: list("k8s/a-prod.yaml ONE", "k8s/a-qa.yaml OTHER-FILE", "k8s/a.yaml REPEATED")},
		"other files in the directory": {files: files{"k8s/a[1].yaml": pod("a"), "k8s/app.yaml": application, "k8s/compose.yaml": "services: {}",
			"k8s/skaffold.yaml": manifest("skaffold/v4", "Config", "name: a"), "k8s/t.yaml": service + "spec: {{ .spec }}: :\n"},
			units: list("shop k8s a[[]1].yaml"), notes: list("k8s/app.yaml CONTROLLER", "k8s/compose.yaml,k8s/skaffold.yaml NO-MANIFEST", "k8s/t.yaml INVALID")},
		"templates": {files: files{"k8s/a.yaml": pod("a"), "k8s/b.tpl": pod("${IMAGE}"), "other/c.yml.j2": service + "{% end %}", "mail.tmpl": "kind regards",
			"c/Chart.yaml": "name: c", "c/templates/_a.tpl": service}, units: list("c c", "shop k8s"), notes: list("k8s/b.tpl,other/c.yml.j2 TEMPLATE")},
		"JSON":      {files: files{"k8s/a.yaml": pod("a"), "k8s/s.json": serviceJSON}, units: list("shop k8s **/*.yaml **/*.yml **/*.json")},
		"only JSON": {files: files{"k8s/a.json": strings.ReplaceAll(serviceJSON, "Service", "Pod"), "k8s/data/a.json": "{}"}, units: list("shop k8s *.json")},
		"other JSON": {files: files{"k8s/a.yaml": pod("a"), "k8s/policy.json": "{}", "k8s/two.json": serviceJSON + serviceJSON},
			units: list("shop k8s"), notes: list("k8s/policy.json NO-MANIFEST", "k8s/two.json INVALID")},
		"a file of a kustomization": {files: files{"k8s/a.yaml": pod("a"), "k8s/s.yaml": service, "o/kustomization.yaml": "resources: [../k8s/s.yaml]"},
			units: list("o o", "shop k8s a.yaml"), notes: list("k8s/s.yaml NO-MANIFEST")},
		"a file that no environment gets": {files: files{"prod/a.yaml": pod("a"), "prod/dev-portal.yaml": service},
			units: list("prod: shop prod a.yaml"), notes: list("prod NO-COUNTERPART", "prod/dev-portal.yaml ONE")},
		"around our own documents": {files: files{"a.yaml": pod("a"), "deployment/b.yaml": pod("b")},
			units: list("shop . a.yaml", "shop-2 deployment *.yaml")},
		"no workload": {files: files{"argo/app.yaml": application, "ops/s.yaml": service, "tests/a.yaml": pod("a"), "tests/b/s.yaml": service},
			notes: list("argo/app.yaml CONTROLLER", "ops/s.yaml NO-WORKLOAD", "tests FIXTURE")},
		"a variable for the image": {files: files{"Dockerfile": "", "k8s/a.yaml": pod("${IMAGE}")},
			units: list("shop k8s ${IMAGE}=shop-image", "shop-image"), notes: list("k8s (${IMAGE}) ASSUMED")},
		"a variable that stays": {files: files{"k8s/a.yaml": pod("a:${TAG}")}, units: list("shop k8s"), notes: list("k8s VARIABLE")},
		"a Unit with wider patterns": {files: files{"manifests/a/a.yaml": pod("a"), "k8s/b.yaml": pod("b")},
			existing: []scaffold.Unit{{Environment: "dev", Name: "all", Kind: manifestsKind, SourcePath: "."}},
			units:    list("prod: all manifests/a", "shop k8s")},
	})
}

func TestHiddenDirectories(t *testing.T) {
	t.Parallel()
	unusual := files{".ci/Dockerfile": "", ".ci/c/Chart.yaml": "name: c", ".werf/a.yaml": pod("a"), ".x/kustomization.yaml": "resources: []"}
	checkLayouts(t, map[string]layout{
		"manifests": {files: files{".docker/Dockerfile": "", ".k8s/a.yaml": pod("acme/shop")}, units: list("shop .k8s acme/shop=shop-image", "shop-image")},
		"a chart": {files: files{"api/.deploy/Dockerfile": "", ".helm/Chart.yaml": "name: api", ".helm/values.yaml": standardValues},
			units: list("api .helm image=api-image", "api-image")},
		"overlays": {files: files{".deploy/dev/kustomization.yaml": "resources: []", ".deploy/prod/kustomization.yaml": "resources: []"},
			units: list("dev: shop .deploy/dev", "prod: shop .deploy/prod")},
		"values files": {files: files{"c/Chart.yaml": "name: c", "c/values.yaml": "size: 1", ".deploy/values-prod.yaml": "size: 2", ".ci/values-dev.yaml": "size: 3"},
			units: list("dev: c c", "prod: c c ../.deploy/values-prod.yaml"), notes: list(".ci/values-dev.yaml UNUSED-VALUES")},
		"unusual names": {files: unusual, notes: list(".ci/Dockerfile,.ci/c,.x,.werf HIDDEN")},
		"on request":    {files: unusual, assignments: list(".werf:dev,prod"), exclude: list(".ci", ".x"), units: list("werf .werf")},
		"among manifests": {files: files{"k8s/a.yaml": pod("a"), "k8s/.old/b.yaml": pod("b")},
			units: list("shop k8s *.yaml"), notes: list("k8s/.old/b.yaml HIDDEN")},
		"a hidden overlay of a base": {files: files{"k8s/kustomization.yaml": "resources: []", ".tilt/kustomization.yaml": "resources: [../k8s]"},
			units: list("shop k8s"), notes: list(".tilt HIDDEN")},
		"directories of tools": {files: files{".devcontainer/Dockerfile": "", ".terraform/modules/a/Chart.yaml": "name: a", ".terragrunt-cache/a.yaml": pod("a")}},
	})
	if !(files{".werf/a.yaml": pod("a")}).scan().HasApplication() {
		t.Error("want manifests in a hidden directory to count as an application, so that init reports them")
	}
}

func TestNoObjectGetsTwoUnits(t *testing.T) {
	t.Parallel()
	oneNamespace := &Answers{KubeContexts: list("c"), Namespaces: list("shop")}
	deployment := manifest("apps/v1", "Deployment", "name: web")
	fixed := files{"k8s/a.yaml": manifest("v1", "Namespace", "name: x") + manifest("v1", "Pod", "name: a, namespace: x")}
	checkLayouts(t, map[string]layout{
		"one namespace": {files: files{"c/Chart.yaml": "name: c", "k8s/a.yaml": pod("a")}, answers: oneNamespace, notes: list("c,k8s (Pod a) SAME")},
		"a Unit exists": {files: files{"c/Chart.yaml": "name: c"}, answers: oneNamespace, notes: list("c SAME"),
			existing: []scaffold.Unit{{Environment: "dev", Name: "c", Kind: releaseKind, SourcePath: "c", KubeContext: "c", Namespace: "shop"}}},
		"the manifests name the namespace": {files: fixed, notes: list("k8s (Pod a) SAME")},
		"two clusters":                     {files: fixed, answers: &Answers{KubeContexts: list("{environment}")}, units: list("shop k8s in x")},
		"a prefix": {files: files{"b/kustomization.yaml": "resources: [a.yaml]", "b/a.yaml": pod("a"), "dev/kustomization.yaml": "resources: [../b]",
			"prod/kustomization.yaml": "{resources: [../b], namePrefix: p-}"}, answers: oneNamespace,
			units: list("dev: shop dev in shop", "prod: shop prod in shop")},
		"an object of the cluster":  {files: files{"k8s/a.yaml": pod("a") + manifest("v1", "ClusterRole", "name: a")}, notes: list("k8s (ClusterRole a) SAME")},
		"a shared definition":       {files: files{"k8s/a.yaml": pod("a") + manifest("v1", "CustomResourceDefinition", "name: a")}, units: list("shop k8s")},
		"a chart and its manifests": {files: files{"c/Chart.yaml": "name: web", "k8s/a.yaml": deployment}, units: list("web c"), notes: list("k8s (like c) SAME-WORKLOAD")},
		"the chart is excluded":     {files: files{"c/Chart.yaml": "name: web", "k8s/a.yaml": deployment}, exclude: list("c"), units: list("shop k8s")},
		"another object in common": {files: files{"a/a.yaml": pod("a") + manifest("v1", "Service", "name: s"), "b/b.yaml": pod("b") + manifest("v1", "Service", "name: s")},
			units: list("a a", "b b"), notes: list("b SHARED")},
	})
}

func TestOneApplicationIsDeployedOnce(t *testing.T) {
	t.Parallel()
	runs := func(kind, name string) string {
		return manifest("apps/v1", kind, "name: "+name) + "spec: {containers: [{image: acme/shop}]}\n"
	}
	chart := files{"Dockerfile": "", "c/Chart.yaml": "name: c", "c/values.yaml": standardValues}
	with := func(more files) files {
		maps.Copy(more, chart)
		return more
	}
	checkLayouts(t, map[string]layout{
		"manifests beside a chart": {files: with(files{"a/a.yaml": runs("Deployment", "a")}),
			units: list("c c image=shop-image", "shop-image"), notes: list("a (like c) SAME-IMAGE", "c (image) ASSUMED")},
		"before the cluster is known": {files: with(files{"a/a.yaml": runs("Deployment", "a")}), answers: &Answers{},
			notes: list("a (like c) SAME-IMAGE", "c (image) ASSUMED")},
		"both on request": {files: with(files{"a/a.yaml": runs("Deployment", "a")}), assignments: list("a:dev,prod"),
			units: list("a a acme/shop=shop-image", "c c image=shop-image", "shop-image"), notes: list("c (image) ASSUMED")},
		"a Job beside a chart": {files: with(files{"a/a.yaml": runs("Job", "a")}),
			units: list("a a acme/shop=shop-image", "c c image=shop-image", "shop-image"), notes: list("c (image) ASSUMED")},
		"a server and its worker": {files: files{"Dockerfile": "", "a/a.yaml": runs("Deployment", "a"), "b/b.yaml": runs("Deployment", "b")},
			units: list("a a acme/shop=shop-image", "b b acme/shop=shop-image", "shop-image")},
		"those of the environments win": {files: with(files{"dev/a.yaml": runs("Deployment", "a"), "prod/a.yaml": runs("Deployment", "a")}),
			units: list("dev: shop dev acme/shop=shop-image", "prod: shop prod acme/shop=shop-image", "shop-image"),
			notes: list("c (like dev),c (like prod) SAME-IMAGE")},
	})
}

func TestMissingAnswers(t *testing.T) {
	t.Parallel()
	l := layout{files: files{"a $b/Dockerfile": "", "c/Chart.yaml": "name: app", "c/values.yaml": standardValues},
		answers: &Answers{Registries: list("@prod:r.io"), KubeContexts: list(":a:b"), Namespaces: list("{environment}")}}
	p := propose(t, l.survey(t))
	want := []Pending{
		{"a $b/Dockerfile", "gitopsctr create unit a-b-image -e dev --kind OciImages --source-path 'a $b'"},
		{"c", "gitopsctr create unit app -e dev --kind HelmRelease --source-path c --image a-b-image --kube-context :a:b --namespace dev"},
		{"a $b/Dockerfile", "gitopsctr create unit a-b-image -e prod --kind OciImages --source-path 'a $b' --registry r.io"},
		{"c", "gitopsctr create unit app -e prod --kind HelmRelease --source-path c --image a-b-image --kube-context :a:b --namespace prod"},
	}
	if diff := gocmp.Diff(want, p.Pending); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if len(p.Units) > 0 || !slices.Equal(p.Missing, []*Flag{registryFlag}) {
		t.Errorf("want only --registry to be missing, and no Unit; got %v and %v", p.Missing, p.Units)
	}
}

func TestPromotedEnvironmentsGetTheSameImageUnit(t *testing.T) {
	t.Parallel()
	s := Survey{Repository: files{"Dockerfile": ""}.scan(), Project: "shop", Answers: allAnswers,
		Environments: []Environment{{Name: "a", Sources: list("b")}, {Name: "b", Sources: list("c")}, {Name: "c"}, {Name: "d"}}}
	got := ""
	for _, u := range propose(t, s).Units {
		got += u.Environment + ":" + u.Dockerfile + " "
	}
	if want := "c:Dockerfile b:Dockerfile a:Dockerfile d:Dockerfile "; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}
