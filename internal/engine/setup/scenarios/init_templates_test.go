package scenarios

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

const (
	environments = "deployment/environments/"
	templates    = "deployment/stack-templates/"
)

// chartService returns the steps that add a Dockerfile, and a chart with a values file for some environments.
func chartService(name string, withValues ...string) string {
	steps := strings.ReplaceAll("write services/NAME/Dockerfile FROM scratch; write charts/NAME/Chart.yaml {apiVersion: v2, name: NAME, version: 1.0.0}; "+
		"write charts/NAME/values.yaml image: {repository: acme/NAME, tag: old}; ", "NAME", name)
	for _, environment := range withValues {
		steps += "write charts/" + name + "/values-" + environment + ".yaml replicas: 2; "
	}
	return steps
}

// commitAll also commits the files that a command has written.
func commitAll(w *enginetest.World, _ string) {
	for file, text := range worktreeFiles(w) {
		w.Write(file, text)
	}
	w.Do("push")
}

func TestInitDescribesAnApplicationOnce(t *testing.T) {
	const (
		answers = " --registry r.test/{environment} --namespace shop --kube-context @dev:lab --kube-context @prod:live"
		first   = "init --promote-from prod=dev --action acme/gitopsctr@v1" + answers
		adopted = first + "; commit-all; "
		region  = "init --environments us --promote-from us=dev" + answers + " --kube-context @us:west"
		dev     = environments + "dev/environment.yaml"
		prod    = environments + "prod/environment.yaml"
		us      = environments + "us/environment.yaml"
	)
	enginetest.Table{
		Worktree: true,
		Steps: map[string]enginetest.Step{"commit-all": commitAll, "same-workflow": func(w *enginetest.World, _ string) {
			written := w.Read(newWorkflow)
			w.Do("create workflow --force")
			if diff := cmp.Diff(w.Read(newWorkflow), written); diff != "" {
				w.T.Errorf("the workflow differs (-create +init):\n%s", diff)
			}
		}},
		Given: emptyRepo + chartService("api", "dev", "prod") + "push",
		Rows: []enginetest.Row{{
			Name:     "one template, and one name in each Environment",
			Succeeds: first,
			Then: `omits /units/; omits /stacks/; cat ` + dev + `; stdout stacks: [api] parameters: kube-context: lab; omits changeGate
				cat ` + templates + `api.yaml; stdout {name: kube-context, type: string}; stdout values-${{ environment }}.yaml; omits existing
				validate; same-workflow; ` + first + "; stderr DONE 0 files",
		}, {
			Name:     "a new environment does not inherit the cluster that all others share",
			Succeeds: "init --no-workflow --environments dev,prod --registry r.test --namespace shop-{environment} --kube-context main",
			Then: "omits /stacks/; validate; create environment us; set " + us + " spec.stacks [api]; ! validate; " +
				`stderr has no value for the parameter "kube-context"`,
		}, {
			Name:     "another difference is an override",
			Given:    "remove charts/api/values-dev.yaml",
			Succeeds: first,
			Then:     "cat " + environments + "prod/stacks/api.yaml; stdout overrides: chart: valuesFiles: [values-prod.yaml]; cat " + dev + "; stdout stacks: [api]",
		}, {
			Name:     "neither a new environment nor a new service is marked as existing",
			Given:    "write .github/workflows/old.yml run: helm upgrade --install api charts/api; " + adopted + chartService("web") + adopted,
			Succeeds: region,
			Then: "validate --verbose " + dev + "; stdout name: chart spec: existing: true source: path: charts/api; stdout # web/chart; validate --verbose " + us +
				"; stdout # web/chart; omits existing: true; validate --verbose " + environments + "us/stacks/api.yaml; stdout # api/chart; omits existing: true",
		}, {
			Name:     "a later service is one template",
			Given:    adopted + chartService("web", "dev", "prod") + "push",
			Succeeds: first,
			Then: "stdout " + templates + "web.yaml; omits /units/; omits /stacks/; omits new environments; cat " + prod +
				"; stdout stacks: [api, web]; validate",
		}, {
			Name: "a later region lists the edited template",
			Given: adopted + "write charts/api/all.yaml a: 1; write charts/api/values-us.yaml replicas: 3; set " + templates +
				`api.yaml spec.unitTemplates.chart.spec.valuesFiles [all.yaml, "values-${{ environment }}.yaml"]
				set ` + templates + "api.yaml spec.unitTemplates.chart.spec.values.debug true; push",
			Succeeds: region,
			Then:     "omits /units/; omits /stacks/; cat " + us + "; stdout stacks: [api] parameters: kube-context: west; validate",
		}, {
			Name:     "a later region without a values file",
			Given:    adopted,
			Succeeds: region,
			Then:     "omits /units/; cat " + environments + "us/stacks/api.yaml; stdout valuesFiles: null; validate; omits no values file",
		}, {
			Name:      "a later region gets no part of an application without an answer, and then gets its name",
			Given:     chartService("web", "dev", "prod", "us") + adopted,
			LeavesOut: "init --verbose --environments us" + answers,
			Says:      "FOUND charts/api",
			Then:      "omits /units/; omits /stacks/; omits create unit; commit-all",
			Allows: "write charts/api/values-us.yaml a: 1; " + region + "; omits /units/; omits /stacks/; cat " + us +
				"; stdout parameters: {kube-context: west} stacks: [api, web]; validate",
		}, {
			Name: "a later region lacks a parameter that the team has added",
			Given: adopted + "set " + templates + "api.yaml spec.parameters [{name: kube-context, type: string}, {name: zone, type: string}]; " +
				"set " + dev + " spec.parameters.zone a; set " + prod + " spec.parameters.zone b; write charts/api/values-us.yaml a: 1; push",
			LeavesOut: region,
			Says:      `us: does not get the Stack api…has no value for the parameter "zone"`,
			Allows:    "set " + us + " spec.parameters {zone: c, kube-context: west}; " + region + "; cat " + us + "; stdout stacks; validate",
		}, {
			Name:     "direct Units stay the form of a project",
			Given:    "init --no-workflow -e dev --registry r.test --namespace shop --kube-context lab; commit-all; " + chartService("web") + "push",
			Succeeds: "init --no-workflow --environments dev,prod" + answers,
			Then:     "stdout prod/units/api.yaml; stdout prod/units/web.yaml; omits stack-templates",
		}, {
			Name:     "a root stays a direct Unit",
			Given:    roots("infra/dev/db", "infra/prod/db"),
			Succeeds: first,
			Then:     "stdout prod/units/db.yaml; stdout " + templates + "api.yaml; cat " + environments + "prod/units/db.yaml; omits variables; omits # Additional",
		}},
	}.Run(t)
}

