package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A DriverError is the failure of one or more drivers; the run's results hold the details.
type DriverError struct {
	Units []string
	// Cause is why the first of them failed, in one line; "" when that is told elsewhere.
	Cause string
}

func (e *DriverError) Error() string {
	text, of := fmt.Sprintf("Unit %s failed", e.Units[0]), ": "
	if len(e.Units) > 1 {
		text, of = fmt.Sprintf("%d Units failed: %s", len(e.Units), wording.List(e.Units)), "; "+e.Units[0]+": "
	}
	if e.Cause == "" {
		return text
	}
	return text + of + e.Cause
}

// driversFailed is the error of a run in which these Units failed, nil for none.
func driversFailed(results []report.UnitResult) error {
	var e *DriverError
	for _, r := range results {
		switch {
		case r.Outcome != report.Failed:
		case e == nil:
			e = &DriverError{Units: []string{r.Unit}, Cause: report.Cause(cmp.Or(r.Err, r.Reason))}
		default:
			e.Units = append(e.Units, r.Unit)
		}
	}
	if e == nil {
		return nil
	}
	return e
}

// Reconcile runs one Unit's driver unless its Receipt is current (chapter D, section 3).
func (e *Engine) Reconcile(ctx context.Context, r ReconcileRequest) (Outcome, error) {
	start := e.Now()
	if r.Rebuild {
		r.Reapply, r.AcceptNewResult = true, true
	}
	s, err := e.environments.Open(ctx, r.Target)
	if err != nil {
		return Outcome{}, err
	}
	e.emit(report.RunStarted{Operation: "reconcile", Environment: r.Environment, Unit: r.Unit})
	p, err := e.environments.Read(ctx, s)
	if err != nil {
		return Outcome{}, err
	}
	head := p.Desired.Revision()
	if err := e.selectDesired(ctx, p, r.DesiredRevision); err != nil {
		return Outcome{}, err
	}
	if err := e.changes.CheckMerged(ctx, p); err != nil {
		return Outcome{}, err
	}
	e.emitRefs(p)
	run := e.newRun("reconcile", p)
	result, reconciled, err := e.reconcileUnit(ctx, p, r, head)
	if err == nil && result.Outcome == report.Applied {
		err = e.moveStacksOn(ctx, p)
		run.DesiredRevision = p.Desired.Revision()
	}
	if !r.Plan {
		e.tidyPins(ctx, p)
	}
	run.Duration = e.Now().Sub(start)
	if result.Unit != "" {
		run.Units = []report.UnitResult{result}
	}
	if result.Action == report.Apply || result.Action == report.Destroy {
		run.DriversRan = []string{result.Unit}
		if result.ReceiptRevision != "" {
			run.ObservedRevision = result.ReceiptRevision
		}
	}
	if err != nil {
		run.Result = report.RunFailed
		e.emit(report.RunFinished{Run: run})
		return Outcome{Run: run}, err
	}
	switch result.Outcome {
	case report.Waiting:
		run.Result = report.RunWaiting
	case report.Planned:
		run.Result = report.RunPlanned
	case report.Applied, report.Destroyed:
		run.Result = report.RunClean
	default:
		run.Result = report.RunUnchanged
	}
	e.emit(report.RunFinished{Run: run})
	return Outcome{Run: run, Reconciled: &reconciled}, nil
}

// moveStacksOn projects the desired Stacks anew after a Receipt: what waited for it gets its document, as the next converge would
// give it (chapter D, 3.4).
func (e *Engine) moveStacksOn(ctx context.Context, view *environment.View) error {
	if err := view.MoveOn(ctx, nil); err != nil {
		return err
	}
	a, err := e.newDurable(view.Scope, view, ApplyRequest{Target: view.Target})
	if a == nil || err != nil {
		return err
	}
	a.keepLeased, a.FinishesDeletions = true, true
	if _, _, err = a.apply(ctx, view); err != nil {
		return fmt.Errorf("the Receipt is published, but the Stacks did not get on: %w; run converge", err)
	}
	return nil
}

// selectDesired moves p to another commit of the desired ref's history, if one is asked for.
func (e *Engine) selectDesired(ctx context.Context, view *environment.View, revision string) error {
	if err := view.RequireDesired(); err != nil || revision == "" {
		return err
	}
	full, err := e.resolveIn(ctx, view.Refs.Desired, view.Desired.Revision(), revision)
	if err != nil {
		return err
	}
	if full == view.Desired.Revision() {
		return nil
	}
	chosen, err := e.store.SourceSnapshot(ctx, full)
	if err != nil {
		return err
	}
	return view.SetDesired(chosen)
}

// resolveIn finds the full id of a commit that must be head or in its history.
func (e *Engine) resolveIn(ctx context.Context, ref, head, revision string) (string, error) {
	full, err := e.store.ResolveIn(ctx, head, revision)
	if err != nil {
		return "", fmt.Errorf("%s: %w", ref, err)
	}
	return full, nil
}

