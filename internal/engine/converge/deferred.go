package converge

import (
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// deferred reports whether this run applied a Unit's current document and its driver postponed part of the work. For
// example, a driver may postpone deleting an object that a waiting Unit could still need. The loop runs such a Unit again
// once it has nothing else to do; see resumable.
func (l *ledger) deferred(name string) bool {
	r := l.records[name]
	return r != nil && r.result.Is(report.PartlyApplied) && r.blob == l.blob(name)
}

// resumable returns a Unit whose deferred work may be possible now, or "". A driver defers work because other Units wait for
// their documents. That changes only with a new desired commit, so a Unit is not retried on the commit that it last ran on.
func (l *ledger) resumable() string {
	for _, name := range l.driversRan {
		if !l.deferred(name) || l.records[name].desired == l.view().Desired.Revision() {
			continue
		}
		status, err := l.view().State.Status(name)
		if err != nil {
			continue // a Unit with an unreadable state cannot resume
		}
		if status.Condition == observed.Ready && !l.locked(name, status) {
			return name
		}
	}
	return ""
}
