package converge

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/engine/forecast"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// If the user can answer, a converge plans before its first question, and every task compares its real plan with the shown ones. A Unit
// that would do more, or that could not be planned, stops before its first change and releases its lease. When nothing else can run, the
// loop shows those real plans, asks once for all of them, and starts the Units again.

// askFirst shows the actions of the run, with their plans if the user can answer, and asks for confirmation.
func (l *loop) askFirst(ctx context.Context, p preview, acts []report.PlannedAction) error {
	switch {
	case !l.confirm.AsksAboutPlans():
		return l.confirm.Ask(ctx, acts...)
	case l.shown == nil && l.request.Shown != nil: // the promotion or rollback has asked
		l.shown = l.request.Shown
		return l.confirm.Ask(ctx, acts...)
	}
	plans, shown, err := l.op.plan(ctx, l.deployment(p, acts))
	if err != nil {
		return err
	}
	l.shown = shown
	var unapproved []string
	for i := range plans {
		var blocked bool
		if plans[i], blocked = shown.Judge(plans[i]); blocked {
			unapproved = append(unapproved, plans[i].Unit)
		}
	}
	if !l.confirm.Begun() && !l.request.FollowsPublication {
		if err := l.refuseFutile(p, acts, plans, unapproved); err != nil {
			return err
		}
	}
	return l.confirm.AskAboutPlans(ctx, plans, acts...)
}

// plan returns the plans for a question, and the Shown that holds the tasks to them. It fails only if the run is cancelled.
func (op *Operation) plan(ctx context.Context, d forecast.Deployment) ([]report.UnitResult, *planreview.Shown, error) {
	d.Shown = op.Runner.NewShown(planreview.AllChanges)
	if len(d.Units) == 0 {
		return nil, d.Shown, nil
	}
	plans, err := op.Forecast.PlanDeployment(ctx, d)
	if err != nil && ctx.Err() == nil {
		op.Report.Emit(report.Notef("WARN", "the run cannot be planned, so each Unit is asked about in its turn: %s", err))
		d.Shown = op.Runner.NewShown(planreview.AllChanges) // the finished plans are not shown
	}
	return plans, d.Shown, ctx.Err()
}

// deployment returns the work to plan. Behind a change gate that is the merged state, because the documents are only proposed.
func (l *loop) deployment(p preview, acts []report.PlannedAction) forecast.Deployment {
	d := forecast.Deployment{View: l.view(), Reapplied: l.ledger.reapplied.all, EqualInputs: l.request.EqualInputs}
	if l.source.proposes() && l.view().Desired.Revision() == "" {
		return d
	}
	var published []string
	if p.candidate != nil {
		d.Applier = l.source.applier
		published = p.changed
	}
	d.Units = unitsToPlan(l.view(), p.next.State, acts, published)
	return d
}

// unitsToPlan returns the Units that some actions deploy, in order. published are those that get new documents in next.
func unitsToPlan(view *environment.View, next *observed.State, acts []report.PlannedAction, published []string) []string {
	units := report.DriverUnits(slices.DeleteFunc(slices.Clone(acts), func(act report.PlannedAction) bool { return tornDown(view, act) }))
	// Another controller delivers a materialized Unit, so its publication is its deployment.
	for _, name := range published {
		status, err := next.Status(name)
		if err == nil && status.Condition == observed.Materialized && !slices.Contains(units, name) {
			units = append(units, name)
		}
	}
	return units
}

// tornDown reports whether an action is a deletion whose teardown has finished, and which so starts no driver.
func tornDown(view *environment.View, act report.PlannedAction) bool {
	u := view.State.Unit(act.On)
	if act.Verb != report.WillDestroy || !marked(u) {
		return false
	}
	evidence, _ := finalizer.Evidence(view.Observed, u) // the preview has read it without an error
	return evidence != nil
}

// askAgain shows the real plans of the Units that were stopped, and lets them start again if the user confirms. The pool must be idle.
func (l *loop) askAgain(ctx context.Context) error {
	var plans []report.UnitResult
	var acts []report.PlannedAction
	for _, name := range slices.Sorted(slices.Values(l.ledger.unconfirmed)) {
		r := l.ledger.records[name]
		act := report.PlannedAction{Verb: report.WillApply, On: name, Kind: r.result.Kind}
		if r.destroys {
			act.Verb = report.WillDestroy
		}
		plans = append(plans, r.result)
		acts = append(acts, act)
	}
	if len(plans) == 0 {
		return nil
	}
	if err := l.confirm.AskAboutPlans(ctx, plans, acts...); err != nil {
		return err
	}
	l.restartStopped()
	return nil
}

// restartStopped lets the Units that were stopped for a question start again.
func (l *loop) restartStopped() {
	l.ledger.confirm()
	l.deletions = deletionQueue{} // it has dropped the stopped teardowns
}

// stop records that a task has ended for a question. It has changed nothing, so it does not count as a step.
func (l *ledger) stop(name string, r *record) {
	l.unconfirmed = append(l.unconfirmed, name)
	if r.resumes == nil {
		l.steps--
		l.noDriverRan(name)
	}
}

// confirm forgets the stopped tasks, so that their Units start again.
func (l *ledger) confirm() {
	for _, name := range l.unconfirmed {
		if previous := l.records[name].previous; previous != nil {
			l.records[name] = previous
		} else {
			delete(l.records, name)
		}
	}
	l.tracker.Touch(l.unconfirmed...)
	l.unconfirmed = nil
}

// awaitsAnswer reports whether a Unit was stopped for a question that the user has not confirmed.
func (l *ledger) awaitsAnswer(name string) bool {
	r := l.records[name]
	return r != nil && r.result.Is(report.Unconfirmed)
}

// teardownAwaitsAnswer reports whether one of those Units is to be destroyed.
func (l *ledger) teardownAwaitsAnswer() bool {
	return slices.ContainsFunc(l.unconfirmed, func(name string) bool { return l.records[name].destroys })
}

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
