package ociimages_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/random"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
)

func TestCopyKeepsTheDigestAndTheAttestationsOfAllPlatforms(t *testing.T) {
	t.Parallel()
	f, dev, prod := newFixture(t, nil), newServer(t, nil), newServer(t, nil)
	index, err := random.Index(64, 1, 2)
	if err == nil {
		err = remote.WriteIndex(dev.ref("app"), index)
	}
	var manifest *v1.IndexManifest
	if err == nil {
		manifest, err = index.IndexManifest()
	}
	if err != nil {
		t.Fatal(err)
	}
	access := registry.New(registry.Options{Env: f.Options.Env}).Open(false)
	open := func(s *server) registry.Repository {
		r, err := registry.ParseRepository(s.Host + "/app")
		if failed := access.LogIn(t.Context(), []registry.Repository{r}, func(string) {}); err != nil || len(failed) > 0 {
			t.Fatal(err, failed)
		}
		return r
	}
	digest := digestOf(t, index)
	documents := map[string]string{digest: "provenance", manifest.Manifests[1].Digest.String(): "sbom"}
	for subject, content := range documents {
		if err := access.Attach(t.Context(), open(dev), subject, registry.Attached{Type: "application/x-test", Content: []byte(content)}); err != nil {
			t.Fatal(err)
		}
	}

	u := f.unit("{copy: '" + dev.Host + "/app@" + digest + "', publish: {targets: {main: {type: registry, repository: " + prod.Host + "/app}}}}")
	want := []string{"main=" + prod.Host + "/app@" + digest}
	if diff := cmp.Diff(want, f.uris(u)); diff != "" || len(f.calls(u)) > 0 {
		t.Errorf("calls %v, images (-want +got):\n%s", f.calls(u), diff)
	}
	copied := map[string]string{}
	for subject := range documents {
		if err := access.EachAttached(t.Context(), open(prod), subject, func(registry.Attached) bool { return true }, func(a registry.Attached) bool {
			copied[subject] = string(a.Content)
			return true
		}); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(documents, copied); diff != "" {
		t.Errorf("attestations (-want +got):\n%s", diff)
	}

	dev.http.Close()
	if diff := cmp.Diff(want, f.uris(u)); diff != "" {
		t.Errorf("without the original (-want +got):\n%s", diff)
	}
}

func TestCopiesThatCannotBeMade(t *testing.T) {
	t.Parallel()
	f, s := newFixture(t, nil), newServer(t, nil)
	gone := s.Host + "/dev@sha256:" + inputHex
	for fields, want := range map[string]string{
		"copy: '" + gone + "'":              "it is gone from its registry",
		"copy: '" + s.Host + "/dev:latest'": "does not name an image by its digest",
		"copy: '" + gone + "', build: {dockerfile: app/Dockerfile, platform: linux/amd64}": "cannot be used together with build",
	} {
		u := f.unit("{" + fields + ", publish: {targets: {main: {type: registry, repository: " + s.Host + "/app}}}}")
		_, planned := ociimages.New(f.Options).Plan(t.Context(), u)
		_, applied := f.reconcile(u)
		for _, err := range []error{planned, applied} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: want %q, got %v", fields, want, err)
			}
		}
	}
}
