package converge

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// refuseFutile ends a run before its first question if failed plans leave nothing to approve. A yes would only publish documents that
// cannot be deployed. A blocked plan does not count, because only its real run yields the approval code.
func (l *loop) refuseFutile(p preview, acts []report.PlannedAction, plans []report.UnitResult) error {
	failures := slices.DeleteFunc(slices.Clone(plans), func(r report.UnitResult) bool { return r.Outcome != report.Failed })
	failed := report.Named(report.Run{Units: failures}, report.Failed)
	p.next.Unordered = l.ledger.rollbacks.bypass
	if len(failed) == 0 || p.proceedsWithout(failed, acts) {
		return nil
	}
	for _, r := range failures {
		l.ledger.records[r.Unit] = &record{blob: l.ledger.blob(r.Unit), result: r}
		l.op.Report.Emit(report.UnitFinished{Result: r})
	}
	return &operation.RefusedError{Cause: fmt.Errorf("no Unit can proceed, because the plan of %s failed", wording.Some(failed, 10))}
}

// proceedsWithout reports whether the run has anything to do or to publish besides the failed Units and those that wait for them.
func (p preview) proceedsWithout(failed []string, acts []report.PlannedAction) bool {
	hasFailed := func(name string) bool { return slices.Contains(failed, name) }
	stuck := p.next.Schedule().Behind(hasFailed)
	var teardowns []string
	for _, act := range acts {
		switch act.Verb {
		case report.WillPublish: // the changed Units decide
		case report.WillPropose:
			if len(p.publishNow) > 0 {
				return true
			}
		case report.WillApply, report.MayApply:
			if stuck[act.On] == "" {
				return true
			}
		case report.WillDestroy:
			teardowns = append(teardowns, act.On)
		default:
			return true
		}
	}
	publishesMore := slices.ContainsFunc(p.changed, func(name string) bool { return stuck[name] == "" || slices.Contains(teardowns, name) })
	// No Unit can be deployed, so every former consumer stays.
	return publishesMore || len(completable(p.next.State, slices.DeleteFunc(teardowns, hasFailed), nil)) > 0
}
