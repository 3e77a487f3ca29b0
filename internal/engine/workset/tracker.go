package workset

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/schedule"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Tracker is how the Units in scope stand: which may start, and what holds back the others. A convergence and a plan keep one.
type Tracker struct {
	Schedule *schedule.Schedule
	State    *observed.State // that the schedule is about
	Moved    []string        // Units that were started, or settled, since it was brought up to date
}

// A Walk is what a schedule is made of.
type Walk interface {
	// InScope are the Units that the walk covers, sorted; limited tells that these are not all there are.
	InScope() []string
	Limited() bool
	// There tells whether there is such a Unit, desired, waiting or among the documents; producers are those that it reads from.
	There(name string) bool
	Producers(name string) []string
	// Stands is how a Unit stands by itself.
	Stands(name string) (schedule.State, error)
}

// Update brings the schedule up to date with the present state and with what the walk did. Only the Units that may stand
// otherwise than before are looked at, unless the scope or what reads from what has changed.
func (s *Tracker) Update(state *observed.State, w Walk) error {
	touched, known := state.Touched(s.State)
	names := slices.Concat(touched, s.Moved)
	otherwise := func(name string) bool {
		there := w.There(name)
		return there != s.Schedule.Has(name) || there && !s.Schedule.SameProducers(name, w.Producers(name))
	}
	if s.Schedule == nil || !known || len(touched) > 0 && w.Limited() || slices.ContainsFunc(touched, otherwise) {
		names = w.InScope()
		producers := make(map[string][]string, len(names))
		for _, name := range names {
			producers[name] = w.Producers(name)
		}
		s.Schedule = schedule.New(producers)
	}
	for _, name := range names {
		if !s.Schedule.Has(name) {
			continue
		}
		stands, err := w.Stands(name)
		if err != nil {
			s.Schedule = nil
			return err
		}
		s.Schedule.Set(name, stands)
	}
	s.State, s.Moved = state, nil
	return nil
}

// RefreshShare is how many times longer than a refresh took a run with other work goes on before the next one.
const RefreshShare = 9
