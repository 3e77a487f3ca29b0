package workset

import (
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/schedule"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Tracker keeps a schedule up to date. It evaluates only the Units that have changed, to keep large environments
// fast.
type Tracker struct {
	// Schedule is nil before the first Update.
	Schedule *schedule.Schedule
	state    *observed.State
	touched  []string
}

// Touch marks Units for evaluation by the next Update, for example because their driver started or finished.
func (t *Tracker) Touch(names ...string) { t.touched = append(t.touched, names...) }

// Update evaluates the Units that changed since the last call, or all of them if membership or dependencies changed.
func (t *Tracker) Update(set Set, stateOf func(name string) (schedule.State, error)) error {
	changed, known := set.State.Touched(t.state)
	names := slices.Concat(changed, t.touched)
	t.touched = nil // stateOf may touch a Unit for the next call
	if !known || t.needsNewSchedule(set, changed) {
		t.Schedule = set.Schedule()
		names = t.Schedule.Order()
	}
	for _, name := range names {
		if !t.Schedule.Has(name) {
			continue
		}
		state, err := stateOf(name)
		if err != nil {
			t.Schedule = nil
			return err
		}
		t.Schedule.Set(name, state)
	}
	t.state = set.State
	return nil
}

// needsNewSchedule reports whether the changed Units may have altered the members or the dependencies of the schedule.
func (t *Tracker) needsNewSchedule(set Set, changed []string) bool {
	if t.Schedule == nil || (len(changed) > 0 && set.Limited()) {
		return true
	}
	return slices.ContainsFunc(changed, func(name string) bool {
		member := set.has(name)
		if member != t.Schedule.Has(name) {
			return true
		}
		return member && !t.Schedule.SameProducers(name, set.predecessors(name))
	})
}

// A Throttle limits how often a run rebuilds the desired state while it has other work. After a rebuild that took one
// second, the next is due nine seconds later, so rebuilds take at most a tenth of the time.
type Throttle struct{ next time.Time }

// Due reports whether enough time has passed since the last rebuild.
func (t *Throttle) Due() bool { return !time.Now().Before(t.next) }

// Done records a rebuild that began at start and has just ended.
func (t *Throttle) Done(start time.Time) { t.next = time.Now().Add(9 * time.Since(start)) }
