package converge

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/teardown"
)

// If the user can answer, a converge plans before its first question, and every task compares its real plan with the shown ones. A Unit
// that would do more, or that could not be planned, stops before its first change and releases its lease. When nothing else can run, the
// loop shows those real plans, asks once for all of them, and starts the Units again (docs/spec/reconcile.md, section 8.4).

// askFirst shows the actions of the run, with their plans if the user can answer, and asks for confirmation.
func (l *loop) askFirst(ctx context.Context, p preview, acts []report.PlannedAction) error {
	switch {
	case !l.confirm.AsksAboutPlans():
		return l.confirm.Ask(ctx, acts...)
	case l.request.FollowsPublication: // the promotion or rollback has asked
		l.shown = l.session.NewShown(review.OnlyLosses)
		l.shown.AddRecord(l.request.ShownPlan)
		return l.confirm.Ask(ctx, acts...)
	}
	l.confirm.byPlans = true
	l.shown = l.session.NewShown(review.AllChanges)
	d := l.deployment(p, acts)
	if len(d.Units) == 0 {
		return l.confirm.Ask(ctx, acts...)
	}
	plans, err := l.svc.Plan.PlanDeployment(ctx, d)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil:
		l.shown = l.session.NewShown(review.AllChanges) // the finished plans are not shown
		l.svc.Report.Emit(report.Notef("WARN", "the run cannot be planned, so each Unit is asked about in its turn: %s", err))
		return l.confirm.Ask(ctx, acts...)
	}
	return l.confirm.AskAboutPlans(ctx, plans, acts...)
}

// deployment returns the work to plan. Behind a change gate that is the merged state, because the documents are only proposed.
func (l *loop) deployment(p preview, acts []report.PlannedAction) plan.Deployment {
	d := plan.Deployment{View: l.view(), Reapplied: l.ledger.drifted, EqualInputs: l.request.EqualInputs, Shown: l.shown}
	if l.source.proposes() && l.view().Desired.Revision() == "" {
		return d
	}
	for _, act := range acts {
		if l.runsDriver(act) && !slices.Contains(d.Units, act.On) {
			d.Units = append(d.Units, act.On)
		}
	}
	if p.candidate == nil {
		return d
	}
	d.Applier = l.source.applier
	// Another controller delivers a materialized Unit, so its publication is its deployment.
	for _, name := range p.candidate.ChangedUnits() {
		status, err := p.next.State.Status(name)
		if err == nil && status.Condition == observed.Materialized && !slices.Contains(d.Units, name) {
			d.Units = append(d.Units, name)
		}
	}
	return d
}

// runsDriver reports whether an action may start a driver. A deletion whose teardown has finished does not.
func (l *loop) runsDriver(act report.PlannedAction) bool {
	if u := l.view().State.Unit(act.On); act.Verb == report.WillDestroy && marked(u) {
		evidence, _ := teardown.Evidence(l.view().Observed, u) // the preview has read it without an error
		return evidence == nil
	}
	return act.RunsDriver()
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
	l.ledger.confirm()
	l.deletions = deletionQueue{} // it has dropped the stopped teardowns
	return nil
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
	return r != nil && r.result.Unconfirmed
}

// teardownAwaitsAnswer reports whether one of those Units is to be destroyed.
func (l *ledger) teardownAwaitsAnswer() bool {
	return slices.ContainsFunc(l.unconfirmed, func(name string) bool { return l.records[name].destroys })
}
