package forecast

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/edits"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// newReach returns the Reach of the planned pull request, given its edits. Call it after the plans have run.
func (p *planning) newReach(ctx context.Context, edited edits.Set) Reach {
	impacts := map[string]impact{}
	for name, next := range p.known.predictions {
		if next.external != nil { // without a plan of its own, it may change anything
			impacts[name] = impact{downstream: true, reached: true, changes: true}
		}
	}
	maps.Copy(impacts, p.externalImpacts)
	set := p.units()
	unit := func(name string) plannedUnit {
		if resource.IsExternal(name) {
			return plannedUnit{}
		}
		known := p.known
		if p.lifted.known != nil && p.lifted.known.plans[name] != nil { // the pull request also reviews the changes on hold
			known = p.lifted.known
		}
		return plannedUnit{
			edit:         edited.Units[name],
			producers:    slices.Concat(set.Producers(name), known.externalProducers(name)),
			changes:      known.mayChange(name),
			changesState: len(known.predictions[name].states) > 0 && known.plans[name].result.Changes.Outputs > 0,
		}
	}
	return Reach{unit: unit, pending: p.pendingOn(ctx, edited.Base), impacts: impacts}
}

// noteImpacts records the impact of the pull request on the producers of a nested plan.
func (p *planning) noteImpacts(ctx context.Context, nested *planning, producers []string) error {
	isProposal := p.request.Unmerged || p.request.MayBeBehind
	if !isProposal || len(nested.known.plans) == 0 {
		return nil
	}
	edited, err := nested.pullRequestEdits(ctx)
	if err != nil {
		return err
	}
	reached := nested.newReach(ctx, edited)
	for _, name := range producers {
		p.externalImpacts[resource.ExternalName(nested.scope.Environment, name)] = reached.impactOn(name)
	}
	return nil
}

// pendingOn returns a function that reports whether a Unit has work without the pull request. It has if it is not deployed as published, or
// if the documents of base, which may be nil, would publish it anew or cannot be built.
func (p *planning) pendingOn(ctx context.Context, base *apply.Applier) func(name string) bool {
	build := sync.OnceValues(func() (*knowledge, error) {
		without := p.op.newPlanning(p.withoutHolds(p.request, base.Again()))
		return without.known, without.rebuild(ctx)
	})
	return func(name string) bool {
		status, err := p.view.State.Status(name)
		deployed := err == nil && (status.Condition == observed.Clean || status.Condition == observed.Materialized)
		if !deployed || base == nil {
			return !deployed
		}
		known, err := build()
		return err != nil || known.rewrites(name)
	}
}

// mayChange reports whether the deployment of a Unit may change its resources or the values that it supplies.
func (k *knowledge) mayChange(name string) bool {
	plan := k.plans[name]
	switch {
	case plan == nil:
		return k.rewrites(name)
	case plan.carried:
		return false
	case plan.result.Outcome != report.Planned, k.willChange(name), k.unresolved(name):
		return true
	}
	// An empty plan still supplies a new value if the Unit starts to observe an output.
	return slices.ContainsFunc(k.predictions[name].result.Get("outputs").Fields(), func(output document.Field) bool {
		return !document.Equal(output.Value, plan.receipt.Result.Path("outputs", output.Key))
	})
}
