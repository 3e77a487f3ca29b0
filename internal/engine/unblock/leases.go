package unblock

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
)

// A RecoverLeasesRequest asks to release abandoned leases.
type RecoverLeasesRequest struct {
	environment.Target
	// Units and Stacks limit the request; both nil is all.
	Units, Stacks []string
	// Members are the Units of services without a Stack. Like the Units of Stacks, they are not expected to have a lease.
	Members []string
	// Stopped confirms that the runs holding the named Units have stopped. A run that is known to be active overrules it.
	Stopped bool
	// StateRecovered confirms that the unsaved state of the named Units was stored or is not needed.
	StateRecovered bool
	// Token limits a confirmation to the lease that the user has seen, or is "".
	Token string
	// Dry only returns the Effects.
	Dry bool
}

func (r RecoverLeasesRequest) limited() bool { return len(r.Units)+len(r.Stacks)+len(r.Members) > 0 }

// RecoverLeases releases the leases of runs that have finished, according to the forge or the caller. A run that the forge reports
// as active always keeps its leases.
func (op *Operation) RecoverLeases(ctx context.Context, r RecoverLeasesRequest) (operation.Outcome, error) {
	start := op.Report.Now()
	if (r.Stopped || r.StateRecovered) && !r.limited() {
		return operation.Outcome{}, &operation.UsageError{Message: "confirm-stopped and confirm-dealt-with apply to specific Units: name them with unit"}
	}
	view, err := op.Report.Start(ctx, op.Environments, r.Target, report.OpRecover, "")
	if err != nil {
		return operation.Outcome{}, err
	}
	selected, err := op.selectLeases(ctx, view, r)
	if err != nil {
		return operation.Outcome{}, err
	}
	if err := op.checkNames(view, r.Units, selected); err != nil {
		return operation.Outcome{}, err
	}
	if r.Dry {
		return op.preview(ctx, view, r, selected), nil
	}
	s := view.Scope
	run := operation.NewRun(report.OpRecover, view)
	run.Result = report.RunUnchanged
	run.Focus = slices.Concat(r.Units, r.Members, r.Stacks)
	if s.Leases == nil { // without leases, only unsaved state on this machine can block a Unit
		for _, unit := range r.Units {
			if !r.StateRecovered {
				return operation.Outcome{}, fmt.Errorf("the Project has no lease branch (spec.effectLease), so no run can lock Unit %s", unit)
			}
			if _, err := op.Runner.Unsaved.Confirm(s, unit); err != nil {
				return operation.Outcome{}, err
			}
			run.Result = report.RunPublished
		}
		run.Next = op.nextAfter(ctx, view, run)
		op.Report.Emit(report.RunFinished{Run: run})
		return operation.Outcome{Run: run}, nil
	}
	released := false
	if r.StateRecovered {
		for _, unit := range r.Units {
			here, err := op.Runner.Unsaved.Confirm(s, unit)
			if err != nil {
				return operation.Outcome{}, err
			}
			released = released || here
		}
	}
	for _, l := range selected {
		result, err := op.recoverLease(ctx, view, l, r)
		if err != nil {
			return operation.Outcome{}, err
		}
		run.Units = append(run.Units, *result)
		released = released || result.Is(report.Unchanged)
		if remains := op.explainKilled(view, l); remains != nil && result.Is(report.Unchanged) {
			run.Problems = append(run.Problems, op.Report.Problem(report.Notice, remains.Note("STATE")))
		}
	}
	for _, unit := range r.Units {
		if !slices.ContainsFunc(run.Units, func(u report.UnitResult) bool { return u.Unit == unit }) {
			run.Problems = append(run.Problems, op.Report.Problem(report.Notice, notLeased(unit)))
		}
	}
	run.Result = report.ResultOf(report.OpRecover, run.Units)
	if released && run.Result == report.RunUnchanged { // only unsaved state on this machine had blocked a Unit
		run.Result = report.RunPublished
	}
	run.Next = op.nextAfter(ctx, view, run)
	op.Report.Finish(&run, start)
	return operation.Outcome{Run: run, Reconciled: &released}, nil
}

