package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A pinning gives the driver calls of one task the versions of choosePins, and judges and records those that the driver has installed.
type pinning struct {
	session *Session
	task    Task

	// choice is set when a driver first asks for its pins.
	choice *pinChoice
	// resolved is the driver's last report.
	resolved driver.Resolved
	// providersRejected is set once the tool has refused the pinned providers.
	providersRejected bool
}

// attach sets the Pins and the OnResolved of a driver call.
func (p *pinning) attach(ctx context.Context, u *driver.Unit) {
	log := u.Log
	u.Pins = func() (driver.Pins, error) { return p.pins(ctx) }
	u.OnResolved = func(r driver.Resolved) error { return p.accept(r, log) }
}

func (p *pinning) pins(ctx context.Context) (driver.Pins, error) {
	if p.choice == nil {
		choice, err := p.session.choosePins(ctx, p.task)
		if err := gitstate.UnlessLost(ctx, err); err != nil { // like a Receipt without versions, a lost commit leaves nothing to pin
			return driver.Pins{}, fmt.Errorf("find the tested versions of its modules: %w", err)
		}
		p.choice = &choice
	}
	pins := p.choice.Pins
	pins.Providers = noOlderThan(pins.Providers, p.task.lastProviders())
	if p.providersRejected {
		pins.Providers = nil
	}
	return pins, nil
}

// accept returns an error if a release lacks a module that it was tested with. Otherwise it keeps the versions for the deployment record.
func (p *pinning) accept(r driver.Resolved, log io.Writer) error {
	if len(r.Missed) > 0 && p.choice.retest != nil {
		retest := p.choice.retest
		return report.Explain("this Unit cannot get the modules that %s ran", p.choice.origin).Quoting(describeMissed(r.Missed)...).
			Advising("to test the newest ones, use the operation `reapply` for `%s` in `%s`, and then promote again", retest.Name, retest.Environment).
			Advising("if `%s` has newer files by now, promote those", retest.Environment).
			Hinting("the command for the reapply is: %s", retest.Command()).Err()
	}
	p.resolved = r
	if p.task.journal != nil {
		p.task.journal.Versions = r.Versions
	}
	for _, text := range describeOlder(r.Older) {
		_, _ = fmt.Fprintf(log, "PINNED  %s\n", text)
	}
	return nil
}

// retrying returns an attempt that is repeated with the newest providers if the tool rejects the pinned ones.
func (p *pinning) retrying(attempt func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		err := attempt(ctx)
		if !errors.Is(err, driver.ErrProvidersRejected) {
			return err
		}
		p.providersRejected = true
		return attempt(ctx)
	}
}

// warnings names the versions that are not the chosen ones. In a plan and after a failure, it also names the chosen ones that are not
// the newest.
func (p *pinning) warnings(failed bool) (warnings []*report.Explanation) {
	if missed := p.resolved.Missed; len(missed) > 0 {
		warnings = append(warnings, report.Explain("this Unit takes the newest modules in place of those that %s ran", p.choice.origin).
			Quoting(describeMissed(missed)...))
	}
	if older := describeOlder(p.resolved.Older); len(older) > 0 && (failed || p.task.action == report.Plan) {
		warning := report.Explain("this Unit gets the modules that %s ran, which are not the newest", p.choice.origin).Quoting(older...)
		if retest := p.choice.retest; failed && retest != nil {
			warning = warning.Advising("if it needs a newer one, use the operation `reapply` for `%s` in `%s`, and then promote again", retest.Name, retest.Environment)
		}
		warnings = append(warnings, warning)
	}
	if p.providersRejected {
		warnings = append(warnings, report.Explain("this Unit takes the newest providers, because the tool rejects those that %s ran", p.choice.origin))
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
