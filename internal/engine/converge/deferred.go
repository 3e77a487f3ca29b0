package converge

import (
	"cmp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// deferred reports whether this run applied a Unit's current document and its driver postponed part of the work. For
// example, a driver may postpone deleting an object that a waiting Unit could still need. The loop runs such a Unit again
// once it has nothing else to do; see resumable.
func (l *ledger) deferred(name string) bool {
	r := l.records[name]
	return r != nil && r.result.Deferred && r.blob == l.blob(name)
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

// combine merges the result of a task into the result of the task that resumed its deferred work. If both changed a
// resource, the later action is reported.
func combine(first, resumed report.UnitResult) report.UnitResult {
	c := &resumed.Changes
	counters := map[string]*int{"create": &c.Create, "update": &c.Update, "replace": &c.Replace, "destroy": &c.Destroy,
		"forget": &c.Forget, "move": &c.Move, "import": &c.Import}
	listed := map[string]bool{}
	for _, r := range c.Resources {
		listed[r.Address] = true
	}
	for _, r := range first.Changes.Resources {
		if counter := counters[r.Action]; counter != nil && !listed[r.Address] {
			*counter++
			c.Resources = append(c.Resources, r)
		}
	}
	resumed.Action = first.Action
	resumed.Approval = cmp.Or(resumed.Approval, first.Approval)
	resumed.Duration += first.Duration
	resumed.PlanText = first.PlanText + resumed.PlanText
	resumed.Warnings = slices.Compact(slices.Sorted(slices.Values(slices.Concat(first.Warnings, resumed.Warnings))))
	return resumed
}
