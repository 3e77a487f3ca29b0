package engine

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/status"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/unitresult"
)

// A StatusRequest asks for every Unit's state.
type StatusRequest struct {
	environment.Target
	// Units and Stacks limit the report; both nil is all.
	Units, Stacks   []string
	DesiredRevision string
	Verbose         bool
	// Strict also checks every document on both branches against its JSON Schema.
	Strict bool
}

// view reads the environment at the requested desired commit.
func (r StatusRequest) view(ctx context.Context, environments *environment.Repository) (*environment.View, error) {
	view, err := environments.View(ctx, r.Target)
	if err != nil || r.DesiredRevision == "" {
		return view, err
	}
	return view.AtRevision(ctx, r.DesiredRevision)
}

// Status reports the state of every Unit. It writes nothing.
func (e *Engine) Status(ctx context.Context, r StatusRequest) (operation.Outcome, error) {
	start := e.Now()
	view, err := r.view(ctx, e.environments)
	if err != nil {
		return operation.Outcome{}, err
	}
	e.log.emit(report.RunStarted{Operation: report.OpStatus, Environment: r.Environment,
		Unit: strings.Join(slices.Concat(r.Units, r.Stacks), ", ")})
	if r.Strict {
		if err := observed.CheckSchemas(view.State.Desired, view.State.Observed); err != nil {
			return operation.Outcome{}, err
		}
	}
	run := operation.NewRun(report.OpStatus, view)
	overridden := r.DesiredRevision != "" || r.DesiredRef != "" || r.ObservedRef != ""
	found, err := e.Inspect.Status(ctx, view, status.Query{Units: r.Units, Stacks: r.Stacks, Verbose: r.Verbose, Earlier: overridden})
	if err != nil {
		return operation.Outcome{}, err
	}
	run.Units = found.Results
	run.Status = &found.Table
	e.log.emit(report.StatusTable{EnvironmentStatus: found.Table})
	if notFetched := e.Offline && view.Observed.Revision() == ""; r.Verbose || notFetched {
		e.report.Refs(view.WithHolds(nil)) // the table has shown the holds already
	}
	for _, note := range found.Notes {
		e.log.emit(note)
	}
	e.adviseSettings(ctx, view, &run)
	run.Result = report.ResultOf(report.OpStatus, run.Units)
	e.report.Unauthored(run.Units)
	e.report.PinnedInputs(view, run.Units)
	e.gate.ReportChain(ctx, view, &run)
	e.report.Finish(&run, start)
	if invalid := unitresult.InvalidUnits(run.Units); len(invalid) > 0 {
		return operation.Outcome{Run: run}, &unitresult.InvalidEvidenceError{Units: invalid}
	}
	return operation.Outcome{Run: run}, nil
}

// adviseSettings reports the edited settings that wait. The next promotion may not show them, because it omits those that follow a change
// which its source lacks.
func (e *Engine) adviseSettings(ctx context.Context, view *environment.View, run *report.Run) {
	if run.Status.Promotion == nil {
		return
	}
	for _, advice := range e.promote.UnpromotedSettings(ctx, view, "") {
		if run.Concerns(advice.About) {
			run.AwaitsPromotion = true
			run.Problems = append(run.Problems, e.report.Problem(report.Notice, advice.Note("NOTE")))
		}
	}
}

// ResolveDesired finds the commit of a desired ref: its head, or one in its history.
func (e *Engine) ResolveDesired(ctx context.Context, t environment.Target, revision string) (operation.Outcome, error) {
	ref := t.DesiredRef
	var s *environment.Scope
	if ref == "" {
		var err error
		if s, err = e.environments.Open(ctx, t); err != nil {
			return operation.Outcome{}, err
		}
		ref = s.Refs.Desired
	}
	ref, err := resource.CanonicalRef(ref)
	if err != nil {
		return operation.Outcome{}, err
	}
	head, ok, err := e.store.Remote.Head(ctx, ref)
	if err != nil {
		return operation.Outcome{}, err
	}
	if !ok {
		if s != nil {
			if _, err := e.environments.Read(ctx, s); err != nil { // Read explains if the branch was deleted by mistake
				return operation.Outcome{}, err
			}
		}
		return operation.Outcome{}, &environment.MissingRefError{Ref: ref}
	}
	if revision != "" {
		if head, err = e.store.ResolveIn(ctx, head, revision); err != nil {
			return operation.Outcome{}, fmt.Errorf("%s: %w", ref, err)
		}
	}
	return operation.Outcome{Revision: head}, nil
}
