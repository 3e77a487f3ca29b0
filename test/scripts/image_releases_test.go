//go:build !light

package scripts

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// TestEnvironmentsRunTheTestedImage draws releases, rebuilds, hotfixes and rollbacks of one image over three environments with the same
// documents. No two builds give the same image. After each step, every environment must run the build that a ledger has for it.
func TestEnvironmentsRunTheTestedImage(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	for i := range hosttest.Sized[uint64](t, 0, 2, 16) {
		seed := *editSeed + i
		isShared, isStack := seed%2 == 0, seed/2%2 == 0
		t.Run(fmt.Sprintf("seed %d, shared repository %t, Stack %t", seed, isShared, isStack), func(t *testing.T) {
			t.Parallel()
			p := newImagePipeline(t, isShared, isStack)
			random := rand.New(rand.NewPCG(seed, 0))
			p.release()
			p.promote("staging")
			p.promote("prod")
			for range hosttest.Sized(t, 0, 8, 14) {
				p.drawStep(random)
			}
			for _, environment := range imageStages[1:] {
				p.gitopsctr("verify -e " + environment)
			}
		})
	}
}

// TestRebuildInProductionOutlivesEarlierBuilds takes the steps of that property in an order that few seeds draw. staging gets dev's rebuild
// after prod has made a later one, and a rollback then returns to prod's own.
func TestRebuildInProductionOutlivesEarlierBuilds(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	p := newImagePipeline(t, true, true)
	promoteAll := func() {
		p.promote("staging")
		p.promote("prod")
	}
	p.release()
	promoteAll()
	p.rebuild("dev")
	p.rebuild("prod")
	promoteAll()
	p.rebuild("dev")
	promoteAll()
	p.rollBack("prod")
}

var imageStages = []string{"dev", "staging", "prod"}

// An imageBuild is an entry of the ledger: one run of docker build.
type imageBuild struct {
	// code is the content of the application, from the commit. step is the number of the step that built it.
	code, commit string
	step         int
}

// An imagePipeline takes the steps, and keeps the ledger.
type imagePipeline struct {
	*editedRepository
	// state has a file for each environment, with the image that its Unit app has deployed.
	state string
	// service is the name of the image's service, and imageUnit that of its Unit.
	service, imageUnit string
	steps              []string
	// runs has the build of each environment. before has its previous one, if its last change was a promotion or a hotfix.
	runs, before map[string]imageBuild
	// digests has the digest of each build that was seen live, by its step.
	digests map[int]string
	// lastStep is the second in which the last step ended.
	lastStep int64
}

