package ledger

import (
	"maps"
	"slices"
)

// Running returns the version of the last successful start of each Unit of a service.
func (l *Ledger) Running(environment, service string) []Version {
	return slices.Collect(maps.Values(l.at(environment, service).deployed))
}

// HasFailed reports whether the last start of one of a service's Units did not succeed.
func (l *Ledger) HasFailed(environment, service string) bool {
	return len(l.at(environment, service).failed) > 0
}

// WasRolledBack reports whether a rollback has ever replaced a version of a service.
func (l *Ledger) WasRolledBack(environment, service string) bool {
	return slices.ContainsFunc(l.withdrawals, func(w withdrawal) bool { return w.place == place{environment, service} })
}
