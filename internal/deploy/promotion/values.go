package promotion

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/state/freshness"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// ProveValues returns an *UncleanError if a Unit of the pinned source has not run with the current values of one of the producers that
// are listed for it. A Unit that was rolled back is clean although it keeps earlier values.
func (r Reader) ProveValues(ctx context.Context, s *Source, producers map[string][]string) error {
	if len(producers) == 0 {
		return nil
	}
	state, err := s.State()
	if err != nil {
		return err
	}
	checker := freshness.Checker{Store: r.Store}
	if err := checker.Check(ctx, state, nil); err != nil {
		return err
	}
	unclean := &UncleanError{Environment: s.Environment.Name, Revision: s.Desired.Revision(), Proven: true}
	for _, name := range slices.Sorted(maps.Keys(producers)) {
		for _, in := range state.OutdatedInputs(name, observed.ApplyDocuments) {
			if slices.Contains(producers[name], in.Producer) {
				unclean.Units = append(unclean.Units, observed.Status{Unit: name, Condition: observed.Wait, Reason: "it has not run since " + in.Change})
			}
		}
	}
	if len(unclean.Units) == 0 {
		return nil
	}
	return unclean
}
