package schemacache

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// The tool does not install a provider if the module already has a package that the lock file accepts. While init runs, an empty
// directory therefore takes the place of a reused package, and the lock file also lists the checksum of that placeholder.
//
// Everything else remains the tool's decision: it checks the version constraints of all modules, asks the registry or mirror for the
// version, follows -upgrade and removes unused providers from the lock file. For a provider in TF_REATTACH_PROVIDERS it would check nothing.

// placeholderHash is the checksum of an empty directory.
const placeholderHash = "h1:47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU="

// withoutPlaceholders removes placeholderHash from a lock file that the tool has written, with one checksum per line.
var withoutPlaceholders = strings.NewReplacer(`    "`+placeholderHash+"\",\n", "")

// initReusing runs init with placeholders for packages, and then links those that the lock file still selects. It returns the output of
// init and the linked packages.
func (in Installation) initReusing(packages []provider) (output string, linked []provider, err error) {
	if len(packages) == 0 {
		output, err = in.Init()
		return output, nil, err
	}
	restoreLockFile, err := in.addPlaceholders(packages)
	if err != nil {
		return "", nil, reuseError(err)
	}
	output, initErr := in.Init()
	packages = in.removePlaceholders(packages)
	restoreErr := restoreLockFile()
	switch {
	case initErr != nil:
		return "", nil, initErr
	case restoreErr != nil:
		return "", nil, reuseError(restoreErr)
	case slices.ContainsFunc(packages, func(p provider) bool { return p.checkUnchanged() != nil }):
		return in.initReusing(nil)
	}
	lock := in.lockedProviders()
	for _, p := range packages {
		if !slices.ContainsFunc(lock, p.acceptedBy) {
			continue
		}
		if err := os.Symlink(filepath.Dir(p.executable), in.packageDir(p.address, p.version)); err != nil {
			return "", nil, reuseError(err)
		}
		linked = append(linked, p)
	}
	return output, linked, nil
}

// addPlaceholders creates the placeholders and makes the lock file accept them. The returned function removes their checksum again.
func (m Module) addPlaceholders(packages []provider) (restoreLockFile func() error, err error) {
	var addresses []string
	for _, p := range packages {
		if err := os.MkdirAll(m.packageDir(p.address, p.version), 0o755); err != nil {
			return nil, err
		}
		addresses = append(addresses, p.address)
	}
	text, err := config.LockFileWithHash(m.lockFile(), placeholderHash, addresses)
	if err != nil {
		return nil, err
	}
	// The original is moved and not written, because it may be a link to the file of other modules.
	original := m.lockFile() + ".gitopsctr"
	if err := os.Rename(m.lockFile(), original); err != nil {
		return nil, err
	}
	restoreLockFile = func() error {
		now, err := os.ReadFile(m.lockFile())
		if err != nil {
			return err
		}
		if string(now) == text {
			return os.Rename(original, m.lockFile())
		}
		return errors.Join(os.WriteFile(m.lockFile(), []byte(withoutPlaceholders.Replace(string(now))), 0o644), os.Remove(original))
	}
	return restoreLockFile, os.WriteFile(m.lockFile(), []byte(text), 0o644)
}

// removePlaceholders removes the placeholders, and returns the packages that still had one. If the tool has installed a package after
// all, its path is no longer an empty directory.
func (m Module) removePlaceholders(packages []provider) (removed []provider) {
	for _, p := range packages {
		if syscall.Rmdir(m.packageDir(p.address, p.version)) == nil {
			removed = append(removed, p)
		}
	}
	return removed
}

func reuseError(err error) error {
	return &driver.Error{Op: "reuse the providers of another Unit", Err: err, Fix: "set GITOPSCTR_SCHEMA_CACHE=false to install them for each Unit"}
}
