package converge

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/schedule"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// startReady starts due deletions or else ready Units, in dependency order, while the pool has room. It then carries the Units that
// need no driver.
func (l *loop) startReady(ctx context.Context) error {
	if ctx.Err() != nil || l.workers.Full() {
		return nil
	}
	set := l.source.units(l.view().State)
	if deleting, err := l.startDeletions(ctx, l.deletions.due(set, l.ledger)); deleting || err != nil {
		return err
	}
	chain := l.beginChain(ctx)
	order, err := l.ledger.schedule(set)
	if err != nil {
		return err
	}
	l.workers.Scale(len(order.Order()))
	acts, err := l.confirmStarts(ctx, order, chain.units)
	if err != nil {
		return err
	}
	if l.ledger.contended {
		// If competing runs started the Units in the same order, they would race for each lease. So each run shuffles them.
		rank := func(a report.PlannedAction) string {
			return document.SHA256Hex([]byte(l.op.Environments.LeaseOwner + "\x00" + a.On))
		}
		slices.SortFunc(acts, func(a, b report.PlannedAction) int { return cmp.Compare(rank(a), rank(b)) })
	}
	for _, act := range acts {
		if l.workers.Full() {
			break
		}
		if err := l.checkRepeat(set, act.On, len(order.Order())); err != nil {
			return err
		}
		if err := l.startApply(ctx, act.On, act.Reason); err != nil {
			return err
		}
	}
	if len(chain.receipts) == 0 {
		return nil
	}
	if err := l.carry(ctx, chain); err != nil {
		return err
	}
	return l.startReady(ctx) // on the refreshed view
}

// startable returns the Units that may start. Teardowns precede applies, because a successor may need a name, a state or a release of
// the old Unit. So while the Units that a teardown waits for are making progress, no others start.
func (l *loop) startable(order *schedule.Schedule) iter.Seq[string] {
	if len(l.deletions.awaited) == 0 {
		return order.Startable()
	}
	first := slices.DeleteFunc(slices.Collect(order.Startable()), func(name string) bool { return !l.deletions.awaited[name] })
	if len(first) > 0 || l.ledger.busyWithAny(l.deletions.awaited) {
		return slices.Values(first)
	}
	return order.Startable()
}

// confirmStarts returns the applies that can start and are confirmed. Normally the preview has confirmed them all, and it
// stops as soon as it has one for each free worker. Otherwise it collects all startable Units, so that the user gets one
// prompt for them, and so that a contended run can choose its own order. It leaves out the carried Units.
func (l *loop) confirmStarts(ctx context.Context, order *schedule.Schedule, carried map[string]bool) ([]report.PlannedAction, error) {
	var acts []report.PlannedAction
	room := l.workers.Room()
	for name := range l.startable(order) {
		if carried[name] {
			continue
		}
		status, err := l.view().State.Status(name)
		if err != nil {
			return nil, err
		}
		why := workset.Reason(l.source.candidate, name, status)
		if l.ledger.reapplies(name, status) {
			why = l.ledger.reapplied.reason(l.view().State, status)
		}
		acts = append(acts, report.PlannedAction{Verb: report.WillApply, On: name, Kind: l.view().State.Unit(name).Kind,
			Reason: why})
		if len(acts) == room && !l.ledger.contended && l.confirm.covers(acts...) {
			return acts, nil
		}
	}
	_, err := l.confirm.tryDrivers(ctx, acts...)
	return slices.DeleteFunc(acts, func(a report.PlannedAction) bool { return !l.confirm.covers(a) }), err
}

// checkRepeat returns an error if starting a Unit again suggests an endless loop. A Unit may run again when a producer has
// given it new values, but not for the same inputs, and not once it has run more than limit times.
func (l *loop) checkRepeat(set workset.Set, name string, limit int) error {
	switch record := l.ledger.records[name]; {
	case record == nil:
	case record.blob == l.ledger.blob(name) && len(l.view().State.OutdatedInputs(name, observed.Rerun)) == 0:
		return fmt.Errorf("Unit %s is to run again for the document that was just applied: its Receipt did not stay on %s; look for another writer of that branch", name, l.view().Refs.Observed)
	case l.request.FailOnRepeat && record.times > 0:
		return fmt.Errorf("Unit %s is to run a second time in this run, and --fail-on-repeat is set", name)
	case record.times > limit:
		return fmt.Errorf("Unit %s ran %d times without settling: its inputs change with each run; look for a cycle through %s", name, record.times, wording.OrNone(set.Producers(name)))
	}
	return nil
}

// newTask returns a task with the options that applies and deletions share. It fails if --max-steps is reached.
func (l *loop) newTask(ctx context.Context, action report.Action, name string, why reason.List) (runner.Task, error) {
	if limit := l.request.MaxSteps; limit > 0 && l.ledger.steps >= limit && !l.ledger.deferred(name) {
		return runner.Task{}, fmt.Errorf("the limit of %d driver runs is reached with work left (next: %s); raise --max-steps or run converge again", limit, name)
	}
	t, err := l.op.Runner.NewTask(ctx, l.view(), action, name)
	documents := l.source.units(l.view().State).Documents
	t.Reason = why
	t.Shown = l.shown
	t.Preserve = l.request.RepairDrift
	t.Declarations = documents.Declarations
	if d, decided := l.source.candidate.Decision(name); decided {
		t.Declaration = d.Declaration
	}
	t.DocumentsRevision = documents.Revision
	// SourceRevision bounds the search for the pull requests that reviewed the Unit. Under changesBy: promotion it stays empty,
	// because the documents are those of the promoted commit, and pull requests that were merged later count too.
	if !l.source.policy.ByPromotion() {
		t.SourceRevision = documents.Revision
	}
	return t, err
}

func (l *loop) startApply(ctx context.Context, name string, why reason.List) error {
	t, err := l.newTask(ctx, report.Apply, name, why)
	if err != nil {
		return err
	}
	t.Contended = l.ledger.contended
	t.Equal = l.session.EqualInputs(ctx, l.request.EqualInputs, t)
	if slices.Contains(l.ledger.reapplied.all, name) {
		t = l.request.reapplying(t)
	}
	l.ledger.begin(t.Unit)
	l.workers.Start(ctx, t)
	return nil
}
