package ociimages_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/v1/layout"

	"github.com/gitopsctr/gitopsctr/internal/driver/oci/attestation"
)

func TestUnusableOutputOfBuildTools(t *testing.T) {
	t.Parallel()
	image, _ := randomImage(t)
	other, _ := randomImage(t)
	sbom := func(text string) func(*testing.T, *fixture) {
		return func(_ *testing.T, f *fixture) {
			f.tool("syft", `for a in "$@"; do case $a in spdx-json=*) echo '`+text+`' > "${a#spdx-json=}" ;; esac; done`)
			f.Options.Attestations = attestation.New(attestation.Options{SBOM: true})
		}
	}
	for name, test := range map[string]struct {
		prepare func(*testing.T, *fixture)
		failure string
	}{
		"one image and its SBOM": {prepare: sbom(`{"spdxVersion": "SPDX-2.3"}`)},
		"an SBOM that is cut":    {sbom(`{"spdxVersion":`), "read the SBOM of syft: it is not JSON"},
		"two images": {func(t *testing.T, f *fixture) {
			writeLayout(t, filepath.Join(f.bin, "layout.tar"), func(p layout.Path) error { return errors.Join(p.AppendImage(image), p.AppendImage(other)) })
		}, "the builder made 2 images, want 1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, s := newFixture(t, image), newServer(t, nil)
			f.buildx()
			test.prepare(t, f)
			_, err := f.reconcile(f.with("{app: {type: registry, repository: " + s.Host + "/app}}"))
			if (err != nil) != (test.failure != "") || !strings.Contains(fmt.Sprint(err), test.failure) {
				t.Errorf("want the error %q, got %v", test.failure, err)
			}
		})
	}
}