func newImagePipeline(t *testing.T, isShared, isStack bool) *imagePipeline {
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	p := &imagePipeline{editedRepository: &editedRepository{t: t, dir: t.TempDir(), remote: gittest.Bare(t)}, state: t.TempDir(),
		service: "app", imageUnit: "image", runs: map[string]imageBuild{}, before: map[string]imageBuild{}, digests: map[int]string{}}
	gittest.Program(t, filepath.Join(p.state, "docker"), "#!/bin/sh\nexec fake-docker \"$@\"\n")
	p.env = []string{"PATH=" + p.state + string(filepath.ListSeparator) + os.Getenv("PATH"), "HOME=" + t.TempDir(), "FAKE_DOCKER=" + p.state,
		shortcutVariable + "=1", hosttest.LazyGC, hosttest.OneProcessor()}
	gittest.Clone(t, p.dir, p.remote)
	const (
		document = "{apiVersion: %sgitopsctr.io/v1, kind: %s, metadata: {name: %s}, spec: %s}"
		template = "%s: {apiVersion: unit.gitopsctr.io/v1, kind: %s, spec: %s}"
	)
	image := func(environment string) string {
		if isShared {
			environment = "shared"
		}
		return fmt.Sprintf(`{source: {path: code}, build: {dockerfile: code/Dockerfile, platform: linux/amd64},
  publish: {targets: {main: {type: registry, repository: "%s/%s/app"}}}}`, server.Listener.Addr(), environment)
	}
	app := fmt.Sprintf(`{commands: {apply: 'printf %%s "$IMAGE" > %s/$GITOPSCTR_ENVIRONMENT'}, inputs: {IMAGE: {fromArtifact:
  {unit: image, name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, pointer: /images/main/uri}}}}`, p.state)
	p.write("gitopsctr.yaml", fmt.Sprintf(document, "", "Project", "shop", "{effectLease: null}"))
	p.write("code/Dockerfile", "FROM scratch\nCOPY code/version /")
	if isStack {
		p.service, p.imageUnit = "shop", "shop/image"
		units := fmt.Sprintf(template, "image", "OciImages", image("${{ environment }}")) + ", " + fmt.Sprintf(template, "app", "Command", app)
		p.write("deployment/stack-templates/shop.yaml",
			fmt.Sprintf(document, "", "StackTemplate", "shop", "{interpolate: true, unitTemplates: {"+units+"}}"))
	}
	for i, environment := range imageStages {
		dir, rules := "deployment/environments/"+environment, "{}"
		if i > 0 {
			rules = "{promotion: {allowedSources: [" + imageStages[i-1] + "]}, policy: {promote: proven}}"
		}
		p.write(dir+"/environment.yaml", fmt.Sprintf(document, "", "Environment", environment, rules))
		if isStack {
			p.write(dir+"/stacks/shop.yaml", fmt.Sprintf(document, "", "Stack", "shop", "{template: shop}"))
			continue
		}
		p.write(dir+"/units/image.yaml", fmt.Sprintf(document, "unit.", "OciImages", "image", image(environment)))
		p.write(dir+"/units/app.yaml", fmt.Sprintf(document, "unit.", "Command", "app", app))
	}
	return p
}

// drawStep takes one step. It prefers the promotions that have something to decide.
func (p *imagePipeline) drawStep(random *rand.Rand) {
	steps := []func(){p.release, func() { p.rebuild("dev") }, func() { p.rebuild(imageStages[random.IntN(3)]) },
		func() { p.hotfix(imageStages[1+random.IntN(2)]) }}
	for i, environment := range imageStages[1:] {
		if p.runs[environment] != p.runs[imageStages[i]] {
			steps = append(steps, slices.Repeat([]func(){func() { p.promote(environment) }}, 3)...)
		}
		if p.before[environment] != (imageBuild{}) {
			steps = append(steps, func() { p.rollBack(environment) })
		}
	}
	steps[random.IntN(len(steps))]()
}

func (p *imagePipeline) release() {
	p.begin("release")
	build := p.commitCode("main")
	p.gitopsctr("converge -e dev --yes")
	p.expect("dev", build, imageBuild{})
}

func (p *imagePipeline) rebuild(environment string) {
	p.begin("rebuild " + environment)
	p.gitopsctr("reconcile --rebuild --yes -e " + environment + " --unit " + p.imageUnit)
	p.gitopsctr("converge --yes -e " + environment)
	build := p.runs[environment]
	build.step = len(p.steps)
	p.expect(environment, build, imageBuild{})
}

// promote releases the code of the previous stage. The same code gets its image only if that was built later.
func (p *imagePipeline) promote(environment string) {
	p.begin("promote " + environment)
	log := p.gitopsctr("promote --converge --yes --allow-older-source -e " + environment + " --service " + p.service)
	has, offered := p.runs[environment], p.runs[imageStages[slices.Index(imageStages, environment)-1]]
	brings := has.code != offered.code || has.step < offered.step
	if announces := regexp.MustCompile(`BRINGS +\S*image: \S+@` + p.digests[offered.step]).MatchString(log); announces != brings {
		p.t.Fatalf("after %q, want a BRINGS line for the image: %t\n%s", p.steps, brings, log)
	}
	if !brings {
		p.expect(environment, has, p.before[environment])
		return
	}
	p.expect(environment, offered, has)
}

