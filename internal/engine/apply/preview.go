package apply

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// preview returns the results of the Units in the state that publishing a candidate would give.
func (a *Applier) preview(ctx context.Context, view *environment.View, c *desired.Candidate) ([]report.UnitResult, error) {
	after, err := view.Preview(ctx, c)
	if err != nil {
		return nil, err
	}
	results, err := a.Results(after, c)
	MarkPlanned(results, after.State, ProposedUnits(view.Desired, c))
	return results, err
}

// MarkPlanned notes in the results of a dry run which Units it would change. A Unit that fails, or waits for a value, keeps that
// outcome.
func MarkPlanned(results []report.UnitResult, after *observed.State, units []report.ProposedUnit) {
	changes := make(map[string]report.ProposedUnit, len(units))
	for _, u := range units {
		changes[u.Unit] = u
	}
	for i, r := range results {
		u, changed := changes[r.Unit]
		if !changed || u.Change == report.ChangeWaits || r.Is(report.Failed) {
			continue
		}
		if waitsForValue := after.Blocks[r.Unit] != "" && after.Unit(r.Unit).Metadata.Deletion == nil; waitsForValue {
			continue
		}
		results[i] = r.WithOutcome(report.Planned, wouldBe(u))
	}
}

// wouldBe returns the reason of a Unit whose document a dry run would change.
func wouldBe(u report.ProposedUnit) reason.List {
	switch {
	case len(u.Reason) == 0:
		return reason.WouldBe.With(string(u.Change))
	case u.Change == report.ChangeEdited:
		return reason.WouldChange.Introducing(u.Reason)
	}
	why := reason.WouldBeBecause.Introducing(u.Reason)
	why[0].Detail = string(u.Change)
	return why
}