// selectLeases returns the leases of the environment that a request covers.
func (op *Operation) selectLeases(ctx context.Context, view *environment.View, r RecoverLeasesRequest) ([]leases.Lease, error) {
	members, err := environment.UnitsOfStacks(view.Environment, r.Stacks, view.State.Names())
	if err != nil {
		return nil, err
	}
	own, err := op.Runner.Leases.Own(ctx, view.Scope, view.Desired, view.Observed)
	if err != nil {
		return nil, err
	}
	named := slices.Concat(r.Units, r.Members, members)
	selected := slices.DeleteFunc(own, func(l leases.Lease) bool { return r.limited() && !slices.Contains(named, l.QualifiedName) })
	return selected, r.checkToken(selected)
}

// checkNames refuses a name that has no Unit, lease, unsaved state or tombstone. Its recovery would otherwise succeed, and leave the Unit
// that was meant locked.
func (op *Operation) checkNames(view *environment.View, names []string, held []leases.Lease) error {
	known := slices.Concat(view.State.Names(), view.State.Blocks.Units(), view.State.OpaqueRoots())
	for _, l := range held {
		known = append(known, l.QualifiedName)
	}
	for _, name := range names {
		unsaved, err := op.Runner.Unsaved.Reason(view.Scope, name)
		mayBeBlocked := unsaved != nil || err != nil // a recovery also removes a block that cannot be read
		if !slices.Contains(known, name) && !mayBeBlocked && !view.State.Desired.HasTombstone(name) {
			return view.UnknownUnit(name, known)
		}
	}
	return nil
}

// explainKilled returns what a run that was killed with a lease may have left in the Unit's state, or nil if its tool has no state or had
// ended.
func (op *Operation) explainKilled(view *environment.View, l leases.Lease) *report.Explanation {
	u := view.State.Unit(l.QualifiedName)
	if u == nil || l.Ended || l.IsKept() {
		return nil
	}
	if _, hasState := op.Runner.Drivers[u.Kind].(driver.StateRecoverer); !hasState {
		return nil
	}
	return report.Explain("the run of `%s` was killed, so its Terraform state may still be locked, and may lack resources that it created", u.Name).
		Advising("if the next deployment finds the state locked, its error has the ID of that lock, and the step that removes it").
		Advising("before you deploy, compare the killed run's log with the state, and add an `import` block for each resource that is missing")
}

// nextAfter returns the operation that should follow a recovery, or nil.
func (op *Operation) nextAfter(ctx context.Context, view *environment.View, run report.Run) *remedy.Remedy {
	if run.Result != report.RunPublished {
		return nil
	}
	unlocked := slices.Concat(run.Focus, report.UnitNames(run.Units))
	return op.Status.AfterRecovery(ctx, view, unlocked)
}

// recoverLease releases one lease if the run that took it has finished, and returns the Unit's result.
func (op *Operation) recoverLease(ctx context.Context, view *environment.View, l leases.Lease, r RecoverLeasesRequest) (*report.UnitResult, error) {
	var kind string
	if u := view.State.Unit(l.QualifiedName); u != nil {
		kind = u.Kind
	}
	result := func(outcome report.Outcome, state report.State, why reason.List) *report.UnitResult {
		return &report.UnitResult{Unit: l.QualifiedName, Kind: kind, Outcome: outcome, Reason: why, State: state}
	}
	why := op.reasonToRelease(ctx, l, r)
	if why == "" {
		outcome, leased := report.Waiting, op.Runner.Leases.Reason(ctx, view.Scope, l.EffectLease, "")
		if holder, _ := op.Runner.Leases.HolderOf(ctx, l.EffectLease); l.IsKept() || holder != leases.HolderRunning { // waiting will not end it
			outcome = report.Stuck
		}
		op.Report.Emit(report.UnitState{Unit: l.QualifiedName, State: report.Wait, Reason: leased})
		return result(outcome, report.Wait, leased), nil
	}
	_, err := view.Leases.Recover(ctx, l.QualifiedName, l.UID, l.Token)
	if other, ok := errors.AsType[*lease.MismatchError](err); ok { // another run has acquired it since
		return result(report.Waiting, report.Wait, op.Runner.Leases.Reason(ctx, view.Scope, other.Lease, "")), nil
	}
	if err != nil {
		return nil, err
	}
	owner, _, _ := lease.Kept(l.EffectLease)
	op.Report.Emit(report.Notef("RELEASED", "%s: the lease of %s; %s", l.QualifiedName, owner, why))
	return result(report.Unchanged, report.Ready, reason.LeaseReleased.With(why)), nil
}

