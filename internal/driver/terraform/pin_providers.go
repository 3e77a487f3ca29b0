package terraform

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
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

// lockProviders adds the pinned providers that the lock file lacks, and reports whether there are any. args are the job's arguments for
// init. If they ask for an upgrade, which initFlags overrules, the entries of the lock file do not count.
func (p *pinning) lockProviders(args []string) (added bool, _ error) {
	pinsNothing := len(p.pins.Providers) == 0 && !p.pinsModules()
	if pinsNothing || readOnlyLock.MatchString(strings.Join(args, " ")) {
		return false, nil
	}
	file := filepath.Join(p.cli.dir, tools.LockFile)
	text, _ := os.ReadFile(file) // empty for a missing file
	upgrades := slices.ContainsFunc(args, upgradeFlag.MatchString)
	if upgrades {
		text = nil
	}
	locked := config.ParseLockFile(text)
	for _, address := range slices.Sorted(maps.Keys(p.pins.Providers)) {
		if !slices.ContainsFunc(locked, func(entry config.LockedProvider) bool { return entry.Address == address }) {
			text = fmt.Appendf(text, "\nprovider %q {\n  version = %q\n}\n", address, p.pins.Providers[address])
			p.cli.note("Provider " + address + " is pinned to " + p.pins.Providers[address] + ".")
			added = true
		}
	}
	if !added && !upgrades {
		return false, nil
	}
	return added, errors.Join(removeIfExists(file), os.WriteFile(file, text, privateFile)) // it may be a link to a shared one
}

// markRejection adds driver.ErrProvidersRejected to the error of a session if a pinned provider may have caused it. p may be nil.
func (p *pinning) markRejection(err error) error {
	failure, ok := errors.AsType[*driver.Error](err)
	if !ok || p == nil || !p.locksProviders {
		return err
	}
	text := decoration.ReplaceAllString(failure.Detail+"\n"+failure.Tail, "")
	if !providerRejection.MatchString(strings.Join(strings.Fields(text), " ")) {
		return err
	}
	return fmt.Errorf("%w: %w", driver.ErrProvidersRejected, err)
}
