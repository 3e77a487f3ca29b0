package forecast

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// pendingProducers returns driver.Upstream.Pending for a Unit, sorted, if its driver reads that.
func (p *planning) pendingProducers(ctx context.Context, u *observed.Unit) (pending []string) {
	if p.request.Static || !p.known.drivers.Capabilities(u.Kind).ReadsPending {
		return nil
	}
	seen := map[string]bool{}
	for queue := p.producersOf(u.Name); len(queue) > 0; queue = queue[1:] {
		name := queue[0]
		env, unit := resource.SplitExternal(name)
		owner := p.planningOf(ctx, env)
		if owner == nil || seen[name] {
			continue
		}
		seen[name] = true
		queue = append(queue, owner.producersOf(unit)...)
		if owner == p {
			name = unit
		}
		if owner.known.awaitsDeployment(unit) {
			pending = append(pending, name)
		}
	}
	slices.Sort(pending)
	return pending
}

// producersOf returns the external names of a Unit's direct producers, in all environments.
func (p *planning) producersOf(unit string) []string {
	names := p.known.externalProducers(unit)
	for _, local := range p.units().Producers(unit) {
		names = append(names, resource.ExternalName(p.scope.Environment, local))
	}
	return names
}

// planningOf returns the planning with the candidate that the planned commit gives an environment. It returns nil if that cannot be built, or
// if a proposed candidate is planned, which changes no other environment.
func (p *planning) planningOf(ctx context.Context, env string) *planning {
	if env == p.scope.Environment {
		return p
	}
	if _, known := p.others[env]; !known && p.proposed == nil {
		other, err := p.draft().openNested(ctx, env, nil, env)
		if err != nil {
			other = nil // that environment's own plan reports it
		}
		p.others[env] = other
	}
	return p.others[env]
}

// awaitsDeployment reports whether a Unit has yet to run, and does more than build an artifact.
func (k *knowledge) awaitsDeployment(name string) bool {
	var kind resource.UnitKind
	if u := k.next.Unit(name); u != nil {
		kind, _ = resource.UnitKindOf(u.Kind)
	} else if d := k.decision(name); d != nil && d.Declaration != nil {
		kind, _ = resource.UnitKindOf(d.Declaration.Kind())
	} else {
		return false // it stands for an imported artifact, or does not exist
	}
	if len(kind.Artifacts) > 0 || k.carried(name) {
		return false
	}
	status, err := k.next.Status(name)
	if status.Condition == observed.Materialized {
		return k.rewrites(name)
	}
	return err != nil || status.Condition != observed.Clean || k.plans[name] != nil
}
