package action

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/export"
)

// Engine runs each Request on a new engine.
type Engine struct {
	// Open makes the engine from the settings of a Request. done closes it.
	Open func(ctx context.Context, req Request, sink report.Sink) (e *engine.Engine, done func() error, err error)
}

// Run implements Operations.
func (o Engine) Run(ctx context.Context, req Request, sink report.Sink) (result Result, err error) {
	e, done, err := o.Open(ctx, req, sink)
	if err != nil {
		return Result{}, err
	}
	defer func() { err = errors.Join(err, done()) }()
	if c, ok := req.Call.(resolver); ok {
		if err := c.resolve(ctx, e); err != nil {
			return Result{}, err
		}
	}
	if err := enforceTrust(ctx, e, req); err != nil {
		return Result{}, err
	}
	e.Enforce(req.Review)
	result, err = execute(ctx, e, req, sink)
	if req.ListCommits {
		result.listCommits(ctx, e)
	}
	if result.Drift != nil {
		*result.Drift = report.MaskedRun(*result.Drift, e.Masker.String)
	}
	result.Run, err = e.Redact(result.Run, err)
	if req.Operation == params.Status && err == nil {
		text := &strings.Builder{}
		err = export.WriteJSON(text, result.Run)
		result.JSON = text.String()
	}
	if errors.As(err, new(*engine.DriverError)) || errors.As(err, new(*engine.DriftError)) || errors.As(err, new(*engine.InvalidError)) {
		err = nil // the Run has the details
	}
	return result, err
}

// A resolver is a Call that needs the repository to find out which commit it is about.
type resolver interface {
	resolve(ctx context.Context, e *engine.Engine) error
}

// execute calls the engine with the operation's own request.
func execute(ctx context.Context, e *engine.Engine, req Request, sink report.Sink) (Result, error) {
	switch r := req.Call.(type) {
	case *engine.ApplyRequest:
		return resultOf(e.Apply(ctx, *r))
	case *engine.ConvergeRequest:
		return resultOf(e.Converge(ctx, *r))
	case *engine.PromoteRequest:
		return resultOf(e.Promote(ctx, *r))
	case *engine.ReconcileRequest:
		return resultOf(e.Reconcile(ctx, *r))
	case *engine.RollbackRequest:
		return resultOf(e.Rollback(ctx, *r))
	case *engine.DeleteRequest:
		return resultOf(e.Delete(ctx, *r))
	case *engine.VerifyRequest:
		return resultOf(e.Verify(ctx, *r))
	case *engine.RecoverLeasesRequest:
		return resultOf(e.RecoverLeases(ctx, *r))
	case *engine.LiftRequest:
		return resultOf(e.LiftHold(ctx, *r))
	case *engine.StatusRequest:
		return resultOf(e.Status(ctx, *r))
	case *engine.CandidateCheck:
		run := report.Run{Operation: string(params.CheckCandidate), Result: report.RunClean}
		return resultOf(engine.Outcome{Run: run}, e.CheckCandidate(ctx, *r))
	case *validation.Request:
		outcome, err := e.Validate(ctx, *r)
		outcome.Run.Environment = req.Environment
		return resultOf(outcome, err)
	case *inspect.Query:
		return runGet(ctx, e, *r, sink)
	case *planCall:
		return r.run(ctx, e, sink)
	case *prepareCall:
		return r.run(ctx, e)
	}
	return Result{}, fmt.Errorf("operation %s: %w", req.Operation, errors.ErrUnsupported)
}

func resultOf(outcome engine.Outcome, err error) (Result, error) {
	return Result{Outcome: outcome}, err
}

// runGet reports unreadable documents as problems of a failed run, and still lists the rest.
func runGet(ctx context.Context, e *engine.Engine, table inspect.Query, sink report.Sink) (Result, error) {
	result := Result{Outcome: engine.Outcome{Run: report.Run{Operation: string(params.Get), Environment: table.Environment,
		Result: report.RunUnchanged}}}
	table.AllEnvironments = table.Environment == "" && !table.OfEnvironments()
	data := table
	data.Output = inspect.JSON
	list, err := e.Inspect.Get(ctx, table)
	if err != nil {
		return Result{}, err
	}
	for _, note := range list.Notes {
		sink.Event(note)
	}
	if len(list.Faults) > 0 {
		result.Run.Result, result.Run.Problems = report.RunFailed, report.Problems(errors.Join(list.Faults...))
	}
	if result.Text, err = inForm(table, list); err != nil {
		return Result{}, err
	}
	if table.Family() != inspect.CandidateFamily { // both forms of candidates are the same, and the forge is asked once
		if list, err = e.Inspect.Get(ctx, data); err != nil {
			return Result{}, err
		}
	}
	result.JSON, err = inForm(data, list)
	return result, err
}

func inForm(query inspect.Query, list inspect.List) (string, error) {
	text := &strings.Builder{}
	err := query.Write(text, list)
	return text.String(), err
}
