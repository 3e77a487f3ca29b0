// Package versions decides which versions of its modules and providers a run of a Unit gets, and reads those of earlier runs. A promoted
// Unit gets the ones that its source environment has tested. The package installs nothing: that is the driver's work.
package versions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	unitinputs "github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/previous"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Chooser chooses the versions for one run of a Unit.
type Chooser struct {
	previous.Reader
	// Reapplies is set if an operator has asked for a reapply, and for nothing more specific.
	Reapplies bool
	// Asks is set if the user is asked about the run's plan.
	Asks bool
	// DocumentsRevision is the commit of the documents that the run applies or plans, or "".
	DocumentsRevision string
	NewComparer       func() *unitinputs.Comparer
	// NewCounterpartFinder returns the finder for a specification revision.
	NewCounterpartFinder func(ctx context.Context, revision string) observed.CounterpartFinder
}

// A Keeper gives the driver calls of one run the versions of its Chooser, and judges and records those that the driver has installed.
type Keeper struct {
	chooser Chooser
	record  func(records.Versions)

	// tool is the name and version of the driver's tool.
	tool string
	// choice is set when a driver first asks for its pins.
	choice *pinChoice
	// resolved is the driver's last report.
	resolved driver.Resolved
	// providersRejected is set once the tool has refused the pinned providers.
	providersRejected bool
}

// NewKeeper returns the Keeper of a run. record receives the versions for the deployment record, before the driver changes anything.
func NewKeeper(c Chooser, record func(records.Versions)) *Keeper {
	return &Keeper{chooser: c, record: record}
}

// ForCall returns the driver.VersionKeeper of a call that runs in ctx and writes to log.
func (k *Keeper) ForCall(ctx context.Context, log io.Writer) driver.VersionKeeper {
	return call{k, ctx, log}
}

// Tool returns the name and version of the tool that the driver has used, or "".
func (k *Keeper) Tool() string { return k.tool }

// A call is a Keeper during one driver call.
type call struct {
	*Keeper
	ctx context.Context
	log io.Writer
}

func (k call) NoteTool(name string) { k.tool = name }

func (k call) Pins() (driver.Pins, error) {
	if k.choice == nil {
		choice, err := k.chooser.choosePins(k.ctx)
		if err := gitstate.UnlessLost(k.ctx, err); err != nil { // like a Receipt without versions, a lost commit leaves nothing to pin
			return driver.Pins{}, fmt.Errorf("find the tested versions of its modules: %w", err)
		}
		k.choice = &choice
	}
	pins := k.choice.Pins
	pins.Providers = noOlderThan(pins.Providers, k.chooser.lastProviders())
	if k.providersRejected {
		pins.Providers = nil
	}
	return pins, nil
}

// Accept returns an error if a release lacks a module that it was tested with. Otherwise it keeps the versions for the deployment record.
func (k call) Accept(r driver.Resolved) error {
	if len(r.Missed) > 0 && k.choice.retest != nil {
		retest := k.choice.retest
		return report.Explain("this Unit cannot get the modules that %s ran", k.choice.origin).Quoting(describeMissed(r.Missed)...).
			Advising("to test the newest ones, use the operation `reapply` for `%s` in `%s`, and then promote again", retest.Name, retest.Environment).
			Advising("if `%s` has newer files by now, promote those", retest.Environment).
			Hinting("the command for the reapply is: %s", retest.Command()).Err()
	}
	k.resolved = r
	k.record(r.Versions)
	for _, text := range describeOlder(r.Older) {
		_, _ = fmt.Fprintf(k.log, "PINNED  %s\n", text)
	}
	return nil
}

// Retrying returns an attempt that is repeated with the newest providers if the tool rejects the pinned ones.
func (k *Keeper) Retrying(attempt func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		err := attempt(ctx)
		if !errors.Is(err, driver.ErrProvidersRejected) {
			return err
		}
		k.providersRejected = true
		return attempt(ctx)
	}
}

// Warnings names the versions that are not the chosen ones. In a plan and after a failure, it also names the chosen ones that are not
// the newest.
func (k *Keeper) Warnings(failed bool) (warnings []*report.Explanation) {
	if missed := k.resolved.Missed; len(missed) > 0 {
		warnings = append(warnings, report.Explain("this Unit takes the newest modules in place of those that %s ran", k.choice.origin).
			Quoting(describeMissed(missed)...))
	}
	if older := describeOlder(k.resolved.Older); len(older) > 0 && (failed || k.chooser.Action == report.Plan) {
		warning := report.Explain("this Unit gets the modules that %s ran, which are not the newest", k.choice.origin).Quoting(older...)
		if retest := k.choice.retest; failed && retest != nil {
			warning = warning.Advising("if it needs a newer one, use the operation `reapply` for `%s` in `%s`, and then promote again", retest.Name, retest.Environment)
		}
		warnings = append(warnings, warning)
	}
	if k.providersRejected {
		warnings = append(warnings, report.Explain("this Unit takes the newest providers, because the tool rejects those that %s ran", k.choice.origin))
	}
	return warnings
}

// describeOlder omits the raised modules, which the origin of the pins has not run.
func describeOlder(modules []driver.ModuleDifference) (texts []string) {
	for _, d := range modules {
		if d.Raised {
			continue
		}
		texts = append(texts, fmt.Sprintf("module %s is %s, and the newest is %s", cmp.Or(d.Source, d.Path), shortVersion(d.Pinned), shortVersion(d.Newest)))
	}
	return texts
}

func describeMissed(modules []driver.ModuleDifference) (texts []string) {
	for _, d := range modules {
		texts = append(texts, fmt.Sprintf("module %s is %s instead of %s (%s)", cmp.Or(d.Source, d.Path), shortVersion(d.Newest),
			shortVersion(d.Pinned), d.Cause))
	}
	return texts
}

// shortVersion returns the number of a version, or else its abbreviated commit or digest.
func shortVersion(m records.ModuleVersion) string {
	hex, isDigest := strings.CutPrefix(m.Version, "sha256:")
	switch {
	case m.Commit != "":
		return report.Abbreviate(m.Commit)
	case isDigest:
		return "sha256:" + report.Abbreviate(hex)
	case m.Version == "":
		return "unknown"
	}
	return m.Version
}