// TestTemplatesExpandToTheDirectUnits draws repositories, and runs init twice in each: once as it is, and once beside a direct Unit of an
// application, which makes init write direct Units. Then it adds an environment to both.
func TestTemplatesExpandToTheDirectUnits(t *testing.T) {
	enginetest.OnlyGit(t)
	start := enginetest.New(t)
	start.Do(emptyRepo + "write gitopsctr.yaml {apiVersion: gitopsctr.io/v1, kind: Project, metadata: {name: shop}, spec: {effectLease: null}}; push")
	for seed := range hosttest.Sized[uint64](t, 1, 6, 40) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			files, answers := drawRepository(rand.New(rand.NewPCG(seed, 0)))
			t.Log(files, answers)
			shared, direct := start.Fork(t), start.Fork(t)
			shared.Do(files)
			direct.Do(files + "write " + environments + "shared/environment.yaml " +
				"{apiVersion: gitopsctr.io/v1, kind: Environment, metadata: {name: shared}, spec: {}}; " +
				"create unit other -e shared --kind OciImages --registry r.test --source-path none")
			for _, names := range [][]string{{"dev", "staging", "prod"}, {"dev", "staging", "prod", "qa"}} {
				for _, w := range []*enginetest.World{shared, direct} {
					w.Do("init --no-workflow --environments " + strings.Join(names, ",") + answers + "; validate")
					commitAll(w, "")
				}
				shared.Do("cat " + templates + "api.yaml")
				for _, name := range names {
					if diff := cmp.Diff(deployedSpecs(direct, name), deployedSpecs(shared, name)); diff != "" {
						t.Errorf("the Units of %s differ (-direct +expanded):\n%s", name, diff)
					}
				}
			}
		})
	}
}

// drawRepository returns the steps that write the services api and web, and the answers for them.
func drawRepository(random *rand.Rand) (steps, answers string) {
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	names := []string{"dev", "staging", "prod", "qa"}
	steps = chartService("api") + pick("", "write .github/workflows/old.yml run: helm upgrade; ")
	for _, name := range names {
		file := pick("values-"+name, "values-"+name, "values-"+name, "envs/"+name, strings.Replace(name, "prod", "production", 1), "unrelated")
		steps += "write charts/api/" + file + ".yaml " + pick("a: 1", "a: 1", "a: 1", "image: {registry: q.test, repository: acme/api, tag: x}") + "; "
	}
	if pick("chart", "overlays") == "chart" {
		steps += chartService("web", names[random.IntN(len(names)):]...)
	} else {
		steps += "write services/web/Dockerfile FROM scratch; write k8s/web/base/kustomization.yaml resources: [pod.yaml]; write k8s/web/base/pod.yaml " +
			"{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: acme/web}]}}; "
		for _, name := range slices.Delete(slices.Clone(names), 1, 1+random.IntN(2)) {
			steps += "write k8s/web/" + name + "/kustomization.yaml resources: [../base]; "
		}
	}
	answers = " --registry " + pick("r.test/devices", "r.test/{environment}", "r.test/a --registry @prod:p.test/b") +
		" --kube-context " + pick("lab", "dev-{environment}", "lab --kube-context @prod:live", "{environment} --kube-context charts/api@dev:old") +
		" --namespace " + pick("{environment}", "shop-{environment} --namespace @staging:next")
	return steps, answers
}

// deployedSpecs returns the specs of an environment's Units as sorted JSON texts. The images have the names of direct Units, and a mark
// that is false is left out.
func deployedSpecs(w *enginetest.World, environment string) (specs []string) {
	add := func(text string) {
		n, err := document.Decode("unit.yaml", []byte(text))
		w.Check(err)
		spec := n.Get("spec")
		if !document.As[bool](spec.Get("existing")) {
			spec = spec.Without("existing")
		}
		specs = append(specs, strings.ReplaceAll(string(document.CanonicalJSON(spec)), `/image"`, `-image"`))
	}
	files := worktreeFiles(w)
	for _, file := range slices.Sorted(maps.Keys(files)) {
		switch rest, inside := strings.CutPrefix(file, environments+environment+"/"); {
		case !inside:
		case strings.HasPrefix(rest, "units/"):
			add(files[file])
		default:
			w.Do("validate --verbose " + file)
			for _, text := range strings.Split(w.Stdout, "---\n")[1:] {
				add(text)
			}
		}
	}
	slices.Sort(specs)
	return specs
}
