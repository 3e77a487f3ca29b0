package vitebundle_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/name"
	ggcr "github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/random"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/bundle"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
	"github.com/gitopsctr/gitopsctr/internal/driver/vitebundle"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

const (
	hex      = "ce993b3bd9eb89e09e069b635f299ebed62b95055bb1faa9bfb947256ee53f04"
	revision = "5b81b70b1b3e751059f420ce99cb3ebbfe6824a7"
)

// A fixture is a source, a registry, and node and npm commands that are scripts: npm run build copies what the source has in built/.
type fixture struct {
	t                 *testing.T
	options           vitebundle.Options
	log               bytes.Buffer
	source, bin, host string
	// server is the registry; recorded are the artifacts of the last Receipt, and accept takes another result.
	server   *httptest.Server
	recorded map[string]*document.Node
	accept   bool
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	server := httptest.NewServer(ggcr.New(ggcr.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	f := &fixture{t: t, server: server, source: t.TempDir(), bin: t.TempDir(), host: strings.TrimPrefix(server.URL, "http://")}
	f.options.Env = []string{"PATH=" + f.bin + ":/usr/bin:/bin", "HOME=" + t.TempDir(), "CALLS=" + filepath.Join(f.bin, "calls"), "VITE_SECRET=no", "KEPT=yes"}
	f.tool("node", "echo v24.3.1")
	f.tool("npm", `echo "npm $* KEPT=$KEPT VITE_SECRET=$VITE_SECRET $(basename "$PWD")" >> "$CALLS"
[ "$1" != run ] || [ ! -e built ] || { rm -rf dist; cp -r built dist; }`)
	f.write("web/package-lock.json", "{}")
	f.write("web/built/index.html", "<!doctype html>\n")
	f.write("web/built/assets/app-1.js", "1\n")
	return f
}

func (f *fixture) tool(name, script string) {
	f.t.Helper()
	gittest.Program(f.t, filepath.Join(f.bin, name), "#!/bin/sh\n"+script+"\n")
}

func (f *fixture) write(path, text string) {
	f.t.Helper()
	path = filepath.Join(f.source, path)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) unit() driver.Unit {
	return f.with(fmt.Sprintf("{source: {path: web, revision: %s, inputHash: 'sha256:%s'}, build: {nodeVersion: '24'}, publish: {repository: %s/team/front, credentialProvider: null}}", revision, hex, f.host))
}

func (f *fixture) with(spec string) driver.Unit {
	f.t.Helper()
	n, err := document.Decode("unit.yaml", []byte(spec))
	if err != nil {
		f.t.Fatal(err)
	}
	return drivertest.Unit(driver.Unit{QualifiedName: "bundle", Spec: n, Checkout: driver.Checkout{Dir: f.source}, TempDir: f.t.TempDir(), Log: &f.log,
		Previous: driver.Previous{Recorded: f.recorded}, Mode: driver.Mode{AcceptNewResult: f.accept}})
}

func (f *fixture) reconcile() (driver.Result, error) {
	return vitebundle.New(f.options).Reconcile(f.t.Context(), f.unit())
}

func (f *fixture) calls() string {
	data, err := os.ReadFile(filepath.Join(f.bin, "calls"))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		f.t.Fatal(err)
	}
	return string(data)
}

func TestABundleIsBuiltOnce(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	plan, err := vitebundle.New(f.options).Plan(t.Context(), f.unit())
	if err != nil {
		t.Fatal(err)
	}
	if want := "Would build web with npm and Node.js 24:\n  push " + f.host + "/team/front:input-" + hex + "\n"; plan.Text != want || !plan.Changes.Any() || f.calls() != "" {
		t.Errorf("want the plan %q without a build, got %q, %v, %q", want, plan.Text, plan.Changes, f.calls())
	}
	first, err := f.reconcile()
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff("npm ci KEPT=yes VITE_SECRET= web\nnpm run build KEPT=yes VITE_SECRET= web\n", f.calls()); diff != "" {
		t.Errorf("calls (-want +got):\n%s", diff)
	}
	payload := first.Artifacts["frontend"].Get("bundle")
	uri := payload.Get("uri").Str()
	repository, digest, _ := strings.Cut(uri, "@")
	if repository != f.host+"/team/front" || payload.Fields()[0].Key != "uri" || payload.Get("artifactType").Str() != "application/vnd.gitopsctr.frontend.v1" {
		t.Errorf("artifact names %q in %v", uri, payload)
	}
	f.calledAgain(first)
	f.pulls(digest)
}

// calledAgain reconciles once more, which builds nothing and names the same bundle.
func (f *fixture) calledAgain(first driver.Result) {
	f.t.Helper()
	before := f.calls()
	second, err := f.reconcile()
	if err != nil {
		f.t.Fatal(err)
	}
	want, got := document.InspectionJSON(first.Artifacts["frontend"]), document.InspectionJSON(second.Artifacts["frontend"])
	if string(want) != string(got) || f.calls() != before || second.Changes.Any() {
		f.t.Errorf("want %s again and no build, got %s, %q", want, got, f.calls())
	}
}

// pulls extracts the bundle.
func (f *fixture) pulls(digest string) {
	f.t.Helper()
	r, err := registry.ParseRepository(f.host + "/team/front")
	if err != nil {
		f.t.Fatal(err)
	}
	s := registry.New(registry.Options{Env: f.options.Env}).Open(false)
	s.LogIn(f.t.Context(), []registry.Repository{r}, func(string) {})
	b, err := bundle.Find(f.t.Context(), s, r, digest)
	if err != nil {
		f.t.Fatal(err)
	}
	path, dir := filepath.Join(f.t.TempDir(), "a"), f.t.TempDir()
	if err := b.Pull(f.t.Context(), path); err != nil {
		f.t.Fatal(err)
	}
	into, err := os.OpenRoot(dir)
	if err != nil {
		f.t.Fatal(err)
	}
	defer func() { _ = into.Close() }()
	if err := bundle.Unpack(f.t.Context(), path, into, bundle.DefaultLimits()); err != nil {
		f.t.Fatal(err)
	}
	if text, err := into.ReadFile("assets/app-1.js"); err != nil || string(text) != "1\n" {
		f.t.Errorf("the bundle has %q, %v", text, err)
	}
}

func TestPlanBuildsOnlyWithAllSecrets(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.options.PlanBuild = true
	u := f.unit()
	u.Kind = "ViteOciBundle"
	u.Spec = u.Spec.With("secretEnv", document.NewMap(document.NewField("TOKEN", document.NewString("NPM_TOKEN"))))
	plan, err := vitebundle.New(f.options).Plan(t.Context(), u)
	if err != nil || len(plan.Warnings) != 1 || !strings.Contains(plan.Warnings[0], "NPM_TOKEN") || f.calls() != "" {
		t.Errorf("want a warning and no build, got %q, %q: %v", plan.Warnings, f.calls(), err)
	}
	u.Secrets = driver.Secrets{{Variable: "NPM_TOKEN"}: {Value: document.NewString("made-up")}}
	plan, err = vitebundle.New(f.options).Plan(t.Context(), u)
	if err != nil || len(plan.Warnings) > 0 || !strings.Contains(f.calls(), "npm run build") {
		t.Errorf("want a build, got %q, %q: %v", plan.Warnings, f.calls(), err)
	}
}

func TestFaultsOfABuild(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		prepare func(*fixture)
		want    []string
	}{
		"another Node":    {func(f *fixture) { f.tool("node", "echo v20.20.2") }, []string{`node in PATH is "v20.20.2"`, "Node.js 24", "actions/setup-node"}},
		"no Node":         {func(f *fixture) { f.options.Env[0] = "PATH=" + f.t.TempDir() }, []string{"the program node was not found", "actions/setup-node"}},
		"a failing build": {func(f *fixture) { f.tool("npm", `[ "$1" != run ] || { echo boom; exit 3; }`) }, []string{"npm run build: exit status 3", "boom"}},
		"no dist":         {func(f *fixture) { f.tool("npm", "") }, []string{"made no dist", "build.outDir"}},
		"a link in dist":  {func(f *fixture) { f.tool("npm", "mkdir -p dist && ln -sf /etc/passwd dist/x") }, []string{"x is neither a file nor a directory, but a symbolic link"}},
		"dist is a link":  {func(f *fixture) { f.tool("npm", "ln -sfn built dist") }, []string{"dist is not a directory"}},
		"no lock file":    {func(f *fixture) { _ = os.Remove(filepath.Join(f.source, "web/package-lock.json")) }, []string{"/source/path", "package-lock.json", "npm install"}},
		"path leads out": {func(f *fixture) {
			_ = os.RemoveAll(filepath.Join(f.source, "web"))
			_ = os.Symlink("/etc", filepath.Join(f.source, "web"))
		}, []string{`the source has no directory "web"`}},
		"another thing under the tag": {func(f *fixture) {
			image, err := random.Image(10, 1)
			if err != nil {
				f.t.Fatal(err)
			}
			tag, err := name.NewTag(f.host + "/team/front:input-" + hex)
			if err != nil {
				f.t.Fatal(err)
			}
			if err := remote.Write(tag, image); err != nil {
				f.t.Fatal(err)
			}
		}, []string{"it is not a frontend bundle", "delete the tag"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			test.prepare(f)
			_, err := f.reconcile()
			if err == nil {
				t.Fatal("want an error")
			}
			for _, want := range test.want {
				if !strings.Contains(err.Error(), want) {
					t.Errorf("want %q in the error, got %q", want, err)
				}
			}
		})
	}
}

