package schemacache

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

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

// initReusing runs init with placeholders for packages, and replaces them with links. If either fails, it undoes both and runs a native init.
// It returns the output of init and the linked packages.
func (in Installation) initReusing(ctx context.Context, packages []provider) (output string, linked []provider, err error) {
	if len(packages) == 0 {
		output, err = in.Init()
		return output, nil, err
	}
	added, err := addPlaceholders(in.Module, packages)
	if err != nil {
		return "", nil, reuseError(err)
	}
	output, initErr := in.Init()
	cause := errors.New("init failed")
	if initErr == nil {
		if linked, cause = added.replace(); cause == nil {
			return output, linked, nil
		}
	}
	if err := added.undo(); err != nil {
		return "", nil, reuseError(err)
	}
	if initErr != nil && ctx.Err() != nil {
		return "", nil, initErr
	}
	in.note("Running again without reusing providers, because " + cause.Error() + ".")
	return in.initReusing(ctx, nil)
}

// placeholders are the changes to a module for one init.
type placeholders struct {
	module   Module
	packages []provider
	// locked holds the entries of the original lock file, and backup is the path to which it was moved.
	locked []config.LockedProvider
	backup string
	// lockText is the lock file that init gets.
	lockText string
}

// addPlaceholders creates the placeholders and makes the lock file accept them.
func addPlaceholders(m Module, packages []provider) (placeholders, error) {
	var addresses []string
	for _, p := range packages {
		if err := os.MkdirAll(m.packageDir(p.address, p.version), 0o755); err != nil {
			return placeholders{}, err
		}
		addresses = append(addresses, p.address)
	}
	text, err := config.LockFileWithHash(m.lockFile(), placeholderHash, addresses)
	if err != nil {
		return placeholders{}, err
	}
	added := placeholders{module: m, packages: packages, locked: m.lockedProviders(), backup: m.lockFile() + ".gitopsctr", lockText: text}
	// The original is moved and not written, because it may be a link to the file of other modules.
	if err := os.Rename(m.lockFile(), added.backup); err != nil {
		return placeholders{}, err
	}
	return added, os.WriteFile(m.lockFile(), []byte(text), 0o644)
}

// undo restores the lock file, and removes all providers. The module had none before.
func (ph placeholders) undo() error {
	return errors.Join(os.Rename(ph.backup, ph.module.lockFile()), os.RemoveAll(ph.module.providersDir()))
}

// replace removes the placeholders after a successful init, and links the packages that the lock file still selects. It fails if a
// placeholder has left a trace, and undo is still possible then.
func (ph placeholders) replace() (linked []provider, err error) {
	m := ph.module
	if hasPlaceholderHash(m.DataDir) {
		return nil, errors.New("init recorded the checksum of a placeholder")
	}
	text, err := os.ReadFile(m.lockFile())
	if err != nil {
		return nil, err
	}
	rewritten := string(text) != ph.lockText
	lock := ph.locked
	if rewritten {
		if lock, err = ph.cleanLockFile(string(text)); err != nil {
			return nil, err
		}
	}
	for _, p := range ph.packages {
		isLinked, err := ph.link(p, lock)
		if err != nil {
			return nil, err
		}
		if isLinked {
			linked = append(linked, p)
		}
	}
	if rewritten {
		return linked, os.Remove(ph.backup)
	}
	return linked, os.Rename(ph.backup, m.lockFile())
}

// cleanLockFile removes placeholderHash from the lock file that init has written, and returns its entries.
func (ph placeholders) cleanLockFile(text string) ([]config.LockedProvider, error) {
	text = withoutPlaceholders.Replace(text)
	if err := os.WriteFile(ph.module.lockFile(), []byte(text), 0o644); err != nil {
		return nil, err
	}
	lock := ph.module.lockedProviders()
	isUnreadable := func(p provider) bool {
		hasEntry := slices.ContainsFunc(lock, func(entry config.LockedProvider) bool { return entry.Address == p.address })
		return !hasEntry && strings.Contains(text, strconv.Quote(p.address))
	}
	if strings.Contains(text, placeholderHash) || slices.ContainsFunc(ph.packages, isUnreadable) {
		return nil, errors.New("init wrote the lock file in an unknown format")
	}
	return lock, nil
}

// link replaces one placeholder with its package, and reports whether the module needed that.
func (ph placeholders) link(p provider, lock []config.LockedProvider) (bool, error) {
	dir := ph.module.packageDir(p.address, p.version)
	if findExecutable(dir, path.Base(p.address)) != "" {
		return false, nil // the tool has installed the package after all
	}
	hashes, selected := p.hashesIn(lock)
	if !selected {
		return false, os.RemoveAll(dir)
	}
	// A new checksum would be one of the placeholder.
	if original, _ := p.hashesIn(ph.locked); !slices.Equal(original, hashes) {
		return false, errors.New("init changed the checksums of " + p.address)
	}
	if err := p.checkUnchanged(); err != nil {
		return false, err
	}
	if os.Remove(dir) != nil {
		return false, errors.New("init changed the placeholder of " + p.address)
	}
	return true, os.Symlink(filepath.Dir(p.executable), dir)
}

// hashesIn returns the sorted checksums that a lock file has for the package, and whether it selects the package's version.
func (p provider) hashesIn(lock []config.LockedProvider) (hashes []string, selected bool) {
	for _, entry := range lock {
		if entry.Address == p.address && entry.Version == p.version {
			return slices.Compact(slices.Sorted(slices.Values(entry.Hashes))), true
		}
	}
	return nil, false
}

// maxRecord is the size of the largest file, in bytes, that is taken for a record of init and not for a program.
const maxRecord = 1 << 20

// hasPlaceholderHash reports whether a record in a data directory has placeholderHash. Downloaded modules are not searched.
func hasPlaceholderHash(dataDir string) (found bool) {
	files := os.DirFS(dataDir)
	_ = fs.WalkDir(files, ".", func(name string, e fs.DirEntry, err error) error { // the callback returns no error
		if err != nil || name == "modules" {
			return fs.SkipDir
		}
		if info, err := e.Info(); err == nil && info.Mode().IsRegular() && info.Size() <= maxRecord {
			text, _ := fs.ReadFile(files, name) // the tool cannot use an unreadable file either
			found = found || strings.Contains(string(text), placeholderHash)
		}
		return nil
	})
	return found
}

func reuseError(err error) error {
	return &driver.Error{Op: "reuse the verified providers", Err: err, Fix: "set GITOPSCTR_SCHEMA_CACHE=false to install them for each Unit"}
}
