package ociimages_test

import (
	"errors"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/random"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
)

// TestAStrangersImageIsNotCopied: whoever may push to one target does not get an image into the others.
func TestAStrangersImageIsNotCopied(t *testing.T) {
	t.Parallel()
	image, err := random.Image(64, 1)
	if err != nil {
		t.Fatal(err)
	}
	digest := digestOf(t, image)
	f, s := newFixture(t, nil), newServer(t, nil)
	s.put("a", image)
	u := f.with("{a: {type: registry, repository: " + s.Host + "/a}, b: {type: registry, repository: " + s.Host + "/b}}")
	if _, err := f.reconcile(u); err == nil || !strings.Contains(err.Error(), "copy "+s.Host+"/a@"+digest) || !strings.Contains(err.Error(), "delete the tag "+s.Host+"/a:"+tag) {
		t.Errorf("want the image and the tag to delete, got %v", err)
	}
	if got := s.digest("b", authn.Anonymous); got != "" {
		t.Errorf("want nothing copied, got %s", got)
	}
	if got := f.uris(record(u, "a", s.Host+"/a@"+digest)); len(got) != 2 || s.digest("b", authn.Anonymous) != digest {
		t.Errorf("want the recorded image copied, got %v", got)
	}
}

func TestWhoMayNotPushLearnsItBeforeTheBuild(t *testing.T) {
	t.Parallel()
	image, _ := randomImage(t)
	f, s := newFixture(t, image), newServer(t, func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodPost {
			w.WriteHeader(http.StatusForbidden)
		}
		return r.Method == http.MethodPost
	})
	if _, err := f.reconcile(f.with("{a: {type: registry, repository: " + s.Host + "/a}}")); err == nil || !strings.Contains(err.Error(), "403") || f.built() {
		t.Errorf("want 403 and no build, got %v", err)
	}
}

func TestRebuild(t *testing.T) {
	t.Parallel()
	image, digest := randomImage(t)
	old, before := randomImage(t)
	f, s := newFixture(t, image), newServer(t, nil)
	f.buildx()
	s.put("a", old)
	u := record(f.with("{a: {type: registry, repository: "+s.Host+"/a}, b: {type: registry, repository: "+s.Host+"/b}}"), "a", s.Host+"/a@"+before)
	u.Mode.Rebuild, u.Mode.AcceptNewResult = true, true
	f.uris(u)
	if a, b := s.digest("a", authn.Anonymous), s.digest("b", authn.Anonymous); a != digest || b != digest {
		t.Errorf("want the new image %s, got %s and %s", digest, a, b)
	}
	if calls := strings.Join(f.calls(u), "\n"); !strings.Contains(calls, " --pull --no-cache ") {
		t.Errorf("want the newest bases and no cache, got %s", calls)
	}
	kept, err := remote.Head(s.ref("a").Context().Tag("digest-" + strings.TrimPrefix(before, "sha256:")))
	if err != nil || kept.Digest.String() != before {
		t.Errorf("want the old image to keep a tag, got %v %v", kept, err)
	}
}

func TestAFailedBuildSaysWhatWasWrongFirst(t *testing.T) {
	t.Parallel()
	image, _ := randomImage(t)
	f, s := newFixture(t, image), newServer(t, nil)
	u := f.with("{a: {type: registry, repository: " + s.Host + "/a}}")
	f.answer("fail-docker-build", "main.c:3: error: unknown type name\n"+strings.Repeat("make: leaving\n", 200)+"returned a non-zero code: 2\n")
	if _, err := f.reconcile(u); err == nil || !strings.Contains(err.Error(), ":\nmain.c:3: error: unknown type name\n") || !strings.Contains(err.Error(), "non-zero code: 2") {
		t.Errorf("want the first error and the last lines, got %v", err)
	}
	f.write(filepath.Join(f.Source, "app", "package.json"), "{}")
	for _, said := range []string{
		"COPY failed: file not found in build context or excluded by .dockerignore: stat package.json: file does not exist",
		`ERROR: failed to compute cache key: "/package.json": not found`,
	} {
		f.answer("fail-docker-build", said)
		if _, err := f.reconcile(u); err == nil || !strings.Contains(err.Error(), "the build context is the root of the repository: write app/package.json in place of package.json") {
			t.Errorf("want the right path, got %v", err)
		}
	}
}

func TestAnAuthorsOwnLabelStays(t *testing.T) {
	t.Parallel()
	image, _ := randomImage(t)
	f, s := newFixture(t, image), newServer(t, nil)
	f.write(filepath.Join(f.Source, "app", "Dockerfile"), "FROM scratch\nLABEL org.opencontainers.image.source=https://example.com/mine\n")
	u := f.with("{a: {type: registry, repository: " + s.Host + "/a}}")
	u.Checkout.Repository = "https://forge.example/acme/shop"
	u.Spec = u.Spec.With("source", u.Spec.Get("source").With("revision", document.NewString("abc")))
	f.uris(u)
	if calls := f.calls(u)[0]; strings.Contains(calls, "image.source=") || !strings.Contains(calls, "--label org.opencontainers.image.revision=abc") {
		t.Errorf("want the revision and not the source, got %s", calls)
	}
}

func TestUnrecordedIndexWithoutAMD64IsCopied(t *testing.T) {
	t.Parallel()
	image, err := mutate.Config(empty.Image, v1.Config{Labels: map[string]string{"dev.gitopsctr.input-hash": "sha256:" + inputHex}})
	if err != nil {
		t.Fatal(err)
	}
	index := mutate.AppendManifests(empty.Index,
		mutate.IndexAddendum{Add: image, Descriptor: v1.Descriptor{Platform: &v1.Platform{OS: "linux", Architecture: "arm64"}}},
		mutate.IndexAddendum{Add: image, Descriptor: v1.Descriptor{Platform: &v1.Platform{OS: "linux", Architecture: "arm", Variant: "v7"}}})
	f, s := newFixture(t, nil), newServer(t, nil)
	if err := remote.WriteIndex(s.ref("a"), index); err != nil {
		t.Fatal(err)
	}
	u := f.unit("{build: {dockerfile: app/Dockerfile, platform: 'linux/arm64,linux/arm/v7'}, publish: {credentialProvider: null, targets: " +
		"{a: {type: registry, repository: " + s.Host + "/a}, b: {type: registry, repository: " + s.Host + "/b}}}}")
	if _, err := f.reconcile(u); err != nil {
		t.Fatal(err)
	}
	if want, got := digestOf(t, index), s.digest("b", authn.Anonymous); got != want {
		t.Errorf("want %s in the second registry, got %q", want, got)
	}
}

func TestChangeBeginsBetweenBuildAndPush(t *testing.T) {
	t.Parallel()
	image, _ := randomImage(t)
	f, s := newFixture(t, image), newServer(t, nil)
	u := f.with("{a: {type: registry, repository: " + s.Host + "/a}}")
	u.Journal = drivertest.RefusingJournal{}
	if _, err := f.reconcile(u); !errors.Is(err, drivertest.ErrBegan) {
		t.Fatalf("want the push to be announced, got %v", err)
	}
	// The second run builds only if the first has pushed nothing.
	f.answer("fail-docker-build", "boom")
	if _, err := f.reconcile(u); err == nil || !strings.Contains(err.Error(), "boom") {
		t.Errorf("want the build to fail before any change, got %v", err)
	}
}
