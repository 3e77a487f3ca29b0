package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A DriftError tells that Units differ from the world.
type DriftError struct{ Units []string }

func (e *DriftError) Error() string { return "drift: " + wording.List(e.Units) }

// Verify compares the world with the desired Units; nothing is written (chapter D, 9.1). Units are checked in parallel, in
// no particular order: none changes anything.
func (e *Engine) Verify(ctx context.Context, r VerifyRequest) (Outcome, error) {
	start := e.Now()
	s, err := e.environments.Open(ctx, r.Target)
	if err != nil {
		return Outcome{}, err
	}
	e.emit(report.RunStarted{Operation: "verify", Environment: r.Environment})
	p, err := e.environments.Read(ctx, s)
	if err != nil {
		return Outcome{}, err
	}
	if len(r.Units) == 0 && e.hasNothing(p) {
		e.noteNothing(s, "verify")
		run := e.newRun("verify", p)
		run.Result = report.RunClean
		run.Duration = e.Now().Sub(start)
		e.emit(report.RunFinished{Run: run})
		return Outcome{Run: run}, nil
	}
	if err := p.RequireDesired(); err != nil {
		return Outcome{}, err
	}
	e.emitRefs(p)
	if err := observed.CheckSchemas(p.State.Desired, p.State.Observed); err != nil {
		return Outcome{}, err
	}
	names, err := e.verifiable(p, r.Units, r.Able)
	if err != nil {
		return Outcome{}, err
	}
	w, err := e.openSession(s)
	if err != nil {
		return Outcome{}, err
	}
	e.effects.HideRecorded(ctx, p.State, names...)
	run := e.newRun("verify", p)
	if err := e.verifyUnits(ctx, w, p, names, &run); err != nil {
		return Outcome{}, err
	}
	run.Duration = e.Now().Sub(start)
	if err := e.completeVerified(p, run.Units); err != nil {
		return Outcome{}, err
	}
	run.Result, err = report.RunClean, nil
	switch {
	case len(report.Named(run, report.Failed))+len(report.Named(run, report.Skipped)) > 0:
		run.Result, err = report.RunFailed, driversFailed(run.Units)
	case len(report.Named(run, report.Drifted)) > 0:
		run.Result, err = report.RunDrifted, &DriftError{Units: report.Named(run, report.Drifted)}
	case len(report.Named(run, report.Waiting)) > 0:
		run.Result = report.RunWaiting
	}
	e.emit(report.RunFinished{Run: run})
	return Outcome{Run: run}, err
}

// verifyUnits asks the drivers of the named Units, several at a time, and puts the results into the run in their order.
func (e *Engine) verifyUnits(ctx context.Context, w *runner.Session, p *environment.View, names []string, run *report.Run) error {
	run.Units = make([]report.UnitResult, len(names))
	var group errgroup.Group
	group.SetLimit(e.MaxParallel)
	for i, name := range names {
		if ctx.Err() != nil {
			run.Units[i] = report.UnitResult{Unit: name, Kind: p.State.Unit(name).Kind, Outcome: report.Skipped,
				Reason: "the run was cancelled"}
			continue
		}
		pending, err := e.pendingVerification(p, name)
		if err != nil {
			return errors.Join(err, group.Wait())
		}
		if pending != nil {
			run.Units[i] = *pending
			continue
		}
		t := runner.Task{Unit: p.State.Unit(name), DesiredRevision: p.Desired.Revision()}
		if t.Recorded, err = p.State.Recorded(name); err == nil {
			t.Payload, err = p.State.Payload(name)
		}
		if err == nil {
			t.Receipt, err = p.State.Receipt(name)
		}
		if err != nil {
			return errors.Join(err, group.Wait())
		}
		run.DriversRan = append(run.DriversRan, name)
		group.Go(func() error {
			run.Units[i] = w.Verify(ctx, t)
			return nil
		})
	}
	return group.Wait()
}

// completeVerified adds to the results where a Unit's document and its Receipt are.
func (e *Engine) completeVerified(p *environment.View, units []report.UnitResult) error {
	files, _ := e.reader().UnitFiles(p.Scope) // for people only: validate tells what cannot be read
	for i := range units {
		u := &units[i]
		if u.Outcome == report.Verified {
			u.State = report.Clean
		}
		if file := files[u.Unit]; file != "" {
			u.Position = report.Position{File: file, Line: 1}
		}
		receipt, err := p.State.Receipt(u.Unit)
		if err != nil {
			return err
		}
		if receipt != nil {
			u.Receipt, u.ReceiptRevision = receipt.Path, p.Observed.Revision()
		}
	}
	return nil
}

// pendingVerification is the result of a Unit whose desired document is not the one that its Receipt is about: nobody has made it
// true yet, so that a difference says nothing of what others did to the world. It is nil for a Unit that can be verified.
func (e *Engine) pendingVerification(p *environment.View, name string) (*report.UnitResult, error) {
	u := p.State.Unit(name)
	receipt, err := p.State.Receipt(name)
	if err != nil {
		return nil, err
	}
	if receipt != nil && receipt.UnitBlob == u.Blob {
		return nil, nil
	}
	status, err := p.State.Status(name)
	if err != nil {
		return nil, err
	}
	result := &report.UnitResult{
		Unit: name, Kind: u.Kind, State: report.State(status.Condition), Outcome: report.Waiting, Producers: u.Producers(),
		Reason: "not verified, since its desired document was not run yet (" + status.Reason + "); run converge first",
	}
	if status.Condition == observed.Materialized {
		result.Reason = "not verified: another controller delivers it, and nothing observes that"
	}
	e.emit(report.UnitState{Unit: name, State: result.State, Reason: result.Reason})
	return result, nil
}

// verifiable checks all selected Units before the first driver runs: known, resolved, of a kind that can be verified.
func (e *Engine) verifiable(view *environment.View, units []string, able bool) ([]string, error) {
	if err := view.State.CheckResolved(); err != nil {
		return nil, err
	}
	names := slices.Clone(units)
	if len(names) == 0 { // all but those that another controller delivers, unseen
		names = slices.DeleteFunc(slices.Clone(view.State.Names()), func(name string) bool {
			u := view.State.Unit(name)
			kind, _ := resource.UnitKindOf(u.Kind)
			return !u.HasReferences() && !kind.Reconciles(u.Spec)
		})
	}
	slices.Sort(names)
	names = slices.Compact(names)
	if able {
		names = slices.DeleteFunc(names, func(name string) bool {
			u := view.State.Unit(name)
			if u == nil {
				return false
			}
			_, ok := e.Drivers[u.Kind].(driver.Verifier)
			return !ok
		})
	}
	for _, name := range names {
		u := view.State.Unit(name)
		if u == nil {
			return nil, view.UnknownUnit(name, view.State.Names())
		}
		if _, ok := e.Drivers[u.Kind].(driver.Verifier); !ok {
			return nil, fmt.Errorf("Unit %s cannot be verified: kind %s has no verify; name the Units to verify with --unit", name, u.Kind)
		}
	}
	return names, nil
}
