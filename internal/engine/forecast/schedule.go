package forecast

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/schedule"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/startpolicy"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// startReady starts the plans of Units whose transitive producers are planned, up to the parallelism limit.
func (p *planning) startReady(ctx context.Context) error {
	stateOf := func(name string) (schedule.State, error) { return p.stateOf(ctx, name) }
	if err := p.tracker.Update(p.units(), stateOf); err != nil {
		return err
	}
	for begun := true; begun; { // a Unit without a driver run finishes at once and may unblock others
		begun = false
		for name := range p.tracker.Schedule.Startable() {
			if p.workers.Full() || ctx.Err() != nil {
				return nil
			}
			status, err := p.known.next.Status(name)
			if err != nil {
				return err
			}
			if err := p.start(ctx, name, status); err != nil {
				return err
			}
			state, err := stateOf(name)
			if err != nil {
				return err
			}
			p.tracker.Schedule.Set(name, state)
			begun = true
		}
	}
	return nil
}

// stateOf returns the scheduling state of a Unit. A Unit blocks its consumers until it is planned.
func (p *planning) stateOf(ctx context.Context, name string) (schedule.State, error) {
	if plan := p.known.plans[name]; plan != nil {
		if plan.running {
			return schedule.Busy, nil
		}
		return schedule.Settled, nil
	}
	d := p.known.decision(name)
	waits := d != nil && len(d.Waits) > 0
	if waits && !p.known.static && !p.known.secondRound {
		// This Unit is planned in the second round. Until then it blocks its consumers, which could otherwise be planned with
		// their dryFallback values instead of its planned outputs.
		return schedule.Busy, nil
	}
	status, err := p.known.next.Status(name)
	if err != nil {
		return schedule.Settled, err
	}
	runsAlthoughClean := status.Condition == observed.Clean && (p.forces(name) || p.known.rereadReason(name) != nil)
	starts := status.Condition == observed.Ready && p.verdict(ctx, name) != startpolicy.Removed
	if starts || runsAlthoughClean {
		return schedule.Ready, nil
	}
	return schedule.Settled, nil
}

// replaces reports whether the request asks to replace resources of the Unit.
func (p *planning) replaces(name string) bool {
	return len(p.request.Replace) > 0 && slices.Contains(p.request.Units, name)
}

// forces reports whether the Unit's driver runs whatever its inputs are.
func (p *planning) forces(name string) bool {
	return p.replaces(name) || slices.Contains(p.reapplied, name)
}

// newTask returns the task that plans a Unit of the candidate.
func (p *planning) newTask(ctx context.Context, name string) (runner.Task, error) {
	// A plan may print recorded outputs. Look up which are secret in the published state, whose source code produced them.
	p.op.Runner.Secrets.RedactRecorded(ctx, p.view.State, append(p.known.next.Unit(name).Producers(), name)...)
	t, err := p.op.Runner.NewTask(ctx, p.view.WithState(p.known.next), report.Plan, name)
	t.Shown = p.shown
	if d := p.known.decision(name); d != nil {
		t.Declaration = d.Declaration
	}
	t.DocumentsRevision = p.applier.Documents().Revision
	t.Preview = &runner.Preview{Published: p.view.State, RolledBack: p.restores(name), RollbackTarget: p.rollbackTarget(name),
		Trial: p.request.Trial}
	if p.known.recorded {
		t.Preview.Promotion = p.promotion
	}
	if current := p.view.State.Unit(name); current != nil && current.Blob == t.Unit.Blob {
		t.Preview.RolledBack = p.view.Origins().Hold(name).RolledBack
	}
	if dir := p.request.ReportDir; dir != "" { // one for each Unit, so that plan files do not collide
		t.ReportDir = filepath.Join(dir, filepath.FromSlash(name))
	}
	return t, err
}

