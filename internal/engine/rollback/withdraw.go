package rollback

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// maxRehearsals limits the rollbacks that Withdrawal tries.
const maxRehearsals = 10

// Withdrawal returns the rollback that gives desired Units their deployed documents back, so that no run deploys their published
// changes. left are the Units that it does not cover; if those are all, the rollback is nil. It names a commit, so it restores the same
// state after later releases.
func (op *Operation) Withdrawal(ctx context.Context, view *environment.View, units []string) (_ *remedy.Remedy, left []string) {
	var s Selection
	for _, name := range units {
		if receipt, _ := view.State.Receipt(name); receipt != nil { // an invalid one is no evidence of a deployed document
			s.Units = append(s.Units, name)
		} else {
			left = append(left, name)
		}
	}
	if !s.limited() {
		return nil, units
	}
	found := false
	searched, rehearsed := 0, 0
	err := op.Environments.Store.History.Walk(ctx, view.Desired.Revision(), func(at *gitstate.Snapshot) (bool, error) {
		searched++
		if hasDeployedDocuments(at, view.State, s.Units) {
			rehearsed++
			s.ToDesiredRevision = at.Revision()
			found = op.leavesNoWork(ctx, view, s)
		}
		return !found && searched < maxTargets && rehearsed < maxRehearsals, nil
	})
	if err != nil || !found {
		return nil, units
	}
	return &remedy.Remedy{Operation: remedy.Rollback, Environment: view.Environment, Units: s.Units,
		Revision: report.Abbreviate(s.ToDesiredRevision), Reason: "declined"}, left
}

// hasDeployedDocuments reports whether a desired commit has the documents that some Units run now.
func hasDeployedDocuments(commit *gitstate.Snapshot, now *observed.State, units []string) bool {
	return !slices.ContainsFunc(units, func(name string) bool {
		deployed, err := now.Deployed(name, commit.BlobID(now.Unit(name).Path))
		return err != nil || !deployed
	})
}

// leavesNoWork reports whether a rollback would be accepted, and would leave the selected Units and all that it changes clean.
func (op *Operation) leavesNoWork(ctx context.Context, view *environment.View, s Selection) bool {
	r, change, err := op.rehearse(ctx, view, s)
	if err != nil || len(change.Edits) == 0 {
		return false
	}
	after, err := r.preview(ctx, view, change)
	if err != nil {
		return false
	}
	return !slices.ContainsFunc(slices.Concat(s.Units, change.Units), func(name string) bool {
		status, err := after.State.Status(name)
		return err != nil || status.Condition != observed.Clean
	})
}
