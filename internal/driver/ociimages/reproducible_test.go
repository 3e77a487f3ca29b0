package ociimages_test

import (
	"crypto/rand"
	"encoding/hex"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/v1/mutate"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
)

// TestTheSameSourceGivesTheSameImage builds with both builders of a real engine, without their caches, as another machine would.
func TestTheSameSourceGivesTheSameImage(t *testing.T) {
	t.Parallel()
	env := requireDocker(t)
	for name, env := range map[string][]string{"classic": slices.Concat(env, []string{"DOCKER_BUILDKIT=0"}), "BuildKit": buildKitEnv(t, env)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, program := newFixture(t, nil), buildMaker(t)
			f.Options.Env = env
			unique := make([]byte, 16)
			_, _ = rand.Read(unique) // never fails
			f.writeRunningSource(program)
			var digests []string
			for range 2 {
				s := newServer(t, nil)
				u := f.with("{a: {type: registry, repository: " + s.Host + "/a}}")
				u.QualifiedName, u.Mode.Rebuild = "same-"+hex.EncodeToString(unique), true
				f.uris(u)
				digests = append(digests, s.digest("a", authn.Anonymous))
				if out, err := docker(env, "image", "rm", "--force", u.QualifiedName+":"+inputHex); err != nil {
					t.Fatalf("remove the image: %v %s", err, out)
				}
				time.Sleep(1100 * time.Millisecond) // archives count seconds
			}
			if digests[0] == "" || digests[0] != digests[1] {
				t.Errorf("want one digest, got %v", digests)
			}
		})
	}
}

func TestAnImageForAnotherPlatformIsNotPushed(t *testing.T) {
	t.Parallel()
	image, _ := randomImage(t)
	config, err := image.ConfigFile()
	if err != nil {
		t.Fatal(err)
	}
	config = config.DeepCopy()
	config.OS, config.Architecture = "linux", "s390x"
	if image, err = mutate.ConfigFile(image, config); err != nil {
		t.Fatal(err)
	}
	f, s := newFixture(t, image), newServer(t, nil)
	f.buildx()
	_, err = f.reconcile(f.with("{app: {type: registry, repository: " + s.Host + "/app}}"))
	if err == nil || !strings.Contains(err.Error(), "for linux/s390x, not for linux/amd64") {
		t.Errorf("want both platforms, got %v", err)
	}
	if got := s.digest("app", authn.Anonymous); got != "" {
		t.Errorf("want nothing pushed, got %s", got)
	}
	if given, err := os.ReadFile(filepath.Join(f.bin, "env")); err != nil || !strings.Contains(string(given), "SOURCE_DATE_EPOCH=315619200\n") {
		t.Errorf("want buildx to be given the time of the sources (%v)", err)
	}
}

