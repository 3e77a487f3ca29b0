package providercache

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"golang.org/x/mod/sumdb/dirhash"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// fill runs an init that may download into the cache, after restoring packages from earlier runs. Only packages that the lock file
// verifies are restored, because every Unit of this run may use them. The caller holds c.filling.
func (c *Cache) fill(in Installation) error {
	packages := c.locked(in, c.dir)
	for _, p := range packages {
		_, err := os.Lstat(p.dir)
		absent := err != nil
		restored := absent && c.kept.Restore(p.name, p.dir, func() bool { return in.verify(p, p.Hashes) })
		if restored || c.restoreArchive(in, p, absent) {
			c.isKept[p.name] = true
		}
	}
	return c.download(in, c.dir, packages, c.isKept)
}

// download runs init with the cache in dir, and then saves the packages for later runs. It saves the unpacked files of a package if the
// lock file can verify them, and otherwise its archive (see archives.go). It adds the saved packages to isKept.
func (c *Cache) download(in Installation, dir string, packages []lockedPackage, isKept map[string]bool) error {
	if len(packages) == 0 {
		return c.init(in, dir)
	}
	temp, err := os.MkdirTemp(in.Private, "downloads-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(temp) }()
	archives, err := catchArchives(temp, func(env ...string) error { return c.init(in, dir, env...) })
	if err != nil {
		return err
	}
	for _, p := range packages {
		switch info, err := os.Lstat(p.dir); {
		case err != nil || !info.IsDir():
			// The package is missing, or is a link to an unpacked mirror. There is nothing to keep.
		case !isKept[p.name] && p.checksumIn(p.Hashes) != "":
			c.kept.Save(p.name, p.dir)
			isKept[p.name] = true
		case c.keepArchive(p, archives):
			// The archive is kept even if the unpacked files already are. If this module's lock file cannot verify those files,
			// OpenTofu downloads the package again.
			isKept[p.name] = true
		case !isKept[p.name]:
			in.Unverifiable(p.Address)
		}
	}
	return nil
}

// A lockedPackage is the package of a locked provider for this platform.
type lockedPackage struct {
	config.LockedProvider
	name, dir string
}

// locked returns the packages that the root module's lock file lists with checksums, and their paths in the cache directory dir. It returns
// none if packages are not kept between runs.
func (c *Cache) locked(in Installation, dir string) (packages []lockedPackage) {
	for _, provider := range config.ReadLockFile(filepath.Join(in.Dir, tools.LockFile)) {
		name := provider.Address + "/" + provider.Version + "/" + runtime.GOOS + "_" + runtime.GOARCH
		if c.kept != "" && filepath.IsLocal(name) && len(provider.Hashes) > 0 {
			packages = append(packages, lockedPackage{provider, name, filepath.Join(dir, name)})
		}
	}
	return packages
}

// verify reports whether the unpacked files of a restored package have one of the checksums.
func (in Installation) verify(p lockedPackage, checksums []string) bool {
	return in.Verify(p.LockedProvider, p.dir, func() string { return p.checksumIn(checksums) })
}

// checksumIn hashes the unpacked files. It returns their checksum if it is one of the accepted ones, and otherwise "".
func (p lockedPackage) checksumIn(accepted []string) string {
	hash, err := dirhash.HashDir(p.dir, "", dirhash.Hash1)
	if err != nil || !slices.Contains(accepted, hash) {
		return ""
	}
	return hash
}
