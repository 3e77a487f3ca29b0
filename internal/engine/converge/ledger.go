package converge

import (
	"cmp"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/schedule"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/startpolicy"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A ledger records what this run did with each Unit, and derives from that which Units may start. The branches alone cannot
// decide that: a Unit that is running, or has just failed, still looks ready there.
type ledger struct {
	view      func() *environment.View // returns the run's present view
	tracker   workset.Tracker
	rollbacks pendingRollbacks
	reapplied reapplied
	// decide says whether a Unit may start on the present view. restrained has its last answer for those that may not.
	decide     func(name string) (startpolicy.Decision, error)
	restrained map[string]startpolicy.Decision

	// records has the last task of each Unit. When a Unit is destroyed, its result moves to destroyed.
	records   map[string]*record
	destroyed map[string]report.UnitResult
	// previews has the destroy plans from previewWaitingTeardowns.
	previews   map[string]report.UnitResult
	driversRan []string
	// restamped are the Units whose input values stayed the same, so that their last result was recorded for the new document.
	restamped []string
	// unconfirmed are the Units that were stopped for the next question.
	unconfirmed []string
	// steps counts the tasks for --max-steps, and destroying the teardowns that are running.
	steps      int
	destroying int
	// observed is the commit of the last Receipt that this run wrote.
	observed string

	// progressed is set once the run has applied, destroyed or finalized something, or released a lease.
	progressed bool
	// contended is set once a task has found that another run works on the same Units.
	contended bool
	// foreignLeases is set if other runs had leases when this one started.
	foreignLeases bool
}

// A record describes the last task of a Unit.
type record struct {
	blob              string             // the blob ID of the desired document
	desired           string             // the desired commit when the task started
	resumes           *report.UnitResult // the result whose deferred work the task continues
	previous          *record            // the record that this one has replaced, or nil
	times             int                // how often the Unit has run
	waitingUnits      int                // how many Units of the environment were waiting when the task started
	running, destroys bool
	result            report.UnitResult
}

func newLedger(view func() *environment.View, decide func(string) (startpolicy.Decision, error)) *ledger {
	return &ledger{view: view, rollbacks: findPendingRollbacks(view), records: map[string]*record{}, destroyed: map[string]report.UnitResult{},
		decide: decide, restrained: map[string]startpolicy.Decision{}}
}

// begin records the start of a task. A task that resumes deferred work continues the previous one, so it counts neither
// as a step nor as another run of the Unit.
func (l *ledger) begin(u *observed.Unit) {
	last := l.records[u.Name]
	r := &record{blob: u.Blob, desired: l.view().Desired.Revision(), times: 1, waitingUnits: len(l.view().State.Blocks),
		previous: last, running: true, destroys: u.Metadata.Deletion != nil}
	if r.destroys {
		l.destroying++
	} else if last != nil {
		r.times += last.times
	}
	if l.deferred(u.Name) {
		r.times = last.times
		r.resumes = &last.result
	} else {
		l.steps++
		l.driversRan = append(l.driversRan, u.Name)
	}
	l.records[u.Name] = r
	l.tracker.Touch(u.Name)
}

// settle records the results of tasks.
func (l *ledger) settle(finished []runner.Result) {
	for _, c := range finished {
		name := c.Unit
		result := c.UnitResult
		r := l.records[c.Unit]
		l.tracker.Touch(name)
		r.running = false
		r.result = result
		if r.destroys {
			l.destroying--
		}
		switch {
		case result.Is(report.Unconfirmed):
			l.stop(name, r)
		case r.resumes != nil:
			r.result = combine(*r.resumes, result)
		case result.Is(report.Restamped):
			l.restamped = append(l.restamped, name)
			l.noDriverRan(name)
		case result.Action == "": // no driver ran, as when another run has locked or finished the Unit; undo the counts of begin
			r.times--
			l.steps--
			l.contended = l.contended || result.Is(report.Waiting, report.Unchanged)
			l.noDriverRan(name)
		}
		if r.previous != nil && r.resumes == nil {
			r.result = withEarlierChanges(r.previous.result, r.result)
		}
		switch {
		case result.Outcome == report.Destroyed:
			l.progressed = true
			l.destroyed[name] = result
			delete(l.records, name) // a later Unit of this name is a different one
		case result.Is(report.Applied, report.Restamped):
			l.progressed = true
			l.observed = cmp.Or(result.ReceiptRevision, l.observed)
		}
	}
}

// deletedSinceView reports whether the view still has a Unit that this run has deleted. A run that is cancelled, or cannot read the
// branches, ends with such a view.
func (l *ledger) deletedSinceView(name string) bool {
	_, deleted := l.destroyed[name]
	return deleted && l.records[name] == nil && marked(l.view().State.Unit(name))
}

// deletedFirst reports whether this run has torn down a Unit that still exists. Either a document has created the Unit again, or another
// run has cancelled the deletion too late.
func (l *ledger) deletedFirst(name string) bool {
	_, deleted := l.destroyed[name]
	for r := l.records[name]; r != nil; r = r.previous {
		deleted = deleted || r.result.Earlier.TornDown
	}
	return deleted && !marked(l.view().State.Unit(name))
}

// destroyedResources returns the changes of this run's teardown of a Unit, even if its deletion could not be recorded.
func (l *ledger) destroyedResources(name string) driver.Changes {
	for r := l.records[name]; r != nil; r = r.previous {
		if r.result.Earlier.Destroyed.Any() {
			return r.result.Earlier.Destroyed
		}
	}
	return l.destroyed[name].Changes
}

func (l *ledger) noDriverRan(name string) {
	if i := slices.Index(l.driversRan, name); i >= 0 {
		l.driversRan = slices.Delete(l.driversRan, i, i+1)
	}
}

// schedule returns the up-to-date schedule of a set.
func (l *ledger) schedule(set workset.Set) (*schedule.Schedule, error) {
	set.Unordered = l.rollbacks.bypass
	err := l.tracker.Update(set, l.stateOf)
	return l.tracker.Schedule, err
}

// stateOf returns the scheduling state of a Unit. It is Ready if it needs to run, Busy if it is running or cannot run now,
// and Settled otherwise. Only a Settled Unit lets its consumers start.
func (l *ledger) stateOf(name string) (schedule.State, error) {
	status, err := l.view().State.Status(name)
	if err != nil {
		return schedule.Settled, err
	}
	if err := l.updateVerdict(name); err != nil {
		return schedule.Settled, err
	}
	switch r := l.records[name]; {
	case r != nil && r.running, l.awaitsAnswer(name), l.failed(name, status), l.locked(name, status), l.withdrawn(name, status),
		l.frozen(name, status):
		return schedule.Busy, nil
	case l.waitingDependency(name, status) != "":
		l.tracker.Touch(name) // the dependency may stop waiting while this Unit stays the same
		return schedule.Busy, nil
	case l.deferred(name):
		// The deferred work may be possible only after the Unit's consumers have run, so it must not block them.
		return schedule.Settled, nil
	case status.Condition == observed.Ready, r == nil && l.reapplies(name, status):
		return schedule.Ready, nil
	}
	return schedule.Settled, nil
}

// failed reports whether a Unit has an invalid Receipt, or failed in this run or in an earlier one that it does not repeat.
func (l *ledger) failed(name string, status observed.Status) bool {
	if status.Condition == observed.Invalid || l.restrained[name] == startpolicy.Failed {
		return true
	}
	r := l.records[name]
	if r == nil || !r.result.Is(report.Failed) {
		return false
	}
	hasNewDocument := status.Condition == observed.Ready && r.blob != l.blob(name)
	return !hasNewDocument
}

// locked reports whether a Unit that this run has tried is still ready because another run works on it. Either this run's
// task found the other run's lease, or the other run started a new attempt after this run had applied the Unit.
func (l *ledger) locked(name string, status observed.Status) bool {
	r := l.records[name]
	if r == nil || r.result.Is(report.Failed, report.Unconfirmed) {
		return false
	}
	if status.Condition != observed.Ready || r.blob != l.blob(name) {
		return false
	}
	attempt, err := l.view().State.Attempt(name)
	attemptedAgain := err == nil && attempt.Invalidates() // an unreadable attempt is no evidence of another run
	return r.result.Is(report.Waiting) || attemptedAgain
}

// waitingDependency returns a dependency of a ready Unit that still waits for its new document, or "". It checks only
// the dependsOn of the Unit's StackTemplate. Unlike spec.dependsOn, that does not delay the publication of the
// dependent's document, so the loop has to delay its driver.
func (l *ledger) waitingDependency(name string, status observed.Status) string {
	if status.Condition != observed.Ready {
		return ""
	}
	state := l.view().State
	for _, dependency := range state.Roots.TemplateDependencies(state.Unit(name)) {
		origins := l.view().Origins()
		bypassed := origins.Hold(name).RolledBack && origins.Bypasses(name, dependency)
		if state.Blocks[dependency] != "" && !bypassed {
			return dependency
		}
	}
	return ""
}

// tried reports whether a Unit is running or has already run with its current document.
func (l *ledger) tried(name string) bool {
	r := l.records[name]
	if r == nil {
		return false
	}
	teardownPostponed := r.result.Action == report.Destroy && r.result.Is(report.Waiting)
	if teardownPostponed && len(l.view().State.Blocks) < r.waitingUnits {
		return false // a Unit has stopped waiting since, so the teardown may be possible now
	}
	return r.running || r.blob == l.blob(name)
}

// busyWithAny reports whether one of some Units is running, or was stopped for the next question.
func (l *ledger) busyWithAny(units map[string]bool) bool {
	for name := range units {
		if r := l.records[name]; (r != nil && r.running) || l.awaitsAnswer(name) {
			return true
		}
	}
	return false
}

// blockedBy explains why ready Units did not start. It maps each ready Unit to a transitive producer for which blocks
// returns true, such as a failed one. Units without such a producer are left out.
func (l *ledger) blockedBy(blocks func(string, observed.Status) bool) map[string]string {
	producers := l.behind(blocks)
	maps.DeleteFunc(producers, func(name, _ string) bool {
		state, err := l.stateOf(name)
		return err != nil || state != schedule.Ready
	})
	return producers
}

// behind maps the Units for which blocks returns true, and their transitive consumers, to such a Unit.
func (l *ledger) behind(blocks func(string, observed.Status) bool) map[string]string {
	return l.tracker.Schedule.Behind(func(name string) bool {
		status, err := l.view().State.Status(name)
		return err == nil && blocks(name, status)
	})
}

// blob returns the blob ID of a Unit's desired document, or "" if it has none.
func (l *ledger) blob(name string) string {
	if u := l.view().State.Unit(name); u != nil {
		return u.Blob
	}
	return ""
}

// reapplies reports whether a Unit runs only because it has drifted, or because the user has asked for it.
func (l *ledger) reapplies(name string, status observed.Status) bool {
	return l.reapplied.reason(l.view().State, status) != nil && l.restrained[name] == startpolicy.Start
}
