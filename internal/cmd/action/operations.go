package action

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/deploy/rollback"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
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
	if req, err = proposed(ctx, e, req); err != nil {
		return Result{}, err
	}
	if req.Proposed == "" {
		if req, err = underReview(ctx, e, req); err != nil {
			return Result{}, err
		}
		if req, err = vouch(ctx, e, req); err != nil {
			return Result{}, err
		}
	}
	if req.Static != "" && req.Operation == Plan {
		sink.Event(report.Note{Word: "DOCUMENTS", Text: staticText(req)})
	}
	if req.Operation == Get {
		return look(ctx, e, req, sink)
	}
	outcome, err := do(ctx, e, req)
	if req.Static != "" && req.Operation == Plan {
		outcome.Run.Problems = append(outcome.Run.Problems, report.Problem{Severity: report.Notice, Message: staticText(req)})
	}
	outcome.Run, err = e.Redact(outcome.Run, err)
	if req.Operation == Prepare {
		if result, err = prepared(outcome, err); err == nil && req.Shards > 0 {
			result.Shards, err = shards(ctx, e, req)
		}
		return result, err
	}
	if req.Operation == Status && err == nil {
		result.JSON, err = statusJSON(outcome.Run)
	}
	var failed *engine.DriverError
	var drifted *engine.DriftError
	var invalid *engine.InvalidError
	if errors.As(err, &failed) || errors.As(err, &drifted) || errors.As(err, &invalid) {
		err = nil // the Run has the details
	}
	result.Outcome = outcome
	return result, err
}

