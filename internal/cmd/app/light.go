//go:build light

package app

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

const edition = cli.Light

// applicationDrivers returns stand-ins for the drivers and the registry client that only the complete build has.
func applicationDrivers(s *cli.IO, _ cli.Settings, _, _ string, _ *driver.Masker) ([]driver.Driver, runner.Images, error) {
	_, thisFile, _, _ := runtime.Caller(0)
	remedy := "install the complete build: " + installCommand(thisFile)
	var omitted []driver.Driver
	for _, kind := range []string{"FrontendS3Cloudfront", "HelmRelease", "KubernetesManifests", "OciImages", "ViteOciBundle"} {
		omitted = append(omitted, driver.Omitted{UnitKind: kind, Remedy: remedy})
	}
	return omitted, noRegistry{remedy: remedy, requiresSignatures: strings.TrimSpace(s.Getenv(requireVariable)) != ""}, nil
}

// installCommand returns the command that installs the complete build from the clone that has file, a file of this package. It works
// in any directory, unless the clone is gone or the build has trimmed the path.
func installCommand(file string) string {
	source := filepath.Join(filepath.Dir(file), "..", "..", "..")
	if _, err := os.Stat(filepath.Join(source, "go.mod")); err != nil || !filepath.IsAbs(source) {
		return "in a clone of gitopsctr, run CGO_ENABLED=0 go install ."
	}
	return "CGO_ENABLED=0 go install -C " + wording.ShellWord(source) + " ."
}

// noRegistry answers for the images that a Unit reads from another environment. Like a registry that cannot be reached, it stops
// the Unit only if signatures are required.
type noRegistry struct {
	remedy             string
	requiresSignatures bool
}

// Has implements runner.Images.
func (n noRegistry) Has(context.Context, string) (bool, error) {
	return false, errors.New("this build of gitopsctr has no registry client")
}

// Check implements runner.Images.
func (n noRegistry) Check(_ context.Context, uri string) error {
	if !n.requiresSignatures {
		return nil
	}
	return &driver.Error{Op: "verify the signature of " + uri, Detail: "this build of gitopsctr cannot verify signatures", Fix: n.remedy}
}

// renderChart returns false, because no driver of this build renders charts.
func renderChart() (code int, rendered bool) { return 0, false }
