package restraint

import (
	"context"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// waitsAfterFailure reports whether only a person may repeat a Unit's attempt, under afterFailure: wait or a manual hold.
func (r Rules) waitsAfterFailure(ctx context.Context, view *environment.View, u *observed.Unit, attempt *resource.Attempt) (bool, error) {
	policy, err := view.Rules.Policy()
	if err != nil {
		return false, err
	}
	waits := policy.AfterFailure == resource.AfterFailureWait || len(view.Origins().Hold(u.Name).Manual) > 0
	if !waits || !isFailedRelease(u, attempt) || u.DeliveredExternally() { // an observer installs nothing
		return false, nil
	}
	ran, err := r.producerRanSince(ctx, view, u, attempt)
	return !ran, err
}

// isFailedRelease reports whether an attempt has failed to deploy a Unit's present document, and may have changed something. A blocked
// plan does not count: its review stops it again, and prints the approval code.
func isFailedRelease(u *observed.Unit, a *resource.Attempt) bool {
	isDirtyApply := a.Operation == resource.AttemptApply && a.Dirty
	hasFailed := a.Outcome == resource.AttemptTimedOut || (a.Outcome == resource.AttemptFailed && a.Step != report.ReviewStep)
	return isDirtyApply && hasFailed && a.UnitBlob == u.Blob
}

// producerRanSince reports whether a producer of a Unit has succeeded after its attempt. Within the environment, the order of the
// observed commits decides, because recorded times have whole seconds and come from different clocks.
func (r Rules) producerRanSince(ctx context.Context, view *environment.View, u *observed.Unit, attempt *resource.Attempt) (ran bool, err error) {
	if slices.ContainsFunc(u.ExternalProducers(), func(name string) bool { return succeededAfter(view.State, name, attempt.Time) }) {
		return true, nil
	}
	var records []string
	for _, producer := range selection.Desired(view.State, u.Name).Producers {
		records = append(records, resource.DeploymentPath(producer))
		records = append(records, resource.Representations(resource.UnitsPath+"/"+producer)...)
	}
	if len(records) == 0 {
		return false, nil
	}
	err = r.store.History.Log(ctx, view.Observed.Revision(), func(commit gitstate.LogEntry) (bool, error) {
		if slices.Contains(commit.Paths, resource.AttemptPath(u.Name)) {
			return false, nil
		}
		ran = slices.ContainsFunc(commit.Paths, func(path string) bool { return slices.Contains(records, path) })
		return !ran, nil
	})
	return ran, err
}

// succeededAfter reports whether the last success of a Unit in any environment is later than a time.
func succeededAfter(state *observed.State, name string, t time.Time) bool {
	owner, unit := state.Locate(name)
	if owner == nil {
		return false
	}
	receipt, _ := owner.Receipt(unit) // the Unit's own runs report an invalid one
	return receipt != nil && receipt.LastSuccess().After(resource.RunStamp{Time: t.Format(time.RFC3339)})
}
