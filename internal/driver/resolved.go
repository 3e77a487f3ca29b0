package driver

import (
	"errors"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
)

// Pins are the versions of earlier runs, which a driver installs in place of the newest ones. The zero value pins nothing.
type Pins struct {
	records.Versions
	// Fallback has the modules for the calls that Versions lacks.
	Fallback map[string]records.ModuleVersion
}

// Module returns the pin of a module, given the path of its call and its resource.ModuleVersion.Call. A call whose source or constraint
// has changed has none. A call that the pinned run lacked gets the pin of another one with the same source and constraint.
func (p Pins) Module(path, call string) (records.ModuleVersion, bool) {
	for _, modules := range []map[string]records.ModuleVersion{p.Modules, p.Fallback} {
		if pin, found := modules[path]; found && (pin.Call == call || pin.Call == "") {
			return pin, true
		}
	}
	for _, other := range slices.Sorted(maps.Keys(p.Modules)) {
		if pin := p.Modules[other]; pin.Call == call {
			return pin, true
		}
	}
	return records.ModuleVersion{}, false
}

// RootModule is the path of a root module that is itself downloaded. No call can have it.
const RootModule = "(root)"

// Resolved describes the dependencies with which a tool runs.
type Resolved struct {
	records.Versions
	// Older are the modules that have their pinned version although there is a newer one. Missed are those whose pinned version could not
	// be installed, so that they have the newest.
	Older, Missed []ModuleDifference
}

// A ModuleDifference describes a module whose pinned version is not the newest that its call allows.
type ModuleDifference struct {
	Path           string
	Pinned, Newest records.ModuleVersion
	// Cause says why the pin was missed, or is "".
	Cause string
}

// ErrProvidersRejected marks the error of a call that has changed nothing, because the tool does not accept a pinned provider. The call
// may succeed without those pins.
var ErrProvidersRejected = errors.New("the tool rejects a pinned provider")