// start plans one Unit from its candidate document, or records why its driver does not run.
func (p *planning) start(ctx context.Context, name string, status observed.Status) error {
	t, err := p.newTask(ctx, name)
	if err != nil {
		return err
	}
	t.Preview.Upstream = p.known.upstream(p.units(), name)
	t.Preview.Upstream.Inexact = t.Preview.Upstream.Inexact || p.omitsProducerOf(name)
	t.Preview.Upstream.Pending = p.pendingProducers(ctx, t.Unit)
	t.Preview.AdoptedProducers = p.known.adoptedProducers(name)
	t.Preview.Upstream.Expected = p.known.expectedValues(name)
	t.Preview.Unknown = p.known.unknownValues(name)
	t.Preview.Guessed, t.Preview.MadeUp = p.known.guessedValues(name)
	t.Preview.ChangingOutputs = p.known.changingOutputs(name)
	t.Reason = workset.Reason(p.known.candidate, name, status)
	if status.Condition == observed.Clean {
		t.Reason = p.known.rereadReason(name)
	}
	if slices.Contains(p.reapplied, name) {
		t.Reapply = true
		t.Preserve = true
		t.Reason = t.Reason.Or(reason.RepairsDrift.List())
	}
	if p.replaces(name) {
		t.Replace = p.request.Replace
		t.Reason = reason.Replaces.Naming(p.request.Replace...)
	}
	if p.known.approximates(name) {
		t.Reason = t.Reason.And(assuming(p.known.leavesUnknown(name) && len(t.Preview.Unknown) > 0))
	}
	if result, skipped := p.known.withoutPlan(t); skipped {
		p.known.plans[name] = &unitPlan{result: result}
		return nil
	}
	equal := p.equalInputsOf(ctx, t)
	if equal == runner.CarryEqual {
		p.carry(t)
		return nil
	}
	if p.request.Static {
		p.known.plans[name] = &unitPlan{result: report.UnitResult{Unit: name, Kind: t.Unit.Kind, Outcome: report.Planned,
			Reason:   t.Reason.And(reason.DocumentsOnly.List()),
			Forecast: &report.Forecast{Certainty: report.DocumentOnly}}}
		return nil
	}
	p.known.plans[name] = &unitPlan{running: true, unit: t.Unit.Unit, receipt: t.Receipt(), carriedIfEmpty: equal == runner.PlanEqual,
		upstream: t.Preview.Upstream}
	p.ran = append(p.ran, name)
	p.workers.Start(ctx, t)
	return nil
}

// collect records the plans that drivers have finished.
func (p *planning) collect(results []runner.Result) {
	for _, r := range results {
		plan := p.known.plans[r.Unit]
		var next prediction
		plan.result = r.UnitResult
		plan.failsAnyway, plan.noLookups, plan.leftUnknown = r.Plan.FailsAnyway, r.Plan.NoLookups, r.Plan.LeftUnknown
		if r.Outcome == report.Planned {
			next.result = predict(plan.unit, r.Plan, plan.receipt)
			next.artifacts = r.Plan.Artifacts
			plan.inexact = cmp.Or(r.Plan.Inexact, p.known.stateGap(r.Unit))
			if p.equalInputs == runner.CarryEqual {
				next.result = withAppliedPath(next.result, plan.unit, r.Plan)
			}
			if r.Plan.State != nil {
				next.states = []driver.PlannedState{r.Plan.State}
			}
		}
		if plan.carriedIfEmpty && plan.inexact == "" && r.Confirms(plan.receipt) {
			plan.carried = true
			next.result = plan.receipt.Result
		}
		p.settle(r.Unit, next)
	}
}

// predict returns the part of a Unit's next Receipt that its plan makes known, or nil. It has the planned outputs. If the
// plan changes nothing, it also has the outputs of the last Receipt, as far as the new spec still records them.
func predict(u *resource.Unit, plan driver.Plan, last *observed.Receipt) *document.Node {
	outputs := document.NewMap()
	if !plan.Changes.Any() && last != nil {
		if known := last.Result.Get("outputs"); known != nil && known.Kind == document.Map {
			noLongerRecorded := func(f document.Field) bool {
				return resource.CheckResultPointer(u.Kind, u.Spec, "/outputs/"+document.PointerToken(f.Key)) != nil
			}
			outputs.Add(slices.DeleteFunc(slices.Clone(known.Fields()), noLongerRecorded)...)
		}
	}
	for _, f := range plan.Outputs.Fields() {
		if f.Value.Str() != expression.Placeholder || !outputs.Has(f.Key) {
			outputs = outputs.With(f.Key, f.Value)
		}
	}
	result := document.NewMap(document.NewField("outputs", outputs))
	// A Unit that reads this Unit's Terraform state refers to /applied/sourceRevision. Predict that value only for an empty
	// plan. Otherwise the state will change, and the missing value keeps the consumer's plan from counting as exact.
	recordsRevision := resource.CheckResultPointer(u.Kind, nil, "/applied/sourceRevision") == nil
	if revision := u.Spec.Path("source", "revision"); recordsRevision && !plan.Changes.Any() && !revision.IsNull() {
		return result.With("applied", document.NewMap(document.NewField("sourceRevision", revision),
			document.NewField("path", document.NewString(resource.AppliedPath(u.Spec)))))
	}
	if len(outputs.Fields()) == 0 {
		return nil
	}
	return result
}

// units returns the selection in the planned state.
func (p *planning) units() workset.Set {
	selection := workset.Selection{Units: p.request.Units, Stacks: p.request.Stacks, Partition: p.request.Partition,
		WithoutDependencies: p.request.WithoutDependencies, Skip: p.request.Skip}
	if p.applier.SelectsByName() { // a nested plan has no such selection, and needs all producers
		selection = selection.In(p.view)
	}
	return workset.Set{Selection: selection, State: p.known.next, Documents: p.applier.Documents()}
}
