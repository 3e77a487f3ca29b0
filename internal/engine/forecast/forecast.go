// Package forecast predicts a converge. It builds the desired state in memory and asks drivers for plans; it writes no branch. The
// operations plan, promote, rollback and converge call it, and it calls none of them.
//
// A converge applies a producer, and then builds its consumers' documents from the new Receipt. A forecast follows the same
// order, but uses the producer's planned outputs in place of the Receipt. It does so in two rounds. The first plans the
// Units whose input values are all known. The second plans the others, whose inputs stay unknown where they are known only
// after an apply. Its plans are approximate.
//
// A plan is recorded if it is saved for review, so that a later converge can compare its own changes with it. The policy decides
// that, and not how the plan is made.
package forecast

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/edits"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An Operation makes forecasts.
type Operation struct {
	Environments *environment.Repository
	Apply        *apply.Operation
	Runner       *runner.Executor
	Timeline     *releasenotes.Describer
	Report       operation.Reporter
}

// A Forecast has the plans of the selected Units, and the desired state that they predict. Neither changes after Run. Results words
// them for a report, and Conclude completes that report.
type Forecast struct{ p *planning }

// Run runs the guards of a converge, and plans its Units and teardowns. It also plans the services that a hold leaves out.
func (op *Operation) Run(ctx context.Context, in Input) (Forecast, error) {
	p := op.newPlanning(in)
	if in.Request.WholeEnvironment() && in.proposal == nil {
		p.followStartRules(ctx)
	}
	if err := p.prepare(ctx); err != nil {
		return Forecast{}, err
	}
	if err := p.planAll(ctx); err != nil {
		return Forecast{}, err
	}
	p.lifted = p.planLeftOut(ctx)
	return Forecast{p}, nil
}

// A Build has the planned documents and their first candidate, in which no planned output is used yet.
type Build struct {
	View      *environment.View
	Applier   *apply.Applier
	Candidate *desired.Candidate
	// Units is the selection in the predicted state.
	Units workset.Set
	// Edits reads the documents of other commits.
	Edits edits.Reader
}

// Build returns the documents from which the Forecast was made.
func (f Forecast) Build() Build { return f.p.build(f.p.initial.candidate) }

func (p *planning) build(c *desired.Candidate) Build {
	return Build{View: p.view, Applier: p.applier, Candidate: c, Units: p.units(), Edits: p.edits()}
}

// Request returns the Request of the Input.
func (f Forecast) Request() Request { return f.p.request }

// Candidate returns the last candidate, which has the planned and assumed values.
func (f Forecast) Candidate() *desired.Candidate { return f.p.known.candidate }

// Next returns the state of the last candidate, with the current Receipts.
func (f Forecast) Next() *observed.State { return f.p.known.next }

// IsProposal reports whether an existing desired commit was planned, in place of documents.
func (f Forecast) IsProposal() bool { return f.p.proposed != nil }

// Recorded reports whether the plans are saved for a review.
func (f Forecast) Recorded() bool { return f.p.known.recorded }

// HasPlan reports whether the converge has to deploy a Unit, or to carry its result.
func (f Forecast) HasPlan(unit string) bool { return f.p.known.plans[unit] != nil }

// Rewrites reports whether a Unit gets another desired document, now or once the values that it waits for exist.
func (f Forecast) Rewrites(unit string) bool { return f.p.known.rewrites(unit) }

// WithConsumers returns those of some Units that are selected, and their transitive consumers.
func (f Forecast) WithConsumers(units map[string]bool) map[string]bool {
	return f.p.withConsumers(units, everyEdge)
}

// Edits returns the edits that merging the planned pull request deploys.
func (f Forecast) Edits(ctx context.Context) (edits.Set, error) { return f.p.pullRequestEdits(ctx) }

// Reach returns the Units that a pull request with those edits reviews.
func (f Forecast) Reach(ctx context.Context, edited edits.Set) Reach {
	return f.p.newReach(ctx, edited)
}