func (e *Engine) reconcileUnit(ctx context.Context, view *environment.View, r ReconcileRequest,
	head string) (report.UnitResult, bool, error) {
	none := report.UnitResult{}
	if view.State.Blocks[r.Unit] == "" {
		if result, released, finalized, err := e.reconcileFinalized(ctx, view, r); finalized {
			return result, released, err
		}
	}
	if _, blocked := view.State.Blocks[r.Unit]; !blocked && view.State.Unit(r.Unit) == nil && !view.State.OpaqueRoot(r.Unit) {
		return none, false, view.UnknownUnit(r.Unit, view.State.Names())
	}
	if u := view.State.Unit(r.Unit); u != nil && u.Metadata.Deletion != nil {
		return e.reconcileDeletion(ctx, view, r, head)
	}
	if err := view.State.CheckResolved(); err != nil {
		return none, false, err
	}
	status, err := view.State.Status(r.Unit)
	if err != nil {
		return none, false, err
	}
	results, err := inspect.Results(view.State, []string{r.Unit})
	if err != nil {
		return none, false, err
	}
	result := results[slices.IndexFunc(results, func(u report.UnitResult) bool { return u.Unit == r.Unit })]
	receipt, err := view.State.Receipt(r.Unit)
	if err != nil {
		return none, false, err
	}
	u := view.State.Unit(r.Unit)
	kind := resource.UnitKind{}
	if u != nil {
		kind, _ = resource.UnitKindOf(u.Kind)
	}
	if u != nil && r.Rebuild && len(kind.Artifacts) == 0 {
		return none, false, fmt.Errorf("Unit %s is of kind %s, which builds nothing that could be built anew; leave --rebuild out", r.Unit, u.Kind)
	}
	clean := status.Condition == observed.Clean
	switch {
	case status.Condition == observed.Wait, status.Condition == observed.Materialized,
		clean && !r.Reapply && (!r.Plan || len(kind.Artifacts) > 0):
		e.emit(report.UnitState{Unit: r.Unit, State: report.State(status.Condition), Reason: status.Reason})
		return result, false, nil
	case status.Condition == observed.Invalid && !r.Reapply && !r.Plan:
		e.emit(report.UnitState{Unit: r.Unit, State: report.Invalid, Reason: result.Err})
		return result, false, failure(result)
	}
	e.effects.HideRecorded(ctx, view.State, r.Unit)
	w, err := e.openSession(view.Scope)
	if err != nil {
		return none, false, err
	}
	t := runner.Task{Unit: u, DesiredRevision: view.Desired.Revision(), Receipt: receipt,
		ReportDir: e.reportDirectory(r.ReportDir), Reason: runReason(status, r), Reapply: r.Reapply,
		Rebuild: r.Rebuild, Accept: r.AcceptNewResult}
	if len(kind.Artifacts) == 0 {
		t.Accept = t.Accept || r.Reapply // what the world has become is what others have to read
	}
	t.Images = view.State.ImagePins(r.Unit)
	if t.Earlier, err = view.State.LastRecorded(r.Unit); err != nil {
		return none, false, err
	}
	if t.Recorded, err = view.State.Recorded(r.Unit); err != nil {
		return none, false, err
	}
	if t.Payload, err = view.State.Payload(r.Unit); err != nil {
		return none, false, err
	}
	if r.Plan {
		result, _ = w.Plan(ctx, t)
		return result, false, failure(result)
	}
	if view.Desired.Revision() != head {
		return none, false, fmt.Errorf("revision %s is not the head of %s, which is %s: only the newest desired state may be made true; leave --desired-revision out, or plan with --plan",
			view.Desired.Revision(), view.Refs.Desired, head)
	}
	act := report.Act{Verb: report.WillApply, On: u.Name, Kind: u.Kind, Reason: t.Reason}
	if err := e.ask(ctx, &consent{}, report.Intent{Operation: "reconcile", Environment: view.Environment,
		Acts: []report.Act{act}}); err != nil {
		return none, false, err
	}
	result = w.Apply(ctx, t)
	return result, result.Outcome == report.Applied, failure(result)
}

// failure is the error of a run whose only Unit failed.
func failure(r report.UnitResult) error {
	return driversFailed([]report.UnitResult{r})
}

func runReason(status observed.Status, r ReconcileRequest) string {
	switch {
	case r.Plan:
		return "plan requested"
	case r.Rebuild:
		return "to be built anew"
	case r.Reapply && status.Condition == observed.Invalid:
		return "its evidence is written anew: " + status.Reason
	case r.Reapply && status.Condition == observed.Clean:
		return "reapply requested"
	}
	return status.Reason
}
