//go:build light

package app

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
)

// A Terraform or Command Unit can deploy an image of another environment.
func TestLightBuildStopsOnlyImagesThatNeedASignature(t *testing.T) {
	t.Parallel()
	for signers, refused := range map[string]bool{"": false, "cosign.pub": true} {
		_, images, err := applicationDrivers(&cli.IO{Environ: []string{requireVariable + "=" + signers}}, cli.Settings{}, "", "", nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := images.Has(t.Context(), "images.test/web@sha256:0"); err == nil {
			t.Error("want an error, so that the image does not count as deleted")
		}
		err = images.Check(t.Context(), "images.test/web@sha256:0")
		if got := err != nil && strings.Contains(err.Error(), "cannot verify signatures"); got != refused {
			t.Errorf("signers %q: want a refusal: %t, got %v", signers, refused, err)
		}
	}
}

func TestInstallCommandNamesNoMissingClone(t *testing.T) {
	t.Parallel()
	for name, file := range map[string]string{
		"trimmed": "github.com/gitopsctr/gitopsctr/internal/cmd/app/light.go",
		"removed": filepath.Join(t.TempDir(), "internal/cmd/app/light.go"),
	} {
		if got, want := installCommand(file), "in a clone of gitopsctr, run CGO_ENABLED=0 go install ."; got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
