// Package ledger records what people have asked of each environment, and judges the jobs of a test by that. It imports nothing of the
// product, and never learns what the product would do: only what a job has done.
//
// The ledger has one version for each service of each environment: its code, and the settings in its own file. The rules are few:
//
//   - Only a request that covers a service changes its version.
//   - A promotion that fails or is cancelled is suspended. Only a request that covers its service may deploy it.
//   - Every start of a driver has the version of the ledger.
//   - A request is carried out in full, unless an obstacle that the ledger knows explains why not. An obstacle excuses only its own
//     service and those that wait with it, unless the job refuses the request as a whole.
//   - A request for settings changes no code, and fails if a setting cannot do without unreleased code. A release keeps the settings.
//   - A request for settings completes a release that has failed, and never one that was cancelled.
//   - A promotion that names no service brings no code that another target has rolled back.
//   - A plan that was read is not released once one of its services has got another version.
//
// A test makes a [Request] when a person starts a run, and passes each job of that run to [Ledger.Judge]. A job that runs again, and a
// run that a page has advised, are judged by the same Request. To add an operation, add its constructor to requests.go.
package ledger

import (
	"maps"
	"slices"
)

// A Project describes the services, which all environments have.
type Project struct {
	// Source is the environment that merges deploy. Targets are promoted from it.
	Source  string
	Targets []string
	// Units lists the Units of each service.
	Units map[string][]string
	// Producer has the service that a service reads, if any. With IncludesProducer, a request for a service covers that one too.
	Producer         map[string]string
	IncludesProducer bool
	// InitialSettings are those of a service in every environment, before any edit.
	InitialSettings map[string]Settings
}

// A Ledger has the intent of all environments.
type Ledger struct {
	Project
	entries map[place]*entry
	// merged has the code of each service at the head of main.
	merged map[string]Number
	// withdrawals are the versions that rollbacks have taken away, oldest first.
	withdrawals []withdrawal
	// Tally counts the judged jobs.
	Tally Tally
}

// A place is one service of one environment.
type place struct{ environment, service string }

type withdrawal struct {
	place
	version, restored Version
}

// An entry has the version that people want in one place, and what its drivers have done.
type entry struct {
	version Version
	// changes counts the changes of the version.
	changes int
	// withdrawn is the version that a rollback has replaced with this one, or Deleted if no rollback has.
	withdrawn Version
	// standing are the versions that have run and were not rolled back, oldest first.
	standing []Version
	// tried is set once a driver has started with the version.
	tried bool
	// deployed has the last successful version of each Unit, and failed the Units whose last start did not succeed.
	deployed map[string]Version
	failed   map[string]bool
	held     bool
	// broken are those of the failed Units whose last start had the version, and was not cancelled.
	broken map[string]bool
	// bySettings is set if the last request that has covered the service was one for settings.
	bySettings bool
	// initial are its first settings, and edits the merged changes of them, oldest first.
	initial Settings
	edits   []edit
	// hotfixes are the zones that people have asked for on a branch.
	hotfixes []Number
}

// New returns a ledger in which every service has run some releases everywhere.
func New(p Project, releases map[string][]Number) *Ledger {
	l := &Ledger{Project: p, entries: map[place]*entry{}, merged: map[string]Number{}}
	for _, environment := range append([]string{p.Source}, p.Targets...) {
		for service, units := range p.Units {
			e := &entry{initial: p.InitialSettings[service], deployed: map[string]Version{}, failed: map[string]bool{}, broken: map[string]bool{}}
			for _, code := range releases[service] {
				e.version, l.merged[service] = e.atMerge(code), code
				e.standing = append(e.standing, e.version)
			}
			for _, unit := range units {
				e.deployed[unit] = e.version
			}
			l.entries[place{environment, service}] = e
		}
	}
	return l
}

// Services returns the names of all services, sorted.
func (l *Ledger) Services() []string { return slices.Sorted(maps.Keys(l.Units)) }

func (l *Ledger) at(environment, service string) *entry {
	return l.entries[place{environment, service}]
}

// Version returns the version that people want.
func (l *Ledger) Version(environment, service string) Version {
	return l.at(environment, service).version
}

// IsUntried reports whether the promotion of a service has ended before any of its drivers started.
func (l *Ledger) IsUntried(environment, service string) bool {
	return l.IsSuspended(environment, service) && !l.at(environment, service).tried
}

// IsSuspended reports whether the promotion of a service has ended before its version ran.
func (l *Ledger) IsSuspended(environment, service string) bool {
	e := l.at(environment, service)
	return environment != l.Source && !e.isRestored() && !e.hasRun()
}

// IsHeld reports whether a hold or a rollback has frozen a service.
func (l *Ledger) IsHeld(environment, service string) bool { return l.at(environment, service).held }

// Hold freezes some services, and Lift frees them. No names mean all.
func (l *Ledger) Hold(environment string, services ...string) { l.setHeld(environment, services, true) }

// Lift is the opposite of Hold.
func (l *Ledger) Lift(environment string, services ...string) {
	l.setHeld(environment, services, false)
}

func (l *Ledger) setHeld(environment string, services []string, held bool) {
	for _, service := range l.orAll(services) {
		l.at(environment, service).held = held
	}
}

func (l *Ledger) orAll(services []string) []string {
	if len(services) == 0 {
		return l.Services()
	}
	return services
}

// release gives a place another version.
func (l *Ledger) release(at place, v Version) {
	e := l.entries[at]
	e.version, e.withdrawn, e.tried = v, Deleted, false
	e.changes++
	clear(e.broken)
}

// restore returns a place to an earlier version, and holds it there.
func (l *Ledger) restore(at place, v Version) {
	e := l.entries[at]
	withdrawn := e.version
	l.withdrawals = append(l.withdrawals, withdrawal{at, withdrawn, v})
	for len(e.standing) > 0 && e.standing[len(e.standing)-1] != v {
		l.withdrawals = append(l.withdrawals, withdrawal{at, e.standing[len(e.standing)-1], v})
		e.standing = e.standing[:len(e.standing)-1]
	}
	l.release(at, v)
	e.withdrawn, e.held = withdrawn, true
}

func (e *entry) isRestored() bool { return e.withdrawn != Deleted }

// hasRun reports whether the last successful start of each Unit had the wanted version.
func (e *entry) hasRun() bool { return e.running() == len(e.deployed) }

// running counts the Units whose last successful start had the wanted version.
func (e *entry) running() (n int) {
	for _, v := range e.deployed {
		if v == e.version {
			n++
		}
	}
	return n
}

// isFinished reports whether the wanted version has run, and no start has failed since.
func (e *entry) isFinished() bool { return e.hasRun() && len(e.failed) == 0 }

// previous returns the newest standing version besides the wanted one, or false.
func (e *entry) previous() (Version, bool) {
	for _, v := range slices.Backward(e.standing) {
		if v != e.version {
			return v, true
		}
	}
	return Deleted, false
}

// record notes a start of one of the Units, in a job that may have been cancelled.
func (e *entry) record(s Start, cancelled bool) {
	e.tried = true
	delete(e.broken, s.Unit)
	if !s.Succeeded {
		e.failed[s.Unit] = true
		if !cancelled {
			e.broken[s.Unit] = true
		}
		return
	}
	delete(e.failed, s.Unit)
	e.deployed[s.Unit] = s.Version
	if isNew := len(e.standing) == 0 || e.standing[len(e.standing)-1] != e.version; isNew && e.isFinished() {
		e.standing = append(e.standing, e.version)
	}
}