// look carries out a Get. What cannot be read hides nothing else: it becomes a problem of the run, which fails.
func look(ctx context.Context, e *engine.Engine, req Request, sink report.Sink) (Result, error) {
	result := Result{Outcome: engine.Outcome{Run: report.Run{Operation: string(Get), Environment: req.Environment,
		Result: report.RunUnchanged}}}
	table := inspect.Query{Selector: req.Selector, Name: req.Name, Environment: req.Environment, Output: inspect.Table,
		DesiredRef: req.DesiredRef, DesiredRevision: req.DesiredRevision, ObservedRef: req.ObservedRef}
	table.AllEnvironments = req.Environment == "" && !table.OfEnvironments()
	data := table
	data.Output = inspect.JSON
	list, err := e.Get(ctx, table)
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
		if list, err = e.Get(ctx, data); err != nil {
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

// statusJSON is the report of a status for programs.
func statusJSON(run report.Run) (string, error) {
	text := &strings.Builder{}
	err := report.WriteJSON(text, run)
	return text.String(), err
}

// proposed has a plan be of the candidate when the pull request is one of a change gate: it goes into a desired branch.
func proposed(ctx context.Context, e *engine.Engine, req Request) (Request, error) {
	c := req.Candidate
	if req.Operation != Plan || c.Head == "" || c.BaseRef == "" {
		return req, nil
	}
	environment, configuration, err := e.EnvironmentBehind(ctx, c.BaseRef)
	if err != nil || environment == "" {
		return req, err
	}
	if environment != req.Environment {
		return req, &InputError{Input: "environment",
			Problem: fmt.Sprintf("is %s, and the pull request is about what is desired of %s: it goes into %s",
				req.Environment, environment, c.BaseRef),
			Fix: fmt.Sprintf("set it to %s, or leave out this branch with branches-ignore", environment)}
	}
	if len(req.Files) > 0 || req.Partition != "" {
		return req, &InputError{Input: "files",
			Problem: "cannot be planned on a pull request into " + c.BaseRef + ", which proposes a desired state that is made already", Fix: "remove files and partition"}
	}
	req.Proposed, req.Revision, req.Authored = c.Head, configuration, false
	return req, nil
}

// underReview has documents read from the commit under review, where there is one, and configuration too.
func underReview(ctx context.Context, e *engine.Engine, req Request) (Request, error) {
	if req.Review.Head != "" {
		revision, err := e.Reviewed(ctx, req.Review)
		if err != nil {
			return req, err
		}
		req.SourceRevision = revision
	}
	if req.Configured {
		req.Revision = req.SourceRevision
	}
	return req, nil
}

// vouch makes a plan static, and refuses everything else, when the code is of a commit that nobody vouches for.
func vouch(ctx context.Context, e *engine.Engine, req Request) (Request, error) {
	if len(req.Vouched) == 0 || req.Static != "" {
		return req, nil
	}
	revisions := []string{req.SpecificationRevision}
	if req.Operation != Promote { // there it is a commit of the source environment's desired branch
		revisions = append(revisions, req.SourceRevision)
	}
	stranger, err := e.Unvouched(ctx, req.Vouched, revisions...)
	if err != nil || stranger == "" || req.Operation == Prepare || req.Operation == Apply && req.Dry {
		return req, err
	}
	if req.Operation == Plan {
		req.Static = stranger
		return req, nil
	}
	return req, &InputError{Input: "operation",
		Problem: fmt.Sprintf("is %s, which is not done with a stranger's code: %s", req.Operation, stranger),
		Fix:     "check out the commit of the event, push the commit to a branch first, or set allow-unknown-source"}
}

// staticText says that no driver runs, why not, and what would allow it.
func staticText(req Request) string {
	return "documents only, no driver runs: " + req.Static + "; to run drivers with a stranger's code set allow-fork-plans"
}

func do(ctx context.Context, e *engine.Engine, req Request) (engine.Outcome, error) {
	switch req.Operation {
	case Prepare:
		return e.ResolveDesired(ctx, req.Target, req.DesiredRevision)
	case Apply:
		return e.Apply(ctx, req.ApplyRequest)
	case Plan:
		req.Stranger = req.Static
		return e.Plan(ctx, engine.PlanRequest{ApplyRequest: req.ApplyRequest, Units: req.Units,
			WithoutDependencies: req.WithoutDependencies,
			Static:              req.Static != "" || req.DocumentsOnly, ReportDir: req.ReportDir, Candidate: req.Proposed})
	case Converge:
		return e.Converge(ctx, engine.ConvergeRequest{ApplyRequest: req.ApplyRequest, Units: req.Units,
			WithoutDependencies: req.WithoutDependencies,
			MaxSteps:            req.MaxSteps, FailOnRepeat: req.FailOnRepeat, EqualInputs: req.EqualInputs})
	case Verify:
		return e.Verify(ctx, engine.VerifyRequest{Target: req.Target, Units: req.Units, Able: len(req.Units) == 0})
	case CheckCandidate:
		run := report.Run{Operation: string(CheckCandidate), Result: report.RunClean}
		return engine.Outcome{Run: run}, e.CheckCandidate(ctx, req.Candidate)
	case Promote:
		return e.Promote(ctx, engine.PromoteRequest{From: req.FromEnvironment, To: req.ToEnvironment, Files: req.Files,
			Authored: req.Authored, Partition: req.Partition,
			SourceDesiredRevision: req.SourceRevision, SpecificationRevision: req.SpecificationRevision, CandidateRef: req.CandidateRef,
			AllowOlderSource: req.AllowOlderSource, AllowEmpty: req.AllowEmpty, AllowUnpushed: req.AllowUnpushed,
			ForcedBranch: req.ForcedBranch, LiftHold: req.LiftHold, GateCovers: req.GateCovers,
			RequireProvenSource: req.RequireProvenSource, Dry: req.Dry})
	case Status:
		return e.Status(ctx, engine.StatusRequest{Target: req.Target, Units: req.Units, DesiredRevision: req.DesiredRevision})
	case Validate:
		var selected validation.Request
		if req.Environment != "" {
			selected.Environments = []string{req.Environment}
		}
		outcome, err := e.Validate(ctx, selected)
		outcome.Run.Environment = req.Environment
		return outcome, err
	case Delete:
		deletion := req.Deletion
		deletion.Target = req.Target
		return e.Delete(ctx, deletion)
	case Recover:
		return e.RecoverLeases(ctx, engine.RecoverLeasesRequest{Target: req.Target, Units: req.Units,
			Stopped: req.Stopped, DealtWith: req.DealtWith})
	case LiftHold:
		return e.LiftHold(ctx, engine.LiftRequest{Target: req.Target})
	case Rollback:
		return e.Rollback(ctx, engine.RollbackRequest{Target: req.Target, Dry: req.Dry,
			Request: rollback.Request{ToDesiredRevision: req.RollbackRevision, Reason: req.Reason, Units: req.Units, Stacks: req.Stacks}})
	case Reconcile:
		return e.Reconcile(ctx, engine.ReconcileRequest{Target: req.Target, Unit: req.Units[0], DesiredRevision: req.DesiredRevision,
			Plan: req.Plan, Reapply: req.Reapply, AcceptNewResult: req.AcceptNewResult, Rebuild: req.Rebuild, ReportDir: req.ReportDir})
	}
	return engine.Outcome{}, fmt.Errorf("this version of gitopsctr does not have the operation %s; use a version that does", req.Operation)
}

// shards are the groups of Units for the jobs of a matrix; not nil.
func shards(ctx context.Context, e *engine.Engine, req Request) ([][]string, error) {
	target := req.Target
	target.CandidateRef = ""
	groups, err := e.Shards(ctx, engine.ApplyRequest{Target: target, Authored: req.Authored,
		SourceRevision: req.SourceRevision}, req.Shards)
	if groups == nil {
		groups = [][]string{}
	}
	return groups, err
}

// prepared turns a missing desired ref into one that is not there yet, which is no failure (chapter F, 8.4).
func prepared(outcome engine.Outcome, err error) (Result, error) {
	var missing *environment.MissingRefError
	if errors.As(err, &missing) {
		outcome.Revision, err = "", nil
	}
	if err == nil {
		outcome.Run.Result = report.RunUnchanged
	}
	return Result{Outcome: outcome, Prepared: true}, err
}
