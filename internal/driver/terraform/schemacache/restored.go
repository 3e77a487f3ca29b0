package schemacache

import (
	"path"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// Restored collects the packages that the caller of Install has verified for one init, so that even the first init of a run need not
// hash them again. Their directories must outlive the Unit. The zero value is empty.
type Restored struct{ packages []provider }

// Verify calls verify, which hashes the package in dir and returns its h1: checksum if the lock file accepts it, or "". It records an
// accepted package, and reports whether it is one.
//
// The stamp is taken first. A change during or after the hashing therefore leaves the package to the tool's own verification.
func (r *Restored) Verify(locked config.LockedProvider, dir string, verify func() (checksum string)) bool {
	executable := findExecutable(dir, path.Base(locked.Address))
	if executable == "" {
		return verify() != ""
	}
	before, err := stampOf(executable)
	checksum := verify()
	if checksum != "" && err == nil {
		r.packages = append(r.packages, provider{address: locked.Address, version: locked.Version, hashes: []string{checksum},
			executable: executable, stamp: before})
	}
	return checksum != ""
}

// addRestored adds the restored packages of an installation to the verified ones.
func (c *Cache) addRestored(in Installation, source string) {
	if len(in.Restored.packages) > 0 && !in.configuresOverrides() {
		c.addVerified(source, in.Restored.packages...)
	}
}
