package ociimages_test

import (
	"path/filepath"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
)

// Retention jobs delete the manifests of an index, because those have no tag.
func TestAnIndexWithoutAManifestIsGone(t *testing.T) {
	t.Parallel()
	index := emptyIndex(t)
	manifests := map[string]string{}
	for _, platform := range []v1.Platform{{OS: "linux", Architecture: "amd64"}, {OS: "linux", Architecture: "arm64"}, {OS: "unknown", Architecture: "unknown"}} {
		image, digest := randomImage(t)
		manifests[platform.Architecture] = digest
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: image, Descriptor: v1.Descriptor{Platform: &platform}})
	}
	digest := digestOf(t, index)
	for name, test := range map[string]struct {
		deleted                     string
		mirror, wantGone, wantBuild bool
	}{
		"a platform is built again":              {deleted: "arm64", wantGone: true, wantBuild: true},
		"a platform is copied from another host": {deleted: "arm64", mirror: true, wantGone: true},
		"an attestation is not needed":           {deleted: "unknown"},
	} {
		t.Run(name, func(t *testing.T) {
			f, s := newFixture(t, nil), newServer(t, nil)
			f.buildx()
			writeLayout(t, filepath.Join(f.bin, "layout.tar"), func(p layout.Path) error { return p.AppendIndex(index) })
			target := func(name string, at *server) string {
				if err := remote.WriteIndex(at.ref(name), index); err != nil {
					t.Fatal(err)
				}
				return name + ": {type: registry, repository: " + at.Host + "/" + name + "}, "
			}
			targets := target("app", s)
			if test.mirror {
				targets += target("mirror", newServer(t, nil))
			}
			uri := s.Host + "/app@" + digest
			u := record(f.unit("{build: {dockerfile: app/Dockerfile, platform: 'linux/amd64,linux/arm64'}, publish: {targets: {"+targets+"}}}"), "app", uri)
			expectGone := func(want bool) {
				t.Helper()
				if has, err := registry.New(registry.Options{Env: f.Options.Env}).Has(t.Context(), uri); err != nil || has == want {
					t.Errorf("want a consumer to find the image: %t, got %t, %v", !want, has, err)
				}
				if drift, err := ociimages.New(f.Options).Verify(t.Context(), u); err != nil || drift.Drifted != want {
					t.Errorf("want drift: %t, got %+v, %v", want, drift, err)
				}
			}
			if err := remote.Delete(s.ref("app").Context().Digest(manifests[test.deleted])); err != nil {
				t.Fatal(err)
			}
			expectGone(test.wantGone)
			if got := f.uris(u)[0]; got != "app="+uri || f.built() != test.wantBuild {
				t.Errorf("want %s and a build: %t, got %s and %t", uri, test.wantBuild, got, f.built())
			}
			expectGone(false)
		})
	}
}
