package app

import (
	"context"
	"fmt"
	"runtime"

	"github.com/gitopsctr/gitopsctr/internal/base/install"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/secrets"
)

// sopsVersion is the release of sops to install if PATH has none.
const sopsVersion = "v3.13.3"

func sopsInstaller(installer *install.Installer) secrets.Installer {
	return func(ctx context.Context) (string, error) {
		name := "sops-" + sopsVersion
		target := runtime.GOOS + "." + runtime.GOARCH
		if runtime.GOOS == "windows" {
			target = runtime.GOARCH + platform.ProgramSuffix
		}
		path, err := installer.Install(ctx, install.Program{Name: "sops", Repository: "getsops/sops", Tag: sopsVersion,
			Asset: name + "." + target, Checksums: name + ".checksums.txt"})
		if err != nil {
			return "", fmt.Errorf("sops is not in PATH, and %s could not be installed: %w", sopsVersion, err)
		}
		return path, nil
	}
}
