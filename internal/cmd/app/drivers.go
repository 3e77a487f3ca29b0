package app

import (
	"path/filepath"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/install"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/command"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/download"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/schemacache"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// grace is the time between a tool's SIGINT and its SIGKILL. A CI runner may allow less; see abortBeforeKill.
const grace = 60 * time.Second

// coreDrivers returns the drivers that every build has.
func coreDrivers(s *cli.IO, settings cli.Settings, temp string, masker *driver.Masker, installer *install.Installer) []driver.Driver {
	env := toolEnvironment(s, settings.DriverEnv)
	note := func(message string) {
		if settings.Sink != nil {
			settings.Sink.Event(report.Notef("NOTE", "%s", masker.String(message)))
		}
	}
	return []driver.Driver{terraform.New(terraform.Options{
		Env:              withFasterGC(env, totalMemory(), settings.MaxParallel),
		Tool:             settings.Terraform,
		TerraformVersion: settings.TerraformVersion,
		TofuVersion:      settings.OpenTofuVersion,
		Installer:        download.Releases{Dir: filepath.Join(temp, "tools"), Cache: installer.Cache},
		Releases:         installer,
		SkipRefresh:      settings.SkipRefresh,
		Verbose:          settings.Verbose,
		PluginCacheDir:   filepath.Join(temp, "plugins"),
		Cache:            installer.Cache,
		Schemas:          schemaCache(s, temp, note),
		Timeouts:         driver.Timeouts{Grace: grace, Lock: settings.LockTimeout},
		Mask:             masker,
	}), command.New(command.Options{
		Env:      env,
		Timeouts: driver.Timeouts{Grace: grace},
		Mask:     masker,
	})}
}

// schemaCache returns the run's cache of provider schemas, or nil if the user has turned it off.
func schemaCache(s *cli.IO, temp string, announce func(string)) *schemacache.Cache {
	if s.Getenv("GITOPSCTR_SCHEMA_CACHE") == "false" {
		return nil
	}
	return &schemacache.Cache{Dir: temp, MinSize: schemacache.DefaultMinSize, Announce: announce}
}
