// Package plan previews a converge. It builds the desired state in memory and asks drivers for plans; it writes no branch.
//
// A converge applies a producer, and then builds its consumers' documents from the new Receipt. A plan follows the same
// order, but uses the producer's planned outputs in place of the Receipt. It does so in two rounds. The first plans the
// Units whose input values are all known. The second plans the others, whose inputs stay unknown where they are known only
// after an apply. Its plans are approximate.
//
// A plan is recorded if it is saved for review, so that a later converge can compare its own changes with it. The policy decides
// that, and not how the plan is made.
package plan

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/removal"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/deploy/timeline"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/gate"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/startcheck"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An Operation plans environments.
type Operation struct {
	Environments *environment.Repository
	Apply        *apply.Operation
	Gate         *gate.Operation
	Promote      *promote.Operation
	Runner       *runner.Executor
	Timeline     *timeline.Describer
	Report       operation.Reporter
	// HeldUpstream returns the Units that the holds of other environments keep out of a promotion, and warnings about those holds.
	HeldUpstream func(context.Context, NextPromotion) ([]string, []report.Problem, error)
}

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
	// RolledBack are the Units that Candidate restores, if it previews a rollback. After then has that commit and its hold.
	RolledBack []string
	After      *environment.View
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

// Plan previews a converge of the documents. It changes neither branches nor live infrastructure.
func (op *Operation) Plan(ctx context.Context, r Request) (operation.Outcome, error) {
	start := op.Report.Now()
	s, err := op.Environments.Open(ctx, r.Target)
	if err != nil {
		return operation.Outcome{}, err
	}
	op.Report.Emit(report.RunStarted{Operation: report.OpPlan, Environment: r.Environment})
	r.Dry = true
	a, view, err := op.read(ctx, s, r)
	if err != nil {
		return operation.Outcome{}, err
	}
	if err := view.Rules.CheckGate("apply"); err != nil {
		return operation.Outcome{}, err
	}
	op.Report.Refs(view)
	// If the environment changes only by promotion, read has ignored the authored documents. They get a second plan below.
	unpromoted := r.Authored && a.Documents().FromDesiredState
	whole := r.WholeEnvironment()
	r.Authored = r.Authored && !unpromoted
	r.Trial = r.Trial && view.Desired.Revision() == ""
	p := op.newPlanning(s, r, a, view)
	run := operation.NewRun(report.OpPlan, view)
	run.SourceRevision = a.Documents().Revision
	run.Trial = r.Trial
	notices, err := p.reportPolicy(ctx)
	if err != nil {
		return operation.Outcome{}, err
	}
	run.Problems = append(run.Problems, notices...)
	if err := op.Apply.Publisher.CheckMerged(ctx, view); err != nil {
		return operation.Outcome{Run: op.Report.Fail(run, start)}, err
	}
	if r.Candidate != "" {
		if err := p.propose(ctx, r.Candidate); err != nil {
			return operation.Outcome{Run: op.Report.Fail(run, start)}, err
		}
	}
	if r.After != nil {
		p.followRollback(ctx, r.After)
	}
	if r.WholeEnvironment() && r.Candidate == "" {
		p.followStartRules(ctx)
	}
	if err := p.run(ctx); err != nil {
		return operation.Outcome{Run: op.Report.Fail(run, start)}, err
	}
	p.addAfterLift(ctx, &run)
	documents := a.Documents()
	if unpromoted {
		if documents, err = p.addNextPromotion(ctx, &run); err != nil {
			return operation.Outcome{Run: op.Report.Fail(run, start)}, err
		}
	} else if r.Authored && r.Candidate == "" { // the merge deploys the documents, but only a promotion brings promoted values
		p.addSourceEdits(ctx, a, &run)
	}
	if whole && documents != nil {
		p.isAuthored = removal.NotRemovedIn(ctx, op.Environments, documents, view, p.known.next)
	}
	return p.outcome(ctx, run, start)
}

