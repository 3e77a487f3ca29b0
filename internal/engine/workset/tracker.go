package workset

import (
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/schedule"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Tracker keeps a schedule up to date at a cost proportional to the change.
type Tracker struct {
	// Schedule is nil before the first Update.
	Schedule *schedule.Schedule
	state    *observed.State
	touched  []string
}

// Touch notes Units that the next Update has to evaluate, such as those whose driver started or finished.
func (t *Tracker) Touch(names ...string) { t.touched = append(t.touched, names...) }

// Update evaluates the Units that changed since the last call, or all of them if membership or dependencies changed.
func (t *Tracker) Update(set Set, stateOf func(name string) (schedule.State, error)) error {
	changed, known := set.State.Touched(t.state)
	names := slices.Concat(changed, t.touched)
	t.touched = nil // stateOf may touch a Unit for the next call
	rewired := func(name string) bool {
		has := set.has(name)
		return has != t.Schedule.Has(name) || has && !t.Schedule.SameProducers(name, set.Producers(name))
	}
	if t.Schedule == nil || !known || len(changed) > 0 && set.Limited() || slices.ContainsFunc(changed, rewired) {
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

// A Throttle limits rebuilding the desired state to a tenth of the time of a run that has other work.
type Throttle struct{ next time.Time }

// Due reports whether enough time has passed since the last rebuild.
func (t *Throttle) Due() bool { return !time.Now().Before(t.next) }

// Done records a rebuild that began at start and has just ended.
func (t *Throttle) Done(start time.Time) { t.next = time.Now().Add(9 * time.Since(start)) }
