package engine

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/schedule"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// standing is how the Units in scope stand: which may start, and what holds back the others. A convergence and a plan keep one.
type standing struct {
	schedule *schedule.Schedule
	state    *observed.State // that the schedule is about
	moved    []string        // Units that were started, or settled, since it was brought up to date
}

// A walk is what a schedule is made of.
type walk interface {
	// inScope are the Units that the walk covers, sorted; limited tells that these are not all there are.
	inScope() []string
	limited() bool
	// there tells whether there is such a Unit, desired, waiting or among the documents; producers are those that it reads from.
	there(name string) bool
	producers(name string) []string
	// stands is how a Unit stands by itself.
	stands(name string) (schedule.State, error)
}

// lookAt brings the schedule up to date with the present state and with what the walk did. Only the Units that may stand
// otherwise than before are looked at, unless the scope or what reads from what has changed.
func (s *standing) lookAt(state *observed.State, w walk) error {
	touched, known := state.Touched(s.state)
	names := slices.Concat(touched, s.moved)
	otherwise := func(name string) bool {
		there := w.there(name)
		return there != s.schedule.Has(name) || there && !s.schedule.SameProducers(name, w.producers(name))
	}
	if s.schedule == nil || !known || len(touched) > 0 && w.limited() || slices.ContainsFunc(touched, otherwise) {
		names = w.inScope()
		producers := make(map[string][]string, len(names))
		for _, name := range names {
			producers[name] = w.producers(name)
		}
		s.schedule = schedule.New(producers)
	}
	for _, name := range names {
		if !s.schedule.Has(name) {
			continue
		}
		stands, err := w.stands(name)
		if err != nil {
			s.schedule = nil
			return err
		}
		s.schedule.Set(name, stands)
	}
	s.state, s.moved = state, nil
	return nil
}
