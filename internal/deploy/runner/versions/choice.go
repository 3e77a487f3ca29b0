package versions

import (
	"context"
	"maps"

	"golang.org/x/mod/semver"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A pinChoice has the versions that a run uses for its modules and providers. The zero value takes the newest.
type pinChoice struct {
	driver.Pins
	// origin names the run that had them, as the subject of "ran".
	origin report.Text
	// retest is set if a release must fail without one of its modules. It is the operation that tests the newest ones instead.
	retest *remedy.Remedy
}

// choosePins returns the versions for a run, by the first rule that fits:
//
//   - A rollback gets those of its target, until its hold is lifted.
//   - A release to a promoted Unit gets those with which its counterpart has last run the same files.
//   - An operator's reapply of a promoted Unit gets those that the counterpart runs now.
//   - Any other run of a promoted Unit, such as a hotfix, a setting or a drift check, keeps the Unit's own.
//   - All other runs get the newest.
//
// A module of the counterpart does not replace a newer one of the Unit, unless a promotion follows the counterpart back from that one.
//
// The record of a plan never chooses a version, because the job of a pull request writes it.
func (c Chooser) choosePins(ctx context.Context) (pinChoice, error) {
	deploysOrChecks := c.Action == report.Apply || c.Action == report.Plan || c.Action == report.Verify
	if !deploysOrChecks || c.Unit.Metadata.Deletion != nil || c.Unit.Source() == nil {
		return pinChoice{}, nil
	}
	if choice, restores, err := c.restoredPins(ctx); restores || err != nil {
		return choice, err
	}
	unit, err := c.asPromoted()
	if unit == nil {
		return pinChoice{}, err
	}
	release, err := unit.release(ctx)
	switch {
	case err != nil:
		return pinChoice{}, err
	case release != noRelease:
		return unit.testedPins(ctx, release)
	}
	own, err := unit.keptPins(ctx)
	if knowsOwn := c.recordsVersions() || !own.Empty(); err == nil && knowsOwn && c.Reapplies {
		return unit.upstreamPins(ctx, own)
	}
	return own, err
}

// recordsVersions reports whether the Unit's deployment record has versions. Without them, the Unit may run newer ones than its Receipt or
// its counterpart has.
func (c Chooser) recordsVersions() bool {
	return c.Receipt != nil && !c.Receipt.Deployment.Versions.Empty()
}

// unfinishedChange returns the last run that began a change and has not succeeded, or the zero value.
func (c Chooser) unfinishedChange() records.AttemptedChange {
	attempt := c.Attempt()
	if !attempt.Invalidates() || attempt.LastChange == nil {
		return records.AttemptedChange{}
	}
	return *attempt.LastChange
}

// ownPins returns the versions in the Unit's deployment record. After a failed change it returns the versions of that run, because older
// ones would destroy what it has created, unless this one returns from the failed document to the deployed one.
func (c Chooser) ownPins() pinChoice {
	failed := c.unfinishedChange()
	returns := failed.UnitBlob != c.Unit.Blob && c.Receipt != nil && c.Receipt.UnitBlob == c.Unit.Blob
	if !failed.Versions.Empty() && !returns {
		return pinChoice{Pins: driver.Pins{Versions: failed.Versions}, origin: report.Textf("its last attempt")}
	}
	if c.Receipt == nil {
		return pinChoice{}
	}
	return pinChoice{Pins: driver.Pins{Versions: c.Receipt.Deployment.Versions}, origin: report.Textf("its last deployment")}
}

// lastModules returns the modules that the Unit runs. Without a record of them, it runs at least those of its Receipt.
func (c Chooser) lastModules() map[string]records.ModuleVersion {
	if own := c.ownPins(); !own.Empty() || c.Receipt == nil {
		return own.Modules
	}
	return recordedRun{Receipt: c.Receipt.Receipt}.versions(true).Modules
}

// lastProviders returns the providers of the last run that may have written the Unit's state.
func (c Chooser) lastProviders() map[string]string {
	if providers := c.unfinishedChange().Versions.Providers; providers != nil {
		return providers
	}
	if c.Receipt == nil {
		return nil
	}
	return recordedRun{Receipt: c.Receipt.Receipt, Recorded: c.Receipt.Deployment.Versions}.versions(false).Providers
}

// noOlderThan returns the pinned providers, each raised to its last version. An older one may be unable to read the state.
func noOlderThan(pinned, last map[string]string) map[string]string {
	raised := maps.Clone(pinned)
	for address, version := range pinned {
		if semver.Compare("v"+last[address], "v"+version) > 0 {
			raised[address] = last[address]
		}
	}
	return raised
}

// restoredPins reports whether a rollback decides the versions of a run, and returns them. It does until its hold is lifted, and in any
// case until it is deployed.
func (c Chooser) restoredPins(ctx context.Context) (_ pinChoice, restores bool, _ error) {
	held := c.RolledBack
	if deployed, _ := c.View.State.Deployed(c.Unit.Name, c.Unit.Blob); deployed { // the Unit's status reports an unreadable record
		return c.ownPins(), held, nil
	}
	hasDependencies := c.recordsVersions() || (c.Receipt != nil && ResolvedIn(c.Receipt.Receipt).hasDependencies())
	if !held && !hasDependencies { // most Units need not search the branch for a rollback
		return pinChoice{}, false, nil
	}
	target, err := c.RollbackTarget(ctx)
	if target == "" {
		return pinChoice{}, false, err
	}
	run, err := c.RestoredRun(ctx, target)
	if run == nil {
		return pinChoice{}, true, err
	}
	return pinChoice{Pins: driver.Pins{Versions: recordedRun(*run).versions(true)}, origin: report.Textf("the restored release")}, true, nil
}
