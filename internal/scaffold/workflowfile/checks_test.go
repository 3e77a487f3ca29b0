package workflowfile

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/driver/vitebundle"
)

const (
	apiImage    = "OciImages source: {path: api}, build: {dockerfile: api/Dockerfile, platform: a/b}"
	cachedImage = "OciImages source: {path: big}, build: {dockerfile: big/Dockerfile, platform: a/b}"
	site        = "ViteOciBundle source: {path: web}"
	plainRoot   = "Terraform source: {path: a}, terraform: {backend: {}, variables: {}, observeOutputs: []}"
)

// buildingWorkflow returns the workflow for the Units of dev and prod.
func buildingWorkflow(t *testing.T, dev, prod []string) Workflow {
	t.Helper()
	tree := sourceTree{fstest.MapFS{
		"api/Dockerfile.build.yaml": {Data: []byte("cacheFrom: [r.test/api]")},
		"gha/Dockerfile.build.yaml": {Data: []byte(`cacheTo: ["type=gha,mode=max"]`)},
		"big/Dockerfile.build.yaml": {Data: []byte(`cacheTo: ["type=registry,ref=r.test/cache,mode=max"]`)},
	}}
	drivers := driver.NewRegistry(ociimages.New(ociimages.Options{}), terraform.New(terraform.Options{}), vitebundle.New(vitebundle.Options{}))
	w := New(tree, drivers, []Environment{environmentOf(t, "dev", dev...), environmentOf(t, "prod", prod...)})
	w.Branch = "main"
	return w
}

func TestPullRequestsBuildEachImageInOneEnvironment(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		dev, prod, promoted []string
		want                string
	}{
		"no build":           {dev: []string{plainRoot}},
		"a copy":             {prod: []string{"OciImages copy: r.test/a@sha256:0"}},
		"the same image":     {dev: []string{apiImage}, prod: []string{apiImage}, want: "matrix.environment == 'dev'"},
		"a site":             {prod: []string{site}, want: "matrix.environment == 'prod'"},
		"one build each":     {dev: []string{apiImage}, prod: []string{site}, want: `contains(fromJSON('["dev","prod"]'), matrix.environment)`},
		"a promotion target": {dev: []string{apiImage}, prod: []string{apiImage}, promoted: []string{"dev"}, want: "matrix.environment == 'prod'"},
	} {
		w := buildingWorkflow(t, test.dev, test.prod)
		w.Promoted = test.promoted
		steps := jobsOf(t, w)["check"].Steps
		got, _ := steps[len(steps)-1].With["build-images"].(string)
		if test.want != "" {
			test.want = "${{ github.event_name == 'pull_request' && env.TRUSTED == 'true' && " + test.want + " }}"
		}
		if got = strings.Join(strings.Fields(got), " "); got != test.want {
			t.Errorf("%s: want %q, got %q", name, test.want, got)
		}
	}
}

func TestNewWorkflowCanWriteALayerCache(t *testing.T) {
	t.Parallel()
	w := buildingWorkflow(t, []string{cachedImage}, []string{apiImage})
	text, _ := updated(t, w, "")
	wantInJob(t, text, "deploy-dev", "-qemu", "docker/setup-buildx-action", "/host@")
	wantInJob(t, text, "deploy-prod", "-buildx")
	if setup := strings.Join(w.Setup(), "\n"); !strings.Contains(setup, "dev need steps for a docker login that can write the layer cache r.test/cache") {
		t.Errorf("want the login for the cache in:\n%s", setup)
	}
	text, _ = updated(t, buildingWorkflow(t, []string{cachedImage, plainRoot}, nil), text)
	wantInJob(t, text, "deploy-dev", "setup-opentofu") // the host variant was not the team's choice
}

func TestRunnerCacheIsAdvisedItsToken(t *testing.T) {
	t.Parallel()
	w := buildingWorkflow(t, []string{strings.ReplaceAll(cachedImage, "big", "gha")}, []string{cachedImage})
	fresh, _ := updated(t, w, "")
	with := func(line string) string {
		return edit(t, fresh, "operation: deliver\n          environment: dev\n", "operation: deliver\n          environment: dev\n          "+line+"\n")
	}
	for existing, want := range map[string]string{
		fresh:                            "driver-env: ACTIONS_RUNTIME_TOKEN, ",
		with("driver-env: GITHUB_TOKEN"): "driver-env: GITHUB_TOKEN, ACTIONS_RUNTIME_TOKEN, ",
	} {
		notes := w.MissingParts("w.yml", []byte(existing))
		if len(notes) != 1 || !strings.HasPrefix(notes[0].Examples[0], want) {
			t.Fatalf("want one note with %q, got %+v", want, notes)
		}
		followed, _ := updated(t, w, with(notes[0].Examples[0]))
		if left := w.MissingParts("w.yml", []byte(followed)); len(left) > 0 {
			t.Errorf("want no note once the line is added, got %+v", left)
		}
	}
}

func TestUpdateOnlyNamesThePartsOfANewWorkflow(t *testing.T) {
	t.Parallel()
	cached := buildingWorkflow(t, []string{cachedImage}, nil)
	complete, _ := updated(t, cached, "")
	inContainer, _ := updated(t, buildingWorkflow(t, []string{apiImage}, nil), "")
	without := func(pattern string) string { return regexp.MustCompile(pattern).ReplaceAllString(complete, "") }
	const builds = `(?s) *build-images: .*?\}\}\n`
	for name, test := range map[string]struct {
		existing string
		prod     []string
		// want is a part of the only note, or "".
		want string
	}{
		"a new file":             {existing: complete},
		"no trigger":             {existing: without(` *types: .*\n`), want: "types: [opened, synchronize, reopened, edited]"},
		"the team's triggers":    {existing: edit(t, complete, ", edited]", "]")},
		"no builds":              {existing: without(builds), want: "build-images: |-\n  ${{ github.event_name == 'pull_request'\n  && env.TRUSTED"},
		"builds are turned off":  {existing: edit(t, without(builds), "          drift-issue:", "          build-images: false\n          drift-issue:")},
		"a build in a later one": {existing: complete, prod: []string{apiImage}, want: `["dev","prod"]`},
		"no builder":             {existing: without(`.*Set up Buildx.*\n.*\n`), want: "uses: docker/setup-buildx-action@v4"},
		"the container":          {existing: inContainer, want: "--action gitopsctr/gitopsctr/host@v1"},
	} {
		w := buildingWorkflow(t, []string{cachedImage}, test.prod)
		if text, _ := updated(t, w, test.existing); text != test.existing {
			t.Errorf("%s: want the file unchanged, got:\n%s", name, text)
		}
		notes, got := w.MissingParts("w.yml", []byte(test.existing)), ""
		for _, note := range notes {
			got += fmt.Sprintln(note, note.Examples)
		}
		if len(notes) != min(len(test.want), 1) || !strings.Contains(got, test.want) {
			t.Errorf("%s: want %q, got %q", name, test.want, got)
		}
	}
}

func TestPlanOfAPromotionBuildsNothing(t *testing.T) {
	t.Parallel()
	w := buildingWorkflow(t, []string{apiImage}, []string{apiImage})
	existing, _ := updated(t, w, "")
	w.Promoted = []string{"prod"}
	text, _ := updated(t, w, existing)
	wantInJob(t, text, "check", "build-images")
	wantInJob(t, text, "plan-promotion", "-build-images", "operation: deliver")
}
