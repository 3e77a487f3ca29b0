package forecast

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// ApplyRequest selects the documents.
type ApplyRequest = apply.Request

// A Request selects the documents and Units to plan.
type Request struct {
	ApplyRequest
	// Units and Stacks limit the plan to these Units and their producers; none means all.
	Units, Stacks []string
	// WithoutDependencies leaves out the producers of the selected Units.
	WithoutDependencies bool
	// Skip is that of the converge after a promotion or a rollback.
	Skip workset.Skip
	// Replace lists the addresses of resources to replace in the Unit that Units names. It is planned even if it is clean.
	Replace []string
	// Static forbids every driver: only documents are resolved and compared.
	Static bool
	// ReportDir is the directory for the drivers' plan files, "" for none.
	ReportDir string
	// Candidate is a proposed desired commit to plan instead of documents.
	Candidate string
	// Unmerged is set if the documents are those of a pull request. A commit that the source branch lacks counts as one too.
	Unmerged bool
	// Worktree is set if SourceRevision stands for the working tree, and so is not the user's choice.
	Worktree bool
	// Base is the branch that the pull request goes into, or "" for the source branch.
	Base string
	// MayBeBehind asks for one part of Unmerged alone: the plan does not revert the commits of Base that the planned commit lacks.
	MayBeBehind bool
	// Stages has the environments of each stage of the workflow that deploys the merge, if that is known.
	Stages [][]string
	// Trial is set if no known job deploys the documents. It has no effect once the environment has a desired branch.
	Trial bool
}

// An Input has everything that a Run reads. Its methods, and Propose, return changed copies.
type Input struct {
	Request Request
	// View is the published state, and the Applier builds the candidates on it.
	View    *environment.View
	Applier *apply.Applier
	// Unpromoted is set if the Request has asked for the authored documents, and the Applier has those of the last promotion instead.
	Unpromoted bool

	// These are the fields of a planning.
	proposal   *proposal
	promotion  *planreview.Promotion
	rolledBack []string
	shown      *planreview.Shown
}

// Open starts the run of a plan. It reads the environment and the documents of a request, and logs how they get deployed.
func (op *Operation) Open(ctx context.Context, r Request) (Input, report.Run, error) {
	s, err := op.Environments.Open(ctx, r.Target)
	if err != nil {
		return Input{}, report.Run{}, err
	}
	op.Report.Emit(report.RunStarted{Operation: report.OpPlan, Environment: r.Environment})
	r.Dry = true
	a, view, err := op.read(ctx, s, r)
	if err != nil {
		return Input{}, report.Run{}, err
	}
	if err := view.Rules.CheckGate("apply"); err != nil {
		return Input{}, report.Run{}, err
	}
	op.Report.Refs(view)
	unpromoted := r.Authored && a.Documents().FromDesiredState
	r.Authored = r.Authored && !unpromoted
	r.Trial = r.Trial && view.Desired.Revision() == ""
	in := Input{Request: r, View: view, Applier: a, Unpromoted: unpromoted}
	run := operation.NewRun(report.OpPlan, view)
	run.SourceRevision = a.Documents().Revision
	run.Trial = r.Trial
	notices, err := op.reportPolicy(ctx, in)
	run.Problems = append(run.Problems, notices...)
	return in, run, err
}

// read returns the plan's Applier and view. The Applier has no documents if an existing candidate is planned.
func (op *Operation) read(ctx context.Context, s *environment.Scope, r Request) (*apply.Applier, *environment.View, error) {
	r.Deploys = true
	if r.Candidate == "" {
		return op.Apply.Read(ctx, s, r.ApplyRequest)
	}
	view, err := op.Environments.Read(ctx, s)
	return op.Apply.New(s, r.ApplyRequest, builder.NoDocuments(), apply.Purpose{}), view, err
}

// reportPolicy logs and returns the notices about the way in which the planned commit gets deployed. A trial knows of none.
func (op *Operation) reportPolicy(ctx context.Context, in Input) ([]report.Problem, error) {
	if in.Request.Trial {
		e := report.Explain("gitopsctr has not deployed to `%s` yet", in.View.Environment).OmittedFromPages() // their next step says it
		return []report.Problem{op.Report.Problem(report.Notice, e.Note("NOTE"))}, nil
	}
	effects, err := op.Apply.ReportPolicy(ctx, op.Report, in.View, in.Applier, in.Request.SourceRevision)
	return effects.Problems, err
}
