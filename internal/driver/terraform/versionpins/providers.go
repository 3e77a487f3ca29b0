package versionpins

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

var (
	upgradeFlag  = regexp.MustCompile(`^["']?--?upgrade(=true)?["']?$`)
	readOnlyLock = regexp.MustCompile(`-lockfile[= ]["']?readonly`)
	// providerRejection matches the errors for a locked provider that a constraint excludes, that is gone, that lacks this platform, or
	// that is older than the one which wrote the state.
	providerRejection = regexp.MustCompile(`locked provider|previously-selected version|Incompatible provider version|newer provider version`)
)

// LockProviders adds the pinned providers that the lock file lacks. args are the job's arguments for init. If they ask for an
// upgrade, which InitFlags overrules, the entries of the lock file do not count.
func (p *Installer) LockProviders(w Workdir, args []string) error {
	pinsNothing := len(p.pins.Providers) == 0 && !p.PinsModules()
	if pinsNothing || readOnlyLock.MatchString(strings.Join(args, " ")) {
		return nil
	}
	file := filepath.Join(w.Dir, tools.LockFile)
	text, _ := os.ReadFile(file) // empty for a missing file
	upgrades := slices.ContainsFunc(args, upgradeFlag.MatchString)
	if upgrades {
		text = nil
	}
	locked := config.ParseLockFile(text)
	for _, address := range slices.Sorted(maps.Keys(p.pins.Providers)) {
		if !slices.ContainsFunc(locked, func(entry config.LockedProvider) bool { return entry.Address == address }) {
			text = fmt.Appendf(text, "\nprovider %q {\n  version = %q\n}\n", address, p.pins.Providers[address])
			w.Note("Provider " + address + " is pinned to " + p.pins.Providers[address] + ".")
			p.locksProviders = true
		}
	}
	if !p.locksProviders && !upgrades {
		return nil
	}
	err := os.Remove(file) // it may be a link to a shared one
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return errors.Join(err, os.WriteFile(file, text, privateFile))
}

// MayCause reports whether a pinned provider may have caused an error. text is the tool's output without colours and borders.
func (p *Installer) MayCause(text string) bool {
	return p.locksProviders && providerRejection.MatchString(strings.Join(strings.Fields(text), " "))
}