func TestFaultsOfASpec(t *testing.T) {
	t.Parallel()
	for spec, pointer := range map[string]string{
		"{build: {nodeVersion: '24'}}":                                                                                                                           "/source",
		"{source: {path: web, inputHash: x}, build: {nodeVersion: '24'}}":                                                                                        "/source/inputHash",
		"{source: {path: ../web, inputHash: 'sha256:" + hex + "'}}":                                                                                              "/source/path",
		"{source: {path: web, inputHash: 'sha256:" + hex + "'}, build: {output: ../../x}}":                                                                       "/build/output",
		"{source: {path: web, inputHash: 'sha256:" + hex + "'}, build: {nodeVersion: '24'}}":                                                                     "/publish",
		"{source: {path: web, inputHash: 'sha256:" + hex + "'}, build: {nodeVersion: 'lts'}, publish: {repository: r.io/x}}":                                     "/build/nodeVersion",
		"{source: {path: web, inputHash: 'sha256:" + hex + "'}, build: {nodeVersion: '24'}, publish: {repository: r.io/x:1}}":                                    "/publish/repository",
		"{source: {path: web, inputHash: 'sha256:" + hex + "'}, build: {nodeVersion: '24'}, publish: {repository: r.io/x, credentialProvider: {type: aws-ecr}}}": "/publish/repository",
	} {
		f := &fixture{t: t}
		_, err := vitebundle.New(vitebundle.Options{}).Reconcile(context.Background(), f.with(spec))
		var e *driver.Error
		if !errors.As(err, &e) || e.Pointer != pointer || e.Fix == "" {
			t.Errorf("%s: want an error at %s with a remedy, got %v", spec, pointer, err)
		}
	}
}

func TestChangeBeginsBetweenBuildAndPush(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	u := f.unit()
	u.Journal = drivertest.RefusingJournal{}
	if _, err := vitebundle.New(f.options).Reconcile(t.Context(), u); !errors.Is(err, drivertest.ErrBegan) {
		t.Fatalf("want the push to be announced, got %v", err)
	}
	// The second run builds only if the first has pushed nothing.
	f.tool("npm", "echo boom; exit 3")
	if _, err := vitebundle.New(f.options).Reconcile(t.Context(), u); err == nil || !strings.Contains(err.Error(), "boom") {
		t.Errorf("want the build to fail before any change, got %v", err)
	}
}