// TestAnalyzeNamesTheBuildContextOutsideOfTheSource: the whole repository and patterns are left to CopiedFiles.
func TestAnalyzeNamesTheBuildContextOutsideOfTheSource(t *testing.T) {
	t.Parallel()
	f := newFixture(t, nil)
	tree := sourceTree{fstest.MapFS{"app/Dockerfile": {Data: []byte("FROM scratch\nCOPY app shared/lib go.* /x/\nCOPY . /y\nADD --chown=1 shared/lib /z\nRUN --mount=type=bind,source=tools,target=/t /t/x\n")}}}
	var got []string
	for _, part := range ociimages.New(f.Options).Analyze(driver.Subject{Spec: f.unit("{build: {dockerfile: app/Dockerfile, platform: linux/amd64}}").Spec, Tree: tree}).ExternalInputs() {
		got = append(got, part.Name)
	}
	if diff := cmp.Diff([]string{"build context shared/lib", "build context tools", "file .dockerignore"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// TestAnalyzeNamesTheDockerfileOutsideOfTheSource covers what the image depends on and the input hash does not.
func TestAnalyzeNamesTheDockerfileOutsideOfTheSource(t *testing.T) {
	t.Parallel()
	f := newFixture(t, nil)
	for dockerfile, want := range map[string]string{
		"app/Dockerfile":     "",
		"build/Dockerfile":   "build/Dockerfile build/Dockerfile.build.yaml build/Dockerfile.dockerignore .dockerignore",
		"apple/Dockerfile":   "apple/Dockerfile apple/Dockerfile.build.yaml apple/Dockerfile.dockerignore .dockerignore",
		"app/../Dockerfile":  "Dockerfile Dockerfile.build.yaml Dockerfile.dockerignore .dockerignore",
		"./app/x/Dockerfile": "",
	} {
		u := f.unit("{build: {dockerfile: " + dockerfile + ", platform: linux/amd64}}")
		var got []string
		for _, part := range driver.Tagged(ociimages.New(f.Options).Analyze(driver.Subject{Spec: u.Spec, Tree: sourceTree{}}).ExternalInputs()) {
			got = append(got, part.Path)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: want %q, got %q", dockerfile, want, got)
		}
	}
}

// writeRunningSource writes an app whose image has a directory that WORKDIR makes, and a file that a RUN step writes: both at the present time.
func (f *fixture) writeRunningSource(program []byte) {
	f.t.Helper()
	f.write(filepath.Join(f.Source, "app", "make"), string(program))
	f.write(filepath.Join(f.Source, "app", "Dockerfile"), "FROM scratch\nWORKDIR /srv/app\nCOPY app/make /bin/make\nRUN [\"/bin/make\"]\n")
	if err := os.Chmod(filepath.Join(f.Source, "app", "make"), 0o755); err != nil {
		f.t.Fatal(err)
	}
	fixed := time.Unix(315619200, 0)
	for _, name := range []string{"app", "app/make", "app/Dockerfile"} { // as a checkout does
		if err := os.Chtimes(filepath.Join(f.Source, name), fixed, fixed); err != nil {
			f.t.Fatal(err)
		}
	}
}

// buildMaker is a program that writes a file and needs nothing of its image.
func buildMaker(t *testing.T) []byte {
	t.Helper()
	source, program := filepath.Join(t.TempDir(), "main.go"), filepath.Join(t.TempDir(), "make")
	if err := os.WriteFile(source, []byte(`package main

import "os"

func main() {
	if os.MkdirAll("/made/here", 0o755) != nil || os.WriteFile("/made/here/file", []byte("hello"), 0o600) != nil {
		os.Exit(1)
	}
}
`), 0o600); err != nil {
		t.Fatal(err)
	}
	c := exec.CommandContext(t.Context(), "go", "build", "-o", program, source)
	c.Env = append(os.Environ(), "CGO_ENABLED=0", "GOFLAGS=")
	if out, err := c.CombinedOutput(); err != nil {
		t.Fatal(err, string(out))
	}
	content, err := os.ReadFile(program)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// A changing build argument would invalidate BuildKit's cache with every commit.
func TestTheCommitTimeGoesOnlyToTheExporter(t *testing.T) {
	t.Parallel()
	image, _ := randomImage(t)
	f, s := newFixture(t, image), newServer(t, nil)
	f.buildx()
	f.answer("buildx-inspect", "Driver: docker-container\nBuildKit version: v0.13.0\n")
	u := f.with("{app: {type: registry, repository: " + s.Host + "/app}}")
	u.Checkout.Time = time.Unix(1700000000, 0)
	f.uris(u)
	if calls := strings.Join(f.calls(u), "\n"); !strings.Contains(calls, ",rewrite-timestamp=true,source-date-epoch=1700000000,") {
		t.Errorf("want the time of the commit in %s", calls)
	}
	if given, err := os.ReadFile(filepath.Join(f.bin, "env")); err != nil || !strings.Contains(string(given), "SOURCE_DATE_EPOCH=315619200\n") {
		t.Errorf("want a fixed SOURCE_DATE_EPOCH (%v)", err)
	}
}
