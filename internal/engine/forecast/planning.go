package forecast

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/edits"
	"github.com/gitopsctr/gitopsctr/internal/engine/startpolicy"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A planning is one Run in progress. It builds the candidates and runs the drivers.
type planning struct {
	op      *Operation
	scope   *environment.Scope
	request Request
	applier *apply.Applier
	view    *environment.View // never refreshed; see useExternal
	// rolledBack are the Units that a rollback has restored.
	rolledBack []string
	// startRules is nil unless all documents are planned.
	startRules *startpolicy.Rules
	// proposed is the existing candidate to plan; nil if documents are planned.
	proposed *proposal
	// promotion is set if that candidate is a promotion whose deployment follows without a change gate.
	promotion *planreview.Promotion
	session   *runner.Session
	workers   *runner.Pool
	// equalInputs is the environment's policy.
	equalInputs runner.EqualInputs
	// shown is set if a question follows, and reapplied only for a Deployment.
	shown     *planreview.Shown
	reapplied []string

	// known has the current candidate and the finished plans.
	known *knowledge
	// initial keeps the first candidate and its state, before any Unit was planned.
	initial knowledge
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
	// lifted is the plan of the left-out services.
	lifted liftedPlan
	// teardowns are the destroy plans of marked Units.
	teardowns map[string]report.UnitResult
	tracker   workset.Tracker
	// newOutputs lists the Units whose planned outputs are not in the candidate yet.
	newOutputs []string
	throttle   workset.Throttle
}

func (op *Operation) newPlanning(in Input) *planning {
	p := &planning{
		op: op, scope: in.View.Scope, request: in.Request, applier: in.Applier, view: in.View, rolledBack: in.rolledBack,
		proposed: in.proposal, promotion: in.promotion, shown: in.shown, others: map[string]*planning{}, externalImpacts: map[string]impact{},
		known: &knowledge{view: in.View, drivers: op.Runner.Drivers, static: in.Request.Static, plans: map[string]*unitPlan{},
			predictions: map[string]prediction{}},
	}
	if in.proposal != nil {
		p.known.candidate, p.known.next = in.proposal.candidate, in.proposal.state
	}
	return p
}

// edits returns the Reader of the planned documents and those of earlier commits.
func (p *planning) edits() edits.Reader {
	return edits.Reader{Apply: p.op.Apply, View: p.view, Request: p.request.ApplyRequest, Branch: p.request.Base, Unmerged: p.request.Unmerged}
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
	p.known.previewsRollback = len(p.rolledBack) > 0
	p.known.recorded = !p.known.static && !p.known.previewsRollback && p.session.Record() != nil
	p.known.reviewed = p.known.recorded && !p.session.Policy().Quiet
	if p.known.previewsRollback || p.proposed != nil { // a proposed candidate pins the Receipts that it read
		return nil
	}
	return p.planExternal(ctx)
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
