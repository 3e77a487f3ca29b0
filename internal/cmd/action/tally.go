package action

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// A tally sums up the operations of a step, for the step's outputs.
type tally struct {
	result                        report.Result
	waiting, failed, drifted, ran []string
	reconciled                    bool // an operation moved a branch or changed live infrastructure
	changed                       []string
	destroys                      int // resources that a plan destroys or replaces, and Units that it deletes
	changes                       driver.Changes
	planJSON, commentURL          string
}

// add adds the run of one operation.
func (t *tally) add(run report.Run) {
	// The converge that follows a rollback or deletion deploys it, so its result replaces "published" even if it ranks as better.
	deployed := t.result == report.RunPublished && run.Operation == report.OpConverge
	// The drift check after a held converge waits for the changes that the hold has stopped.
	if waitsForHold := t.result == report.RunHeld && run.Operation == report.OpVerify && run.Result == report.RunWaiting; !waitsForHold {
		t.result = params.WorseResult(t.result, run.Result)
	}
	if deployed {
		t.result = run.Result
	}
	if run.Operation == report.OpConverge { // a Unit may have waited for it
		covered := report.Matching(run, func(report.UnitResult) bool { return true })
		t.waiting = slices.DeleteFunc(t.waiting, func(name string) bool { return slices.Contains(covered, name) })
	}
	t.waiting = lists.AppendNew(t.waiting, waitingUnits(run)...)
	t.failed = lists.AppendNew(t.failed, report.Named(run, report.Failed)...)
	t.drifted = lists.AppendNew(t.drifted, report.Named(run, report.Drifted)...)
	t.ran = lists.AppendNew(t.ran, run.DriversRan...)
	t.changed = lists.AppendNew(t.changed, changedUnits(run)...)
	slices.Sort(t.changed)
	t.reconciled = t.reconciled || changedAnything(run)
	t.destroys += report.CountPlan(run).Destroys()
	for _, u := range run.Units {
		t.changes = sumChanges(t.changes, u.Earlier.Destroyed)
		if u.Earlier.Applied != nil {
			t.changes = sumChanges(t.changes, *u.Earlier.Applied)
		}
		if u.Outcome == report.Planned || phrase.IsDeployed(u) || u.Teardown() {
			t.changes = sumChanges(t.changes, u.Changes)
		}
	}
}

// waitingUnits returns the Units that need another run.
func waitingUnits(run report.Run) []string {
	if run.Result == report.RunFailed { // it may have ended before it read the new state of the Units that it applied
		return report.Named(run, report.Waiting)
	}
	return report.Matching(run, report.UnitResult.Waits)
}

func sumChanges(a, b driver.Changes) driver.Changes {
	return driver.Changes{
		Create: a.Create + b.Create, Update: a.Update + b.Update, Replace: a.Replace + b.Replace, Destroy: a.Destroy + b.Destroy,
		Forget: a.Forget + b.Forget, Move: a.Move + b.Move, Import: a.Import + b.Import,
	}
}

// changedAnything reports whether a run moved a branch or changed live infrastructure.
func changedAnything(run report.Run) bool {
	if run.DesiredRevision != run.DesiredBefore || run.ObservedRevision != run.ObservedBefore {
		return true
	}
	return slices.ContainsFunc(run.Units, phrase.IsDeployed)
}