func (p *imagePipeline) hotfix(environment string) {
	p.begin("hotfix " + environment)
	has, branch := p.runs[environment], fmt.Sprint("hotfix-", len(p.steps))
	gittest.Run(p.t, p.dir, "checkout", "--quiet", "-b", branch, has.commit)
	build := p.commitCode(branch)
	gittest.Run(p.t, p.dir, "checkout", "--quiet", "main")
	command := "promote --converge --yes -e " + environment + " --service " + p.service + " --hotfix " + branch
	blocked, _ := p.try(command)
	code := regexp.MustCompile(p.imageUnit + `:[0-9a-f]{16}`).FindString(blocked)
	if code == "" {
		p.t.Fatalf("after %q, want an approval code:\n%s", p.steps, blocked)
	}
	p.gitopsctr(command + " --approve " + code)
	p.expect(environment, build, has)
}

func (p *imagePipeline) rollBack(environment string) {
	p.begin("roll back " + environment)
	p.gitopsctr("rollback --to previous --reason bad --converge --yes -e " + environment + " --service " + p.service)
	p.gitopsctr("lift-hold -e " + environment)
	p.gitopsctr("converge --yes -e " + environment)
	p.expect(environment, p.before[environment], imageBuild{})
}

// begin starts a step in a second of its own, because Receipts have no finer times.
func (p *imagePipeline) begin(step string) {
	p.steps = append(p.steps, step)
	hosttest.Await(p.t, "the next second", func() bool { return time.Now().Unix() > p.lastStep })
}

// commitCode pushes new code to a branch, and returns the build that the step must make of it.
func (p *imagePipeline) commitCode(branch string) imageBuild {
	build := imageBuild{code: fmt.Sprint("code-", len(p.steps)), step: len(p.steps)}
	p.write("code/version", build.code)
	gittest.Commit(p.t, p.dir, "Write "+build.code)
	gittest.Run(p.t, p.dir, "push", "--quiet", "origin", "HEAD:refs/heads/"+branch)
	build.commit = gittest.Run(p.t, p.dir, "rev-parse", "HEAD")
	return build
}

// try runs a command, whose builds get a file that names the step, and returns its log.
func (p *imagePipeline) try(command string) (log string, _ error) {
	file := filepath.Join(p.state, "output")
	_, err := p.run(".", "sh", "-c", fmt.Sprintf("FAKE_DOCKER_SALT=step-%d exec gitopsctr %s > '%s' 2>&1", len(p.steps), command, file))
	data, readErr := os.ReadFile(file)
	p.check(readErr)
	return string(data), err
}

func (p *imagePipeline) gitopsctr(command string) (log string) {
	p.t.Helper()
	log, err := p.try(command)
	if err != nil {
		p.t.Fatalf("after %q: %v%s", p.steps, err, log)
	}
	return log
}

// expect ends a step. It writes an environment's build to the ledger, and compares the live image of each environment with its entry.
func (p *imagePipeline) expect(changed string, build, before imageBuild) {
	p.t.Helper()
	p.runs[changed], p.before[changed], p.lastStep = build, before, time.Now().Unix()
	for environment, want := range p.runs {
		uri, err := os.ReadFile(filepath.Join(p.state, environment))
		p.check(err)
		repository, digest, _ := strings.Cut(string(uri), "@")
		if p.digests[want.step] == "" {
			p.digests[want.step] = digest
		}
		isOwn := strings.HasSuffix(repository, "/shared/app") || strings.HasSuffix(repository, "/"+environment+"/app")
		if got := p.contentOf(string(uri)); got != fmt.Sprintf("%s step-%d", want.code, want.step) || digest != p.digests[want.step] || !isOwn {
			p.t.Fatalf("after %q, want %s to run %s of step %d, got %s in %s", p.steps, environment, want.code, want.step, got, uri)
		}
	}
}

// contentOf pulls an image, and returns its code and the step that built it.
func (p *imagePipeline) contentOf(uri string) string {
	ref, err := name.NewDigest(uri)
	p.check(err)
	image, err := remote.Image(ref)
	p.check(err)
	content := mutate.Extract(image)
	defer func() { p.check(content.Close()) }()
	var code, step string
	for archive := tar.NewReader(content); ; {
		entry, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return code + " " + step
		}
		p.check(err)
		data, err := io.ReadAll(archive)
		p.check(err)
		switch {
		case entry.Name == "version":
			code = strings.TrimSpace(string(data))
		case strings.HasPrefix(entry.Name, "step-"):
			step = entry.Name
		}
	}
}