// preview describes the recovery of the selected leases.
func (op *Operation) preview(ctx context.Context, view *environment.View, r RecoverLeasesRequest, selected []leases.Lease) operation.Outcome {
	if view.Leases == nil {
		return operation.Outcome{Effects: &report.Effects{Notes: []string{"This project does not lock its Units, so there is nothing to unlock."}}}
	}
	e := &report.Effects{}
	var ids []operation.EffectID
	for _, l := range selected {
		if why := op.reasonToRelease(ctx, l, r); why != "" {
			e.Add(report.EffectReleaseLease, reason.Text(why), l.QualifiedName)
			e.Risks = r.risks()
			ids = append(ids, operation.NewEffectID(report.EffectReleaseLease, l.QualifiedName, l.Token))
		} else {
			e.Add(report.EffectNone, op.Runner.Leases.Reason(ctx, view.Scope, l.EffectLease, ""), l.QualifiedName)
		}
	}
	return operation.Outcome{Effects: e, EffectIDs: ids}
}

// byName names the actor of this run, whose own report needs no link to it.
func byName(actor string) string {
	if actor == "" {
		return ""
	}
	return " by " + report.ParseActor(actor).Name
}

func notLeased(unit string) report.Note {
	return report.Explain("`%s` is not locked, so there is nothing to recover", unit).Note("KEEP")
}

// checkToken refuses a confirmation that was given for another lease. While a job waits for its approver, a later run may lock the Unit.
func (r RecoverLeasesRequest) checkToken(selected []leases.Lease) error {
	for _, l := range selected {
		if r.Token != "" && l.Token != r.Token {
			return fmt.Errorf("Unit %s is locked by %s, and %q is not the token of that lock; run recover to see what it needs",
				l.QualifiedName, l.Owner, r.Token)
		}
	}
	return nil
}

// risks tells an approver what the request's confirmations are taken to mean.
func (r RecoverLeasesRequest) risks() (risks []string) {
	if r.Stopped {
		risks = append(risks, "Nothing checks that the run with the lock has stopped. If it has not, two runs will change the Unit at once.")
	}
	if r.StateRecovered {
		risks = append(risks, "Nothing checks that the state was stored. The next deployment creates the resources that it lacks again.")
	}
	return risks
}

// reasonToRelease returns why a lease can be released, or "". It takes the request's word for the facts that nothing can check.
func (op *Operation) reasonToRelease(ctx context.Context, l leases.Lease, r RecoverLeasesRequest) string {
	switch {
	case l.IsKept() && r.StateRecovered:
		return "its state was recovered"
	case l.IsKept(): // its run has kept it on purpose, because the tool could not save the state
		return ""
	}
	switch holder, _ := op.Runner.Leases.HolderOf(ctx, l.EffectLease); {
	case holder == leases.HolderRunning:
		return ""
	case l.Ended:
		return "its effect had ended"
	case holder == leases.HolderEnded:
		return "its run is over"
	case r.Stopped:
		return "its run has stopped, as confirmed" + byName(op.Runner.Controller.By)
	}
	return ""
}
