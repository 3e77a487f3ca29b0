package ociimages_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
)

// TestSettingsOfABuild: what the shared document has no place for stands beside the Dockerfile.
func TestSettingsOfABuild(t *testing.T) {
	t.Parallel()
	image, digest := randomImage(t)
	f, s := newFixture(t, image), newServer(t, nil)
	f.buildx()
	f.write(filepath.Join(f.Source, "app", "Dockerfile.build.yaml"), `args: {VERSION: "1.2", DEBUG: false}
target: runtime
secrets: {npm: NPM_TOKEN}
ssh: [default]
cacheFrom: ["type=gha"]
cacheTo: ["type=gha,mode=max"]
tags: [latest, "1.2"]
`)
	u := f.with("{app: {type: registry, repository: " + s.Host + "/app}}")
	if _, err := f.reconcile(u); err == nil || !strings.Contains(err.Error(), "no variable NPM_TOKEN") {
		t.Errorf("want the missing variable, got %v", err)
	}
	f.Options.Env = append(f.Options.Env, "NPM_TOKEN="+canary)
	plan, err := ociimages.New(f.Options).Plan(t.Context(), u)
	if want := "  with arguments VERSION=1.2, DEBUG=false; target runtime; secrets npm; tags latest, 1.2\n"; err != nil || !strings.HasSuffix(plan.Text, want) {
		t.Errorf("want %q in the plan, got %q, %v", want, plan.Text, err)
	}
	f.uris(u)
	if log := f.Log.String(); !strings.Contains(log, "driver-env: ACTIONS_RUNTIME_TOKEN") {
		t.Errorf("want the variables that the cache needs in:\n%s", log)
	}
	want := " --build-arg VERSION=1.2 --build-arg DEBUG=false --target runtime --secret id=npm,env=NPM_TOKEN --ssh default --cache-from type=gha --cache-to type=gha,mode=max,ignore-error=true "
	if calls := strings.Join(f.calls(u), "\n"); !strings.Contains(calls, want) {
		t.Errorf("want %q in:\n%s", want, calls)
	}
	for _, name := range []string{"latest", "1.2"} {
		if got, err := remote.Head(s.ref("app").Context().Tag(name)); err != nil || got.Digest.String() != digest {
			t.Errorf("want the tag %s, got %v, %v", name, got, err)
		}
	}
	f.answer("fail-docker-buildx", "no buildx any more")
	f.answer("fail-docker-build", "npm says "+canary)
	u.Mode.Rebuild = true
	if _, err := f.reconcile(u); err == nil || strings.Contains(err.Error()+f.Log.String(), canary) {
		t.Errorf("want a failure without the secret, got %v", err)
	}
}

// TestPageShowsSettings: the file that the page about this driver shows is taken as it stands there.
func TestPageShowsSettings(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/reference/drivers/ociimages.md")
	if err != nil {
		t.Fatal(err)
	}
	_, shown, _ := strings.Cut(string(page), "<!-- held by TestPageShowsSettings -->\n```yaml\n")
	shown, _, _ = strings.Cut(shown, "```")
	image, _ := randomImage(t)
	f, s := newFixture(t, image), newServer(t, nil)
	f.buildx()
	f.write(filepath.Join(f.Source, "app", "Dockerfile.build.yaml"), shown)
	f.Options.Env = append(f.Options.Env, "NPM_TOKEN="+canary)
	plan, err := ociimages.New(f.Options).Plan(t.Context(), f.with("{app: {type: registry, repository: "+s.Host+"/app}}"))
	if want := "  with arguments VERSION=1.2; target runtime; secrets npm; tags latest\n"; err != nil || !strings.HasSuffix(plan.Text, want) {
		t.Errorf("want %q in the plan, got %q, %v", want, plan.Text, err)
	}
}

func TestFaultsOfSettings(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"arg: {}\n":               "app/Dockerfile.build.yaml:1:1: /arg: is not a setting of a build",
		"args: [a]\n":             "/args: is not a mapping",
		"args: {a-b: c}\n":        `/args: "a-b" is not a valid name`,
		"args: {a: [1]}\n":        "/args: a has no text as its value",
		"target: --x\n":           "/target: names no stage",
		"tags: [input-a]\n":       `/tags: "input-a" cannot be a tag`,
		"cacheFrom: type=gha\n":   "/cacheFrom: is not a list",
		"secrets: {'a,b': TOK}\n": `/secrets: "a,b" is not a valid name`,
	} {
		f := newFixture(t, nil)
		f.write(filepath.Join(f.Source, "app", "Dockerfile.build.yaml"), text)
		if _, err := f.reconcile(f.with("{k: {type: kind, cluster: c}}")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: want %q, got %v", text, want, err)
		}
	}
}

// TestANewTargetNeedsNoBuild: the last Receipt's image goes there, when it was built the same.
func TestANewTargetNeedsNoBuild(t *testing.T) {
	t.Parallel()
	image, digest := randomImage(t)
	f, s := newFixture(t, nil), newServer(t, nil)
	s.put("old", image)
	u := f.with("{new: {type: registry, repository: " + s.Host + "/new}}")
	earlier := record(u, "old", s.Host+"/old@"+digest).Previous.Recorded
	drivertest.Wire(&u, drivertest.Stubs{EarlierArtifacts: func(context.Context) map[string]*document.Node { return earlier }})
	f.uris(u)
	if got := s.digest("new", authn.Anonymous); got != digest || f.built() {
		t.Errorf("want %s without a build, got %s", digest, got)
	}
}

// TestLinksThatLeadOutAreReadByNobodyHere: in an image they mean something else.
func TestLinksThatLeadOutAreReadByNobodyHere(t *testing.T) {
	t.Parallel()
	secret := filepath.Join(t.TempDir(), "secret")
	for _, name := range []string{"app/Dockerfile", ".dockerignore"} {
		f := newFixture(t, nil)
		f.write(secret, "FROM scratch\n")
		if err := os.RemoveAll(filepath.Join(f.Source, name)); err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink(secret, filepath.Join(f.Source, name)); err != nil {
			t.Fatal(err)
		}
		if _, err := f.reconcile(f.with("{k: {type: kind, cluster: c}}")); err == nil || !strings.Contains(err.Error(), name) || f.built() {
			t.Errorf("%s: want an error and no build, got %v", name, err)
		}
	}
}
