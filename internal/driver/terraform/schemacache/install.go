package schemacache

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// An Installation is the init of one root module.
type Installation struct {
	// Module has no InitOutput yet.
	Module
	// Args are the arguments of init, including those from the environment.
	Args []string
	// Private lists the directories that are deleted when the module's Unit ends.
	Private []string
	// Restored holds the packages from earlier runs that the caller has verified for this init.
	Restored Restored
	// Preloader is set if the module is going to be planned, in the same directory and environment.
	Preloader *Preloader
	// Init runs the tool and returns its output.
	Init func() (string, error)
}

// A verifiedPackage is a provider package that this run has checked against a lock file: in an init, or before one.
type verifiedPackage struct {
	provider
	// source identifies the settings with which that init found the package.
	source string
}

// Install runs an init, and saves it from installing the packages that the caller or an earlier init has verified, or that are unpacked on
// this machine already. The tool hashes a package several times to install it, which is nearly all of its work for a large provider.
//
// Install never waits for another init. Commands that do not go through a Session verify a reused package like any other.
func (c *Cache) Install(ctx context.Context, in Installation) error {
	// The packages of an initialized module stay as they are. Init may not have verified them, so they are not shared either.
	_, err := os.Lstat(in.providersDir())
	if c == nil || !errors.Is(err, fs.ErrNotExist) {
		_, err := in.Init()
		return err
	}
	source := in.source()
	c.addRestored(in, source)
	c.addUnpacked(ctx, in, source)
	packages := c.reusable(source, in.lockedProviders())
	if len(packages) > 0 && c.admit(ctx, in.Module).obstacle != "" {
		packages = nil
	}
	in.Preloader.preload(c, in.Module, packages)
	output, linked, err := in.initReusing(ctx, packages)
	if err != nil {
		return err
	}
	in.InitOutput = output
	c.remember(ctx, in, source, linked)
	return nil
}

// reusable returns an unchanged package from source for each entry of a lock file that accepts one.
func (c *Cache) reusable(source string, lock []config.LockedProvider) []provider {
	c.mu.Lock()
	verified := slices.Clone(c.verified)
	c.mu.Unlock()
	var packages []provider
	for _, entry := range lock {
		i := slices.IndexFunc(verified, func(p verifiedPackage) bool {
			return p.source == source && p.acceptedBy(entry) && p.checkUnchanged() == nil
		})
		if i >= 0 {
			packages = append(packages, verified[i].provider)
		}
	}
	return packages
}

// acceptedBy reports whether an entry of a lock file selects and accepts the package. The tool does not report which checksum it has
// verified, so the entry needs all that the package's own lock file had after init.
func (p provider) acceptedBy(entry config.LockedProvider) bool {
	lacks := func(hash string) bool { return !slices.Contains(entry.Hashes, hash) }
	return entry.Address == p.address && entry.Version == p.version && !slices.ContainsFunc(p.hashes, lacks)
}

// remember records the packages that a successful init has installed itself, if their files outlive its Unit. Those are in a plugin
// cache or an unpacked mirror.
func (c *Cache) remember(ctx context.Context, in Installation, source string, linked []provider) {
	var packages []provider
	for _, p := range installedProviders(in.Module) {
		dir := platform.RealPath(filepath.Dir(p.executable))
		wasLinked := slices.ContainsFunc(linked, func(other provider) bool { return other.address == p.address })
		verifiable := verifiesFiles(p.hashes) // with -lockfile=readonly, init does not add such a checksum
		if wasLinked || !verifiable || in.isPrivate(dir) {
			continue
		}
		p.executable = filepath.Join(dir, filepath.Base(p.executable))
		packages = append(packages, p)
	}
	if len(packages) == 0 || c.admit(ctx, in.Module).obstacle != "" {
		return
	}
	c.addVerified(source, packages...)
}

func (c *Cache) addVerified(source string, packages ...provider) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, p := range packages {
		c.verified = append(c.verified, verifiedPackage{provider: p, source: source})
	}
}

// verifiesFiles reports whether the checksums of a lock file can verify an unpacked package. Those of archives cannot.
func verifiesFiles(hashes []string) bool {
	return slices.ContainsFunc(hashes, func(hash string) bool { return strings.HasPrefix(hash, "h1:") })
}

// isPrivate reports whether a path without symbolic links belongs to the module's Unit.
func (in Installation) isPrivate(path string) bool {
	return slices.ContainsFunc(slices.Concat(in.Private, []string{in.DataDir}), func(dir string) bool {
		below, err := filepath.Rel(platform.RealPath(dir), path)
		return err == nil && filepath.IsLocal(below)
	})
}

var (
	// sourceVariables hold the paths from which the tools take their CLI configuration, implied mirrors and plugin cache.
	sourceVariables = []string{"TF_CLI_CONFIG_FILE", "TERRAFORM_CONFIG", "TF_PLUGIN_CACHE_DIR", "HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME",
		"XDG_DATA_DIRS"}
	pluginDirFlag = regexp.MustCompile(`-plugin-dir[= ](\S+)`)
)

// source identifies the settings that decide where init gets its packages. Another mirror may have other files for the same version.
func (in Installation) source() string {
	settings := append([]string{in.Tool.Path}, pluginDirFlag.FindAllString(strings.Join(in.Args, " "), -1)...)
	values := driver.Variables(in.Env)
	for _, name := range sourceVariables {
		if values[name] != "" {
			settings = append(settings, name+"="+platform.Absolute(in.Dir, values[name]))
		}
	}
	ownMirror := filepath.Join(in.Dir, "terraform.d", "plugins")
	if _, err := os.Stat(ownMirror); err == nil {
		settings = append(settings, ownMirror)
	}
	return strings.Join(settings, "\x00")
}
