package forecast

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A nested plan shows changes that the main plan does not deploy, such as those on hold. It ignores the holds, and is limited to the Units
// with such changes and their consumers.

// withoutHolds returns the Input of a nested plan of this environment.
func (p *planning) withoutHolds(r Request, a *apply.Applier) Input {
	return Input{Request: r, View: p.view.WithHolds(nil), Applier: a}
}

// draft returns a new planning of the same request that ignores holds, logs nothing and runs no driver.
func (p *planning) draft() *planning {
	op, r := *p.op, p.request
	op.Apply = op.Apply.Quiet()
	op.Report = op.Report.Quiet()
	r.Static = true
	return op.newPlanning(p.withoutHolds(r, p.applier))
}

// TryBuild returns the error of the first candidate that other documents would get without holds. It runs no driver.
func (f Forecast) TryBuild(ctx context.Context, a *apply.Applier) error {
	draft := f.p.draft()
	draft.applier = a
	return draft.rebuild(ctx)
}

// planChangesOf plans a narrowed selection. It returns the results that change something, for the edited Units and the consumers that
// they reach. Producers, and consumers whose values stay the same, may have other pending changes, which are not listed.
func (p *planning) planChangesOf(ctx context.Context, edited map[string]bool) ([]report.UnitResult, error) {
	defer p.redactChanged(ctx)
	if err := p.planUnits(ctx); err != nil {
		return nil, err
	}
	p.planTeardowns(ctx)
	results, err := p.results(ctx, nil)
	listed := p.withConsumers(edited, p.known.passesOn)
	return slices.DeleteFunc(results, func(u report.UnitResult) bool {
		return !listed[u.Unit] || (u.Is(report.Unchanged) && !u.Teardown())
	}), err
}

// narrow limits the plan to the edited Units of its selection and their consumers, and reports whether there are any.
func (p *planning) narrow(edited map[string]bool) bool {
	p.request.Units = slices.Sorted(maps.Keys(p.withConsumers(edited, everyEdge)))
	p.request.Stacks = nil
	return len(p.request.Units) > 0
}

// withConsumers returns the selected Units that are edited, and their transitive consumers. It follows a dependency only if
// reaches returns true for it.
func (p *planning) withConsumers(edited map[string]bool, reaches func(producer, consumer string) bool) map[string]bool {
	set := p.units()
	found := map[string]bool{}
	for _, name := range set.Schedule().Order() {
		if edited[name] || slices.ContainsFunc(set.Producers(name), func(producer string) bool { return found[producer] && reaches(producer, name) }) {
			found[name] = true
		}
	}
	return found
}

func everyEdge(_, _ string) bool { return true }

// passesOn reports whether the deployment of a producer may give a consumer other values, or makes it run again.
func (k *knowledge) passesOn(producer, consumer string) bool {
	plan, u := k.plans[producer], k.next.Unit(consumer)
	if plan == nil || plan.result.Outcome != report.Planned || u == nil {
		return true
	}
	return plan.result.Changes.Outputs > 0 || !k.drivers.Capabilities(plan.result.Kind).ProposesChanges || k.rereadReason(consumer) != nil
}
