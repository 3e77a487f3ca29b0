package ociimages_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/random"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"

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

func TestCopyKeepsTheManifestsOfReferrers(t *testing.T) {
	t.Parallel()
	f, dev, prod := newFixture(t, nil), newServer(t, nil), newServer(t, nil)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	// attach stores a referrer whose type is the media type of its configuration, as notation does.
	attach := func(subject v1.Image, artifactType types.MediaType, layers ...types.MediaType) v1.Image {
		described, err := partial.Descriptor(subject)
		check(err)
		referrer := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), artifactType)
		for _, mediaType := range layers {
			referrer, err = mutate.AppendLayers(referrer, static.NewLayer([]byte(described.Digest.Hex+string(mediaType)), mediaType))
			check(err)
		}
		referrer, _ = mutate.Subject(referrer, *described).(v1.Image)
		check(remote.Write(dev.ref("app").Digest(digestOf(t, referrer)), referrer))
		return referrer
	}
	const notary = "application/vnd.cncf.notary.signature"
	image, digest := randomImage(t)
	dev.put("app", image)
	attach(image, notary, "application/jose+json")
	reports := attach(image, "application/x-reports", "text/plain", "text/html")
	attach(reports, notary, "application/jose+json")

	f.uris(f.unit("{copy: '" + dev.Host + "/app@" + digest + "', publish: {targets: {main: {type: registry, repository: " + prod.Host + "/app}}}}"))
	referrers := func(s *server, subject string) (digests []string) {
		index, err := remote.Referrers(s.ref("app").Digest(subject))
		check(err)
		list, err := index.IndexManifest()
		check(err)
		for _, d := range list.Manifests {
			stored, err := remote.Image(s.ref("app").Digest(d.Digest.String()))
			check(err)
			layers, err := stored.Layers()
			check(err)
			for _, layer := range layers {
				if exists, err := partial.Exists(layer); !exists {
					t.Errorf("a layer of %s is missing: %v", d.Digest, err)
				}
			}
			digests = append(digests, d.ArtifactType+" "+d.Digest.String())
		}
		return slices.Sorted(slices.Values(digests))
	}
	for subject, count := range map[string]int{digest: 2, digestOf(t, reports): 1} {
		if diff := cmp.Diff(referrers(dev, subject), referrers(prod, subject)); diff != "" || len(referrers(dev, subject)) != count {
			t.Errorf("want %d referrers of %s (-want +got):\n%s", count, subject, diff)
		}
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
