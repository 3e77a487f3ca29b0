package converge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// refuseFutile ends a run before its first question if failed plans, and teardowns that lack their approval codes, leave nothing to
// approve. A yes would only publish documents that cannot be deployed. Other blocked plans do not count, because only their real run
// yields the code.
func (l *loop) refuseFutile(p preview, acts []report.PlannedAction, plans []report.UnitResult, unapproved []string) error {
	failed := report.Matching(report.Run{Units: plans}, func(r report.UnitResult) bool { return r.Outcome == report.Failed })
	stopped := slices.Concat(failed, unapproved)
	p.next.Unordered = l.ledger.rollbacks.bypass
	if len(stopped) == 0 || p.proceedsWithout(stopped, acts) {
		return nil
	}
	var codes []string
	for _, r := range plans {
		if slices.Contains(unapproved, r.Unit) {
			codes = append(codes, r.NeededApproval)
		}
		if slices.Contains(stopped, r.Unit) {
			l.ledger.records[r.Unit] = &record{blob: l.ledger.blob(r.Unit), result: r}
			l.op.Report.Emit(report.UnitFinished{Result: r})
		}
	}
	if len(failed) == 0 {
		return &operation.RefusedError{Cause: fmt.Errorf("the teardown needs an approval: repeat the command with --approve %s", strings.Join(codes, ","))}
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
