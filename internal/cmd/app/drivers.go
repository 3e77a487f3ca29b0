package app

import (
	"os"
	"path/filepath"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/release"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/command"
	"github.com/gitopsctr/gitopsctr/internal/driver/helm"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/attestation"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
	"github.com/gitopsctr/gitopsctr/internal/driver/s3frontend"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/install"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/schemacache"
	"github.com/gitopsctr/gitopsctr/internal/driver/vitebundle"
)

// grace is the time between a tool's SIGINT and its SIGKILL. A CI runner may allow less; see abortBeforeKill.
const grace = 60 * time.Second

// drivers returns the registry of all built-in drivers.
func drivers(s *cli.IO, settings cli.Settings, token, temp string, masker *driver.Masker, policy *attestation.Policy,
	installer *release.Installer) driver.Registry {
	env := toolEnvironment(s, settings.DriverEnv)
	return driver.NewRegistry(terraform.New(terraform.Options{
		Env:              withFasterGC(env, availableMemory(), settings.MaxParallel),
		Tool:             settings.Terraform,
		TerraformVersion: settings.TerraformVersion,
		TofuVersion:      settings.OpenTofuVersion,
		Installer:        install.Releases{Dir: filepath.Join(temp, "tools"), Cache: installer.Cache},
		Releases:         installer,
		SkipRefresh:      settings.SkipRefresh,
		Verbose:          settings.Verbose,
		PluginCacheDir:   filepath.Join(temp, "plugins"),
		Cache:            installer.Cache,
		Schemas:          schemaCache(s, temp),
		Timeouts:         driver.Timeouts{Grace: grace, Lock: settings.LockTimeout},
		Mask:             masker,
	}), helm.New(helm.Options{
		Env:           env,
		Logins:        registryLogins(s, token),
		DeleteObjects: s.Getenv("GITOPSCTR_DELETE_OBJECTS") == "true",
		Mask:          masker,
	}), command.New(command.Options{
		Env:      env,
		Timeouts: driver.Timeouts{Grace: grace},
		Mask:     masker,
	}), ociimages.New(ociimages.Options{
		Env:          env,
		Logins:       registryLogins(s, token),
		PlanBuild:    settings.BuildImages,
		Timeouts:     driver.Timeouts{Grace: grace},
		Mask:         masker,
		Attestations: policy,
	}), vitebundle.New(vitebundle.Options{
		Env:          env,
		Logins:       registryLogins(s, token),
		PlanBuild:    settings.BuildImages,
		Timeouts:     driver.Timeouts{Grace: grace},
		Mask:         masker,
		Attestations: policy,
	}), s3frontend.New(s3frontend.Options{
		Env:         env,
		Logins:      registryLogins(s, token),
		EmptyBucket: s.Getenv("GITOPSCTR_EMPTY_BUCKETS") == "true",
		Mask:        masker,
	}), kubernetes.New(kubernetes.Options{
		Program:       program(),
		Env:           env,
		Logins:        registryLogins(s, token),
		DeleteObjects: s.Getenv("GITOPSCTR_DELETE_OBJECTS") == "true",
		Mask:          masker,
	}))
}

// schemaCache returns the run's cache of provider schemas, or nil if the user has turned it off.
func schemaCache(s *cli.IO, temp string) *schemacache.Cache {
	if s.Getenv("GITOPSCTR_SCHEMA_CACHE") == "false" {
		return nil
	}
	return &schemacache.Cache{Dir: temp, MinSize: schemacache.DefaultMinSize}
}

// program returns the path of this executable.
func program() string {
	path, err := os.Executable()
	if err != nil {
		return os.Args[0]
	}
	return path
}
