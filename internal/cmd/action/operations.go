package action

import (
	"context"
	"errors"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/export"
)

// Engine carries out Requests, each with an engine of its own.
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
	result, err = req.Call.run(ctx, e, sink)
	if req.ListCommits {
		result.listCommits(ctx, e)
	}
	if result.Drift != nil {
		*result.Drift = report.MaskedRun(*result.Drift, e.Masker.String)
	}
	result.Run, err = e.Redact(result.Run, err)
	if req.Operation == Status && err == nil {
		text := &strings.Builder{}
		err = export.WriteJSON(text, result.Run)
		result.JSON = text.String()
	}
	if errors.As(err, new(*engine.DriverError)) || errors.As(err, new(*engine.DriftError)) || errors.As(err, new(*engine.InvalidError)) {
		err = nil // the Run has the details
	}
	return result, err
}

// A Call is the request of one operation.
type Call interface {
	run(ctx context.Context, e *engine.Engine, sink report.Sink) (Result, error)
}

// A resolver is a Call that needs the repository to find out which commit it is about.
type resolver interface {
	resolve(ctx context.Context, e *engine.Engine) error
}

type (
	applyCall          engine.ApplyRequest
	convergeCall       engine.ConvergeRequest
	promoteCall        engine.PromoteRequest
	reconcileCall      engine.ReconcileRequest
	rollbackCall       engine.RollbackRequest
	deleteCall         engine.DeleteRequest
	verifyCall         engine.VerifyRequest
	recoverCall        engine.RecoverLeasesRequest
	liftHoldCall       engine.LiftRequest
	statusCall         engine.StatusRequest
	checkCandidateCall engine.CandidateCheck
	getCall            inspect.Query
	validateCall       struct{ Environment string }
)

func resultOf(outcome engine.Outcome, err error) (Result, error) {
	return Result{Outcome: outcome}, err
}

func (c *applyCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	return resultOf(e.Apply(ctx, engine.ApplyRequest(*c)))
}

func (c *convergeCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	return resultOf(e.Converge(ctx, engine.ConvergeRequest(*c)))
}

func (c *promoteCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	return resultOf(e.Promote(ctx, engine.PromoteRequest(*c)))
}

func (c *reconcileCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	return resultOf(e.Reconcile(ctx, engine.ReconcileRequest(*c)))
}

func (c *rollbackCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	return resultOf(e.Rollback(ctx, engine.RollbackRequest(*c)))
}

func (c *deleteCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	return resultOf(e.Delete(ctx, engine.DeleteRequest(*c)))
}

func (c *verifyCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	return resultOf(e.Verify(ctx, engine.VerifyRequest(*c)))
}

func (c *recoverCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	return resultOf(e.RecoverLeases(ctx, engine.RecoverLeasesRequest(*c)))
}

func (c *liftHoldCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	return resultOf(e.LiftHold(ctx, engine.LiftRequest(*c)))
}

func (c *statusCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	return resultOf(e.Status(ctx, engine.StatusRequest(*c)))
}

func (c *checkCandidateCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	run := report.Run{Operation: string(CheckCandidate), Result: report.RunClean}
	return resultOf(engine.Outcome{Run: run}, e.CheckCandidate(ctx, engine.CandidateCheck(*c)))
}

func (c *validateCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	var selected validation.Request
	if c.Environment != "" {
		selected.Environments = []string{c.Environment}
	}
	outcome, err := e.Validate(ctx, selected)
	outcome.Run.Environment = c.Environment
	return resultOf(outcome, err)
}

// run reports unreadable documents as problems of a failed run, and still lists the rest.
func (c *getCall) run(ctx context.Context, e *engine.Engine, sink report.Sink) (Result, error) {
	result := Result{Outcome: engine.Outcome{Run: report.Run{Operation: string(Get), Environment: c.Environment,
		Result: report.RunUnchanged}}}
	table := inspect.Query(*c)
	table.AllEnvironments = c.Environment == "" && !table.OfEnvironments()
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