// planning is one Plan in progress. It builds the candidates and runs the drivers.
type planning struct {
	op      *Operation
	scope   *environment.Scope
	request Request
	applier *apply.Applier
	view    *environment.View // never refreshed; see useExternal
	// isAuthored reports whether a Unit still has a document, promoted or not. It is nil unless the whole environment
	// is planned.
	isAuthored func(unit string) bool
	// startRules is nil unless all documents are planned.
	startRules *startcheck.Rules
	// proposed is the existing candidate to plan; nil if documents are planned.
	proposed *proposal
	// promotion is set if that candidate is a promotion whose deployment follows without a change gate.
	promotion *review.Promotion
	session   *runner.Session
	workers   *runner.Pool
	// equalInputs is the environment's policy.
	equalInputs runner.EqualInputs
	// shown is set if a question follows, and reapplied only for a Deployment.
	shown     *review.Shown
	reapplied []string

	// known has the current candidate and the finished plans.
	known *forecast
	// initial keeps the first candidate and its state, before any Unit was planned.
	initial forecast
	// certain and certainNext keep the candidate and its state as they were before any value was assumed.
	certain     *desired.Candidate
	certainNext *observed.State
	// unassumable is set if the candidate cannot be built with assumed values.
	unassumable bool
	// callers identifies the nested plans that lead to this one, so that environments which read each other do not recurse forever.
	callers []string
	// externalImpacts has the impact of the pull request on the producers of nested plans, also on those that do not change.
	externalImpacts map[string]impact
	// others caches planningOf.
	others map[string]*planning
	// ran lists the Units whose drivers were called.
	ran []string
	// declined is the refusal with which a converge would stop, or nil.
	declined error
	// lifted and afterLift are the forecast and the record of the plan of the left-out services, or nil.
	lifted    *forecast
	afterLift *changeset.Record
	// teardowns are the destroy plans of marked Units.
	teardowns map[string]report.UnitResult
	tracker   workset.Tracker
	// newOutputs lists the Units whose planned outputs are not in the candidate yet.
	newOutputs []string
	throttle   workset.Throttle
}

func (op *Operation) newPlanning(s *environment.Scope, r Request, a *apply.Applier, view *environment.View) *planning {
	return &planning{
		op: op, scope: s, request: r, applier: a, view: view, others: map[string]*planning{}, externalImpacts: map[string]impact{},
		known: &forecast{view: view, drivers: op.Runner.Drivers, static: r.Static, plans: map[string]*unitPlan{},
			predictions: map[string]prediction{}},
	}
}

// prepare builds the first candidate and runs the guards of a converge.
func (p *planning) prepare(ctx context.Context) error {
	if p.proposed == nil {
		if err := p.applier.Select(ctx, p.view, p.units().Selection); err != nil {
			return err
		}
	}
	if err := p.openSession(ctx); err != nil {
		return err
	}
	if err := p.rebuild(ctx); err != nil {
		return err
	}
	p.initial = *p.known
	if p.proposed == nil { // an existing candidate passed the guards when it was proposed
		p.declined = p.applier.Admit(ctx, p.view, p.known.candidate)
		if p.declined != nil && !apply.IsRefusal(p.declined) { // refused documents are planned, with a warning that a converge would stop
			return p.declined
		}
	}
	return p.units().CheckUnits(p.scope)
}

// openSession prepares the driver runs. It plans the producers in other environments or, if no driver may run, compares
// their documents.
func (p *planning) openSession(ctx context.Context) (err error) {
	if p.session, err = p.op.Runner.NewSession(p.view); err != nil {
		return err
	}
	// An approval code is computed from the recorded changes.
	if guards := p.session.Policy(); p.promotion != nil && (guards.Active() || guards.Adoption) {
		p.session.RecordPlans(p.view.Rules)
	}
	p.workers = p.session.NewPool()
	policy, err := p.view.Rules.Policy()
	if err != nil {
		return err
	}
	p.equalInputs = runner.EqualInputs(policy.EqualInputs)
	p.known.previewsRollback = len(p.request.RolledBack) > 0
	p.known.recorded = !p.known.static && !p.known.previewsRollback && p.session.Record() != nil
	p.known.reviewed = p.known.recorded && !p.session.Policy().Quiet
	if p.known.previewsRollback || p.proposed != nil { // a proposed candidate pins the Receipts that it read
		return nil
	}
	return p.planExternal(ctx)
}

