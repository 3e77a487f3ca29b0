package schemacache

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"golang.org/x/mod/semver"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// oldestRelease is the first release of both tools that the cache serves.
const oldestRelease = "v1.11"

// newestTested holds the last release of each tool for which plans with and without the cache were compared. Later 1.x releases are served
// too, but the cache does not rely on the wording of their messages, or on a saved plan that it cannot read.
var newestTested = map[tools.Product]string{tools.Terraform: "v1.15", tools.OpenTofu: "v1.12"}

// An admission says whether a module may use the cache.
type admission struct {
	// obstacle is the reason why it may not, or "".
	obstacle string
	// unintended reports that the obstacle comes from the tool's version or installation, and not from a setting of the user.
	unintended bool
	// untested reports that the tool is newer than newestTested.
	untested bool
}

// admit checks the conditions that schemas and reused packages have in common.
func (c *Cache) admit(ctx context.Context, m Module) admission {
	switch debugging := m.debugVariable(); {
	case c == nil:
		return admission{obstacle: "GITOPSCTR_SCHEMA_CACHE is false"}
	case !available:
		return admission{obstacle: "it needs Linux"}
	case debugging != "":
		return admission{obstacle: debugging + " is set"}
	case strings.Contains(m.InitOutput, overridesWarning):
		return admission{obstacle: hasOverrides}
	case !isBinary(m.Tool.Path): // a wrapper may give providers other credentials than the cache would
		return admission{obstacle: m.Tool.Path + " is a wrapper script", unintended: true}
	case isShim(m.Tool.Path):
		return admission{obstacle: m.Tool.Path + " is a shim of another program", unintended: true}
	}
	version, err := m.Version(ctx)
	if err != nil {
		return admission{obstacle: "the version of " + m.Tool.Name + " is unknown", unintended: true}
	}
	if !Supports(version) {
		return admission{obstacle: m.Tool.Name + " " + version + " is not a final 1.x release from " + oldestRelease + " on", unintended: true}
	}
	untested := c.TreatAsUntested || IsUntested(m.Tool.Product, version)
	if untested && m.configuresOverrides() {
		return admission{obstacle: hasOverrides}
	}
	return admission{untested: untested}
}

// AdmitDuring calls work, and meanwhile checks whether the cache serves a module. That asks the tool for its version, for which Install
// then need not wait. The context of work ends if the cache does not serve the module.
func (c *Cache) AdmitDuring(ctx context.Context, m Module, work func(context.Context)) {
	admitted, stop := context.WithCancel(ctx)
	defer stop()
	var checking sync.WaitGroup
	checking.Go(func() {
		if c.admit(ctx, m).obstacle != "" {
			stop()
		}
	})
	work(admitted)
	checking.Wait()
}

// IsUntested reports whether a version is later than the last one with which the cache was tested.
func IsUntested(product tools.Product, version string) bool {
	return semver.Compare(semver.MajorMinor("v"+version), newestTested[product]) > 0
}

// Supports reports whether the cache serves a version of Terraform or OpenTofu.
func Supports(version string) bool {
	v := "v" + version
	isFinal := semver.Prerelease(v) == "" && semver.Build(v) == ""
	return isFinal && semver.Major(v) == "v1" && semver.Compare(v, oldestRelease) >= 0
}

const (
	// overridesWarning is printed by init and plan if the CLI configuration has dev_overrides.
	overridesWarning = "Provider development overrides are in effect"
	hasOverrides     = "the CLI configuration has dev_overrides"
)

// debugVariable returns the name of a variable with which the user debugs providers, or "".
func (m Module) debugVariable() string {
	for name, value := range driver.Variables(m.Env) {
		debugging := name == reattachVariable || strings.HasPrefix(name, "TF_LOG")
		if debugging && value != "" {
			return name
		}
	}
	return ""
}

// cliConfigFiles returns the paths from which either tool may read its CLI configuration.
func (m Module) cliConfigFiles() []string {
	env := driver.Variables(m.Env)
	tofuDir := filepath.Join(env["XDG_CONFIG_HOME"], "opentofu")
	files := []string{platform.Absolute(m.Dir, env["TF_CLI_CONFIG_FILE"]), platform.Absolute(m.Dir, env["TERRAFORM_CONFIG"]),
		filepath.Join(env["HOME"], ".terraformrc"), filepath.Join(env["HOME"], ".tofurc"), filepath.Join(tofuDir, "tofurc")}
	for _, dir := range []string{filepath.Join(env["HOME"], ".terraform.d"), tofuDir} {
		entries, _ := os.ReadDir(dir) // it is optional
		for _, e := range entries {
			if strings.Contains(e.Name(), ".tfrc") {
				files = append(files, filepath.Join(dir, e.Name()))
			}
		}
	}
	return files
}

// configuresOverrides reports whether the CLI configuration mentions dev_overrides. It stands in for the warning of init, if that has not
// run yet or may have another wording.
func (m Module) configuresOverrides() bool {
	return slices.ContainsFunc(m.cliConfigFiles(), func(file string) bool {
		text, _ := os.ReadFile(file) // it is optional
		return bytes.Contains(text, []byte("dev_overrides"))
	})
}

// isShim reports whether a path is a link to a program that starts the tool, as those of mise and aqua are.
func isShim(path string) bool {
	target, err := filepath.EvalSymlinks(path)
	name := filepath.Base(target)
	isTool := name == filepath.Base(path) || strings.Contains(name, "terraform") || strings.Contains(name, "tofu")
	return err == nil && !isTool
}

func isBinary(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }()
	magic := make([]byte, 4)
	if _, err := io.ReadFull(f, magic); err != nil {
		return false
	}
	return bytes.Equal(magic, []byte("\x7fELF"))
}
