package environment

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Replay names a candidate that a change gate builds again, and the commits that it was built on. A missing branch is nil.
type Replay struct {
	Candidate, Base, Observed *gitstate.Snapshot
	// WithoutHolds is set if the present holds cannot have affected the candidate.
	WithoutHolds bool
}

// ReadReplay returns the view on which a candidate is built again. It has the services that the candidate records, and the producers in
// other environments as the candidate has read them, even if those environments have moved on.
func (r *Repository) ReadReplay(ctx context.Context, rules Rules, replay Replay) (*View, error) {
	v, err := r.ReadUnder(rules, replay.Base, replay.Observed)
	if err != nil {
		return nil, err
	}
	record, err := servicesRecordOf(replay.Candidate)
	if err != nil {
		return nil, err
	}
	v.Replayed = replay.Candidate
	v.ReplayedLeftOut = record.LeftOut
	v = v.WithServiceUnits(record.ServiceUnits)
	if !replay.WithoutHolds {
		if v, err = v.WithCurrentHolds(ctx); err != nil {
			return nil, err
		}
	}
	producers, err := v.pinnedProducers(ctx, replay.Candidate)
	if err != nil {
		return nil, err
	}
	v.producersPinned = true
	return v.WithExternal(observed.External{Producers: producers}), nil
}

// pinnedProducers returns the producers in other environments with the Receipts that a candidate was built with. The candidate is
// untrusted, so a producer counts as deployed only if its Receipt is in the history of its observed branch.
func (v *View) pinnedProducers(ctx context.Context, candidate *gitstate.Snapshot) (map[string]*observed.State, error) {
	pinned, err := PinnedReceipts(candidate)
	if err != nil {
		return nil, err
	}
	now, err := v.WithProducers(ctx, slices.Collect(maps.Keys(pinned)))
	if err != nil {
		return nil, err
	}
	producers := map[string]*observed.State{}
	for name, blob := range pinned {
		current, unit := now.State.Locate(name)
		then, err := v.repository.whenDeployed(ctx, current, unit, blob)
		if err != nil {
			return nil, fmt.Errorf("find the pinned Receipt of %s: %w", name, err)
		}
		if then != nil {
			producers[name] = then
		}
	}
	return producers, nil
}
