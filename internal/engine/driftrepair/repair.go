// Package driftrepair corrects drift. It checks the deployed Units, reapplies the drifted ones in a converge, which also updates their
// consumers, and checks the applied Units again.
//
// No Unit of that converge may destroy or replace resources. That includes the consumers, whose update the repair causes. A
// consumer that is blocked for that reason stays ready, like any Unit with a pending change. The next scheduled run could
// not distinguish the two, so the rule applies to all Units.
package driftrepair

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An Operation repairs drift.
type Operation struct {
	Environments *environment.Repository
	Converge     *converge.Operation
	Reconcile    *reconcile.Operation
}

// Repair reapplies the drifted Units that the request selects. It returns the outcome of that converge, with the
// drift that remains.
func (op *Operation) Repair(ctx context.Context, r converge.Request) (operation.Outcome, error) {
	names, err := op.selected(ctx, r)
	if err != nil {
		return operation.Outcome{}, err
	}
	checked := map[string]report.UnitResult{}
	if err := op.check(ctx, r.Target, names, checked); err != nil {
		return operation.Outcome{}, err
	}
	r.RepairDrift = true
	r.Drifted = slices.DeleteFunc(names, func(name string) bool { return !repairable(checked[name]) })
	outcome, failed := op.Converge.Converge(ctx, r)
	if fatal(failed) {
		return outcome, failed
	}
	applied := report.Named(outcome.Run, report.Applied)
	outcome.Repaired = slices.DeleteFunc(r.Drifted, func(name string) bool { return !slices.Contains(applied, name) })
	if err := op.check(ctx, r.Target, applied, checked); err != nil {
		return outcome, err
	}
	drift, err := reconcile.WithVerdict(remaining(outcome.Run, checked))
	outcome.Drift = &drift
	return outcome, errors.Join(failed, err)
}

// selected returns the desired Units that the request covers and that a driver delivers.
func (op *Operation) selected(ctx context.Context, r converge.Request) ([]string, error) {
	view, err := op.Environments.View(ctx, r.Target)
	if err != nil {
		return nil, err
	}
	selection, err := op.Converge.Selection(ctx, r, view)
	if err != nil {
		return nil, err
	}
	set := workset.Set{Selection: selection, State: view.State, Documents: &builder.Documents{}}
	return slices.DeleteFunc(set.Covered(), func(name string) bool {
		u := view.State.Unit(name)
		return u == nil || u.Metadata.Deletion != nil || !u.Reconciles()
	}), nil
}

// check verifies Units and stores their results.
func (op *Operation) check(ctx context.Context, target environment.Target, names []string, results map[string]report.UnitResult) error {
	if len(names) == 0 {
		return nil
	}
	outcome, err := op.Reconcile.Verify(ctx, reconcile.VerifyRequest{Target: target, Units: names, SkipUnverifiable: true})
	if fatal(err) {
		return err
	}
	for _, u := range outcome.Run.Units {
		results[u.Unit] = u
	}
	return ctx.Err()
}

// fatal reports whether an error concerns the whole run, not single Units.
func fatal(err error) bool {
	return err != nil && !errors.As(err, new(*operation.DriverError)) && !errors.As(err, new(*reconcile.DriftError))
}

// repairable reports whether a Unit has drifted and can be reapplied without losing resources. The runner checks the
// actual plan again. Units with Artifacts are not repaired, because a rebuild may replace a digest that consumers
// have pinned.
func repairable(u report.UnitResult) bool {
	kind, _ := resource.UnitKindOf(u.Kind)
	return u.Outcome == report.Drifted && u.Losses() == 0 && len(kind.Artifacts) == 0
}

// remaining returns a verify run with the drift that is left. It adds the failed repairs and the blocked destructive
// updates of the converge to the checked results.
func remaining(converged report.Run, checked map[string]report.UnitResult) report.Run {
	for _, u := range converged.Units {
		switch drifted := checked[u.Unit]; {
		case u.Is(report.Blocked) && u.Losses() > 0:
			u.Action, u.Err = report.Verify, ""
			checked[u.Unit] = u.WithOutcome(report.Drifted, reason.RepairDestructive.List())
		case u.Reason.Has(reason.RepairHeld):
			drifted.Reason = drifted.Reason.And(reason.RepairHeld.List())
			checked[u.Unit] = drifted
		case u.Is(report.Failed) && drifted.Outcome == report.Drifted:
			drifted.Reason = reason.RepairFailed.List()
			drifted.Err, drifted.ErrAt, drifted.ToolErrAt = u.Err, u.ErrAt, u.ToolErrAt
			checked[u.Unit] = drifted
		}
	}
	return report.Run{
		Operation: report.OpVerify, Environment: converged.Environment,
		DesiredRef: converged.DesiredRef, DesiredBefore: converged.DesiredRevision, DesiredRevision: converged.DesiredRevision,
		ObservedRef: converged.ObservedRef, ObservedBefore: converged.ObservedRevision, ObservedRevision: converged.ObservedRevision,
		Units: slices.SortedFunc(maps.Values(checked), func(a, b report.UnitResult) int { return strings.Compare(a.Unit, b.Unit) }),
	}
}
