package schemacache

import (
	"context"
	"io"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/mod/sumdb/dirhash"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// To link a package from the user's plugin cache or an unpacked mirror, init hashes it up to four times. This file hashes it once instead.
// The search for the package need not agree with the tool's in every case, because the lock file's checksum decides whether it is used.

// addUnpacked verifies the locked packages that are unpacked on this machine and that the run has not verified yet.
func (c *Cache) addUnpacked(ctx context.Context, in Installation, source string) {
	entries := slices.DeleteFunc(in.lockedProviders(), func(entry config.LockedProvider) bool {
		return !verifiesFiles(entry.Hashes) || len(c.reusable(source, []config.LockedProvider{entry})) > 0
	})
	if len(entries) == 0 {
		return
	}
	dirs := in.unpackedDirs()
	found := map[string]config.LockedProvider{} // by executable
	for _, entry := range entries {
		if executable := in.findUnpacked(dirs, entry); executable != "" {
			found[executable] = entry
		}
	}
	if len(found) == 0 || in.configuresOverrides() {
		return
	}
	c.AdmitDuring(ctx, in.Module, func(ctx context.Context) {
		var hashing sync.WaitGroup
		for executable, entry := range found {
			hashing.Go(func() {
				if p, accepted := c.verify(ctx, executable, entry); accepted {
					c.addVerified(source, p)
				}
			})
		}
		hashing.Wait()
	})
}

// unpackedDirs returns the directories in which init looks for unpacked packages, in its order.
func (in Installation) unpackedDirs() (dirs []string) {
	for _, flag := range pluginDirFlag.FindAllStringSubmatch(strings.Join(in.Args, " "), -1) {
		dirs = append(dirs, flag[1])
	}
	if len(dirs) > 0 { // the flag replaces all other sources
		return dirs
	}
	if pluginCache, _ := driver.Lookup(in.Env, "TF_PLUGIN_CACHE_DIR"); pluginCache != "" {
		dirs = append(dirs, pluginCache)
	}
	for _, file := range in.cliConfigFiles() {
		dirs = append(dirs, config.FilesystemMirrors(file)...)
	}
	return dirs
}

// findUnpacked returns the executable of the first package in dirs that has the locked version. It returns "" if there is none, or if that
// package is deleted when the Unit ends.
func (in Installation) findUnpacked(dirs []string, entry config.LockedProvider) string {
	name := filepath.Join(entry.Address, entry.Version, runtime.GOOS+"_"+runtime.GOARCH)
	if !filepath.IsLocal(name) {
		return ""
	}
	for _, dir := range dirs {
		packageDir := platform.RealPath(filepath.Join(platform.Absolute(in.Dir, dir), name))
		switch executable := findExecutable(packageDir, path.Base(entry.Address)); {
		case executable == "":
		case in.isPrivate(packageDir):
			return ""
		default:
			return executable
		}
	}
	return ""
}

// verify reports whether an entry of a lock file accepts the package of an executable. The stamp is taken first, so a change during or
// after the hashing leaves the package to the tool's own verification.
func (c *Cache) verify(ctx context.Context, executable string, entry config.LockedProvider) (provider, bool) {
	before, err := stampOf(executable)
	if err != nil {
		return provider{}, false
	}
	c.mu.Lock()
	checksum, known := c.checksums[before]
	c.mu.Unlock()
	if !known {
		if checksum, err = hashPackage(ctx, filepath.Dir(executable)); err != nil {
			return provider{}, false
		}
		c.addChecksum(before, checksum)
	}
	p := provider{address: entry.Address, version: entry.Version, hashes: []string{checksum}, executable: executable, stamp: before}
	return p, p.acceptedBy(entry)
}

func (c *Cache) addChecksum(files stamp, checksum string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.checksums == nil {
		c.checksums = map[stamp]string{}
	}
	c.checksums[files] = checksum
}

// hashPackage returns the h1: checksum of the files in dir. It stops when ctx ends.
func hashPackage(ctx context.Context, dir string) (string, error) {
	files, err := dirhash.DirFiles(dir, "")
	if err != nil {
		return "", err
	}
	return dirhash.Hash1(files, func(name string) (io.ReadCloser, error) {
		file, err := os.Open(filepath.Join(dir, name))
		return cancellableFile{ReadCloser: file, cancelled: ctx.Err}, err
	})
}

// A cancellableFile fails to read once cancelled returns an error.
type cancellableFile struct {
	io.ReadCloser
	cancelled func() error
}

func (f cancellableFile) Read(p []byte) (int, error) {
	if err := f.cancelled(); err != nil {
		return 0, err
	}
	return f.ReadCloser.Read(p)
}
