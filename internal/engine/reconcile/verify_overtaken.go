package reconcile

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// discardOvertaken turns the results of a drift check into waiting ones for the Units that another run worked on meanwhile. The check
// takes no lock, so it may have seen a deployment in progress, or compared the new infrastructure with the old document.
func (op *Operation) discardOvertaken(ctx context.Context, view *environment.View, run *report.Run) error {
	if ctx.Err() != nil || len(run.DriversRan) == 0 {
		return nil
	}
	now, err := op.Environments.Read(ctx, view.Scope)
	if err != nil {
		return err
	}
	ran, err := op.ranSince(ctx, view, now.Observed.Revision(), run.DriversRan)
	if err != nil {
		return fmt.Errorf("look for deployments during the check: %w", err)
	}
	for i, u := range run.Units {
		current := now.State.Unit(u.Unit)
		superseded := current == nil || current.Blob != view.State.Unit(u.Unit).Blob
		var why reason.List
		switch {
		case superseded && u.Is(report.Drifted, report.Failed):
			why = reason.UnverifiedSuperseded.List()
		case ran[u.Unit]:
			why = reason.UnverifiedOverlapped.List()
		default:
			continue
		}
		run.Units[i] = report.UnitResult{Unit: u.Unit, Kind: u.Kind, State: report.Ready, Outcome: report.Waiting, Producers: u.Producers, Reason: why}
		op.Report.Emit(report.UnitState{Unit: u.Unit, State: report.Ready, Reason: why})
	}
	return nil
}

// ranSince returns those of the named Units whose attempt record or Receipt any commit has touched between the view and head, a later
// commit of the observed branch. Comparing only the two ends would miss a reapply, which removes its record and may keep the Receipt.
func (op *Operation) ranSince(ctx context.Context, view *environment.View, head string, names []string) (map[string]bool, error) {
	start := view.Observed
	if head == start.Revision() || head == "" {
		return nil, nil
	}
	unitOf := map[string]string{} // by the path of a record
	for _, name := range names {
		unitOf[records.AttemptPath(name)] = name
		receipt, err := view.State.Receipt(name)
		if err != nil {
			return nil, err
		}
		if receipt != nil {
			unitOf[receipt.Path] = name
		}
	}
	ran := map[string]bool{}
	err := op.Environments.Store.History.Walk(ctx, head, func(commit *gitstate.Snapshot) (bool, error) {
		for path, name := range unitOf {
			if commit.BlobID(path) != start.BlobID(path) {
				ran[name] = true
			}
		}
		return commit.Revision() != start.Revision() && len(ran) < len(names), nil
	})
	return ran, err
}
