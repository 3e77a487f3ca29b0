package scaffold

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/command"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/driver/vitebundle"
)

type sourceTree struct{ fstest.MapFS }

func (sourceTree) ID(string) string                { return "" }
func (sourceTree) Real(path string) (string, bool) { return path, true }

func TestNewWorkflow(t *testing.T) {
	t.Parallel()
	tree := sourceTree{fstest.MapFS{
		".nvmrc":                    {Data: []byte("22")},
		"pinned/.terraform-version": {Data: []byte("1.11.4")},
		"db/go.mod":                 {},
		"db/up.sh":                  {Data: []byte("# needs no python\ngo run .")},
	}}
	drivers := driver.NewRegistry(command.New(command.Options{}), &kubernetes.Driver{}, ociimages.New(ociimages.Options{}),
		terraform.New(terraform.Options{}), vitebundle.New(vitebundle.Options{}))
	const (
		module    = "terraform: {backend: {}, variables: {}, observeOutputs: []}"
		manifests = "KubernetesManifests source: {path: k}, materialize: {type: plain}, delivery: "
	)
	for name, test := range map[string]struct {
		// units are KIND SPEC. want has a part of each step between the checkout and the end of the Action's step.
		units, want []string
	}{
		"Terraform alone stays in the container": {[]string{"Terraform source: {path: a}, " + module}, []string{"gitopsctr@"}},
		"the host gets the container's tool": {[]string{"Terraform source: {path: a}, prepare: [make], " + module},
			[]string{"setup-opentofu", "host@"}},
		"a pinned tool is downloaded": {[]string{"Terraform source: {path: pinned}, prepare: [make], " + module}, []string{"host@"}},
		"a script is read": {[]string{"Command source: {path: db}, commands: {apply: sh up.sh}"},
			[]string{"go-version-file:db/go.mod", "host@"}},
		"pnpm needs Node.js": {[]string{"ViteOciBundle source: {path: web}, build: {commands: [cd x&&pnpm build]}"},
			[]string{"node-version-file:.nvmrc", "corepack", "host@"}},
		"a required version wins": {[]string{"ViteOciBundle source: {path: a}", `ViteOciBundle source: {path: b}, build: {nodeVersion: "24"}`},
			[]string{"node-version:24", "host@"}},
		"a site without a build": {[]string{"ViteOciBundle source: {path: a}, build: {commands: []}"}, []string{"gitopsctr@"}},
		"one platform":           {[]string{"OciImages source: {path: a}, build: {dockerfile: D, platform: a/b}"}, []string{"gitopsctr@"}},
		"several platforms": {[]string{"OciImages source: {path: a}, build: {dockerfile: D, platforms: [a/b, a/c]}"},
			[]string{"qemu", "buildx", "host@"}},
		"a kubeconfig":      {[]string{manifests + "{mode: direct, kubeContext: prod}"}, []string{"host@"}},
		"a cluster's token": {[]string{manifests + "{mode: direct, cluster: {server: https://k, token: T}}"}, []string{"gitopsctr@"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			steps := jobsOf(t, NewWorkflow(tree, drivers, []WorkflowEnvironment{environmentOf(t, "dev", test.units...)}))["deploy-dev"].Steps
			steps = steps[1 : len(steps)-1]
			if !slices.EqualFunc(steps, test.want, func(s step, want string) bool { return strings.Contains(fmt.Sprint(s), want) }) {
				t.Errorf("want steps with %q, got %v", test.want, steps)
			}
		})
	}
}

func TestJobsGetTheirOwnSecrets(t *testing.T) {
	t.Parallel()
	const unit = "Command commands: {apply: x}, secretEnv: "
	jobs := jobsOf(t, NewWorkflow(sourceTree{}, nil, []WorkflowEnvironment{
		environmentOf(t, "shared", unit+"{A: STATE}", unit+"{A: DNS}"),
		environmentOf(t, "dev", unit+"{A: GITHUB_APP-KEY, B: {fromOutput: {environment: shared, unit: u0, name: x}}}"),
		environmentOf(t, "prod"),
	}))
	want := map[string]string{"GITHUB_APP-KEY": "${{ secrets.GH_APP_KEY }}", "STATE": "${{ secrets.STATE }}"}
	if diff := cmp.Diff(want, jobs["deploy-dev"].Env); diff != "" {
		t.Errorf("dev (-want +got):\n%s", diff)
	}
	if prod, ok := jobs["deploy-prod"]; !ok || prod.Env != nil {
		t.Errorf("want a job without secrets for the empty environment, got %v", prod)
	}
	for _, id := range []string{"check", "manual"} {
		if diff := cmp.Diff([]string{"DNS", "GITHUB_APP-KEY", "STATE"}, slices.Sorted(maps.Keys(jobs[id].Env))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", id, diff)
		}
	}
}

func environmentOf(t *testing.T, name string, units ...string) WorkflowEnvironment {
	t.Helper()
	env := WorkflowEnvironment{Name: name, Units: map[string]WorkflowUnit{}}
	for i, text := range units {
		kind, spec, _ := strings.Cut(text, " ")
		u, err := resource.DecodeAuthoredUnit("unit.yaml",
			fmt.Appendf(nil, "{apiVersion: %s, kind: %s, metadata: {name: u%d}, spec: {%s}}", resource.UnitAPI, kind, i, spec))
		if err != nil {
			t.Fatal(err)
		}
		env.Units[u.Name] = WorkflowUnit{AuthoredUnit: u}
	}
	return env
}

type step struct {
	Uses, Run string
	With      map[string]string
}

type job struct {
	Env   map[string]string
	Steps []step
}

func jobsOf(t *testing.T, w Workflow) map[string]job {
	t.Helper()
	var workflow struct{ Jobs map[string]job }
	text, err := w.YAML()
	if err == nil {
		err = yaml.Unmarshal(text, &workflow)
	}
	if err != nil {
		t.Fatalf("%v:\n%s", err, text)
	}
	return workflow.Jobs
}