// run builds the first candidate and plans it.
func (p *planning) run(ctx context.Context) error {
	if err := p.prepare(ctx); err != nil {
		return err
	}
	return p.planAll(ctx)
}

// planAll plans the Units, then the teardowns.
func (p *planning) planAll(ctx context.Context) error {
	defer p.redactChanged(ctx)
	if err := p.planUnits(ctx); err != nil {
		return err
	}
	p.planTeardowns(ctx)
	return ctx.Err()
}

// planUnits plans the Units whose values are known, then those whose values can be assumed.
func (p *planning) planUnits(ctx context.Context) error {
	for {
		if err := p.planReady(ctx); err != nil {
			return err
		}
		again, err := p.approximate(ctx)
		if err != nil || !again {
			return err
		}
	}
}

// planReady runs plans until none can start. After an error it waits for the running plans.
func (p *planning) planReady(ctx context.Context) error {
	if err := p.runUntilIdle(ctx); err != nil {
		p.collect(p.workers.Drain())
		return err
	}
	return nil
}

func (p *planning) runUntilIdle(ctx context.Context) error {
	for {
		if err := errors.Join(p.startReady(ctx), ctx.Err()); err != nil {
			return err
		}
		switch {
		case len(p.newOutputs) > 0 && (!p.workers.Full() || p.throttle.Due()):
			if err := p.useOutputs(ctx); err != nil {
				return err
			}
		case p.workers.Idle():
			return nil
		default:
			p.workers.Wait()
			p.collect(p.workers.Collect())
		}
	}
}

// useOutputs rebuilds the candidate with new planned outputs. Until then their plans count as running, which blocks consumers.
func (p *planning) useOutputs(ctx context.Context) error {
	defer p.throttle.Done(time.Now())
	for _, name := range p.newOutputs {
		p.known.plans[name].running = false
	}
	p.tracker.Touch(p.newOutputs...)
	err := p.rebuild(ctx)
	p.newOutputs = nil
	return err
}

// rebuild builds the candidate with the outputs planned so far.
func (p *planning) rebuild(ctx context.Context) error {
	base := p.view
	if p.proposed != nil {
		if base = p.proposed.chainView; base == nil {
			return nil // an existing candidate is fixed, unless it approves later levels that have yet to be built
		}
	}
	values := builder.Predictions{Planned: p.known.evidence, Changed: p.newOutputs}
	if p.known.secondRound && !p.unassumable {
		values.Assumed = p.known.assumerFor
	}
	candidate, err := p.applier.Predict(ctx, base, values)
	if err != nil {
		return err
	}
	next, err := base.WithState(cmp.Or(p.known.next, p.view.State)).After(candidate) // it reuses the unchanged parts of the last state
	if err != nil {
		return err
	}
	if p.proposed == nil {
		p.useExternal(candidate.External)
	}
	p.proposed.addCauses(candidate)
	p.known.candidate = candidate
	p.known.next = next.State
	return nil
}

// useExternal gives the plan's view the other environments that its candidate reads. Redaction and assumed values look them up there.
func (p *planning) useExternal(e observed.External) {
	p.view = p.view.WithExternal(e)
	p.known.view = p.view
}

// settle records the prediction of a finished plan for the next rebuild. If that has a result, the Unit keeps counting as running until
// useOutputs has put it into the candidate.
func (p *planning) settle(name string, next prediction) {
	plan := p.known.plans[name]
	if p.known.secondRound && plan.result.Outcome == report.Planned {
		// Force a rebuild even without outputs: now that this Unit is planned, its consumers can assume unknown values.
		next.result = cmp.Or(next.result, document.NewMap())
		next.guessed = p.known.usesLastValues(name)
	}
	p.known.predictions[name] = next
	plan.running = next.result != nil
	p.tracker.Touch(p.known.next.Consumers(name)...) // a clean consumer may have to run too, if it reads a changing output
	if next.result == nil {
		p.tracker.Touch(name)
		return
	}
	p.newOutputs = append(p.newOutputs, name)
}
