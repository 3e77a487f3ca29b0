package schemacache

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// A provider is a package that init has verified against the lock file.
type provider struct {
	address, version string
	// hashes are the checksums in the lock file after init. There is at least one.
	hashes     []string
	executable string
	// stamp is that of the package after init.
	stamp stamp
}

// A stamp identifies the content of a package without reading it, which takes a second for a large provider. It covers the
// identity and the change time of each file. Units share the files of a package, and so its stamp.
type stamp [sha256.Size]byte

// installedProviders returns the locked versions of a module's providers. It omits those that it cannot find.
func installedProviders(m Module) []provider {
	var providers []provider
	for _, locked := range m.lockedProviders() {
		executable := findExecutable(m.packageDir(locked.Address, locked.Version), path.Base(locked.Address))
		if executable == "" || len(locked.Hashes) == 0 {
			continue
		}
		stamp, err := stampOf(executable)
		if err != nil {
			continue
		}
		providers = append(providers, provider{address: locked.Address, version: locked.Version, hashes: locked.Hashes,
			executable: executable, stamp: stamp})
	}
	return providers
}

// findExecutable returns the file that the tool would start, or "": the first that is named after the provider's type.
func findExecutable(dir, providerType string) string {
	entries, _ := os.ReadDir(dir) // the tool reports a missing package
	for _, e := range entries {
		suffix, named := strings.CutPrefix(e.Name(), "terraform-provider-"+providerType)
		delimited := suffix == "" || suffix[0] == '_' || suffix[0] == '.'
		if named && delimited && !e.IsDir() {
			return filepath.Join(dir, e.Name())
		}
	}
	return ""
}

// stampOf returns the stamp of the package of an executable.
func stampOf(executable string) (stamp, error) {
	files := os.DirFS(filepath.Dir(executable))
	text := fmt.Appendln(nil, filepath.Base(executable))
	err := fs.WalkDir(files, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		info, err := fs.Stat(files, name)
		if err != nil {
			return err
		}
		text = fmt.Appendf(text, "%q %d %s\n", name, info.Size(), fileIdentity(info))
		return nil
	})
	return sha256.Sum256(text), err
}

// largeExecutable is the size, in bytes, from which a provider takes a noticeable time to hash and start.
const largeExecutable = 50 << 20

// isLarge reports whether the cache would save much time. The size of the schema is unknown without starting the provider.
func (p provider) isLarge() bool {
	info, err := os.Stat(p.executable)
	return err == nil && info.Size() >= largeExecutable
}

// checkUnchanged stands in for the checksum that the tool skips when it reattaches.
func (p provider) checkUnchanged() error {
	now, err := stampOf(p.executable)
	if err != nil || now != p.stamp {
		return errors.New("the package of " + p.address + " changed after init")
	}
	return nil
}
