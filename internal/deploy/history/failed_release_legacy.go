package history

import (
	"context"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// The attempt records of releases up to e82369cc do not say which run began a change. They keep the verdicts of that release, so that an
// upgrade deploys nothing.

// seemsRelease is BeganRelease for such a record.
func (h *History) seemsRelease(u *observed.Unit) bool {
	receipt, _ := h.state.Receipt(u.Name) // the Unit's status reports an invalid one
	return receipt == nil || receipt.UnitBlob != u.Blob || len(u.RerunAfter()) > 0
}

// seemsRepeated is RepeatsFailure for such a record. A blocked plan does not count: its review stops it again, and prints the approval code.
func (h *History) seemsRepeated(ctx context.Context, u *observed.Unit, a *records.Attempt) (bool, error) {
	hasFailed := a.Operation == records.AttemptApply && a.Outcome.IsFailure() && a.Step != report.ReviewStep
	if !hasFailed || a.UnitBlob != u.Blob {
		return false, nil
	}
	ran, err := h.producerRanSince(ctx, u, a)
	return !ran, err
}

// producerRanSince reports whether a producer of a Unit has succeeded after its attempt. Within the environment, the order of the
// observed commits decides, because recorded times have whole seconds and come from different clocks.
func (h *History) producerRanSince(ctx context.Context, u *observed.Unit, attempt *records.Attempt) (ran bool, err error) {
	if slices.ContainsFunc(u.ExternalProducers(), func(name string) bool { return succeededAfter(h.state, name, attempt.Time) }) {
		return true, nil
	}
	var paths []string
	for _, producer := range selection.Desired(h.state, u.Name).Producers {
		paths = append(paths, records.DeploymentPath(producer))
		paths = append(paths, resource.Representations(resource.UnitsPath+"/"+producer)...)
	}
	if len(paths) == 0 {
		return false, nil
	}
	err = h.store.History.Log(ctx, h.state.Observed.Revision, func(commit gitstate.LogEntry) (bool, error) {
		if slices.Contains(commit.Paths, records.AttemptPath(u.Name)) {
			return false, nil
		}
		ran = slices.ContainsFunc(commit.Paths, func(path string) bool { return slices.Contains(paths, path) })
		return !ran, nil
	})
	return ran, err
}

// succeededAfter reports whether the last success of a Unit in any environment is later than a time.
func succeededAfter(state *observed.State, name string, t time.Time) bool {
	receipt := state.ReceiptOf(name)
	return receipt != nil && receipt.LastSuccess().After(resource.RunStamp{Time: t.Format(time.RFC3339)})
}
