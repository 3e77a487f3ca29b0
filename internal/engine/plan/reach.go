package plan

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A plan compares a commit with the deployed state, so that of a pull request also shows the work that is pending on its base. The pull
// request answers only for the Units that it reaches (docs/spec/review-rules.md).

// reachedUnits returns the Units whose documents, files or producers the planned pull request changes. Call it after the plans have run.
func (p *planning) reachedUnits(ctx context.Context) (map[string]bool, error) {
	edited, err := p.ownChanges(ctx)
	if err != nil {
		return nil, err
	}
	set := p.units()
	var changed []string
	for _, name := range slices.AppendSeq(set.Known(), maps.Keys(edited)) { // a held service may have new Units that the plan lacks
		if edited[name] || slices.ContainsFunc(p.known.externalProducers(name), p.reachesExternal) {
			changed = append(changed, name)
		}
	}
	reached := map[string]bool{}
	for _, name := range set.Graph().Deployment(changed) {
		reached[name] = true
	}
	return reached, nil
}

// reachesExternal reports whether the pull request changes a producer of another environment.
func (p *planning) reachesExternal(producer string) bool {
	_, changes := p.known.external[producer]
	return changes && !slices.Contains(p.known.unreached, producer)
}

// noteUnreached records which producers of a nested plan the pull request does not reach.
func (p *planning) noteUnreached(ctx context.Context, nested *planning, producers []string) error {
	if !p.request.Unmerged || len(nested.known.plans) == 0 {
		return nil
	}
	reached, err := nested.reachedUnits(ctx)
	if err != nil {
		return err
	}
	for _, name := range producers {
		if !reached[name] {
			p.known.unreached = append(p.known.unreached, resource.ExternalName(nested.scope.Environment, name))
		}
	}
	return nil
}

// ownChanges returns the Units that the pull request changes directly.
func (p *planning) ownChanges(ctx context.Context) (map[string]bool, error) {
	if p.proposed != nil {
		changed := map[string]bool{}
		for _, name := range p.units().Known() {
			changed[name] = p.known.rewrites(name)
		}
		return changed, nil
	}
	// The plan's own documents may be restricted to a selection, or be those of the last promotion.
	head, err := p.readAuthored(ctx, p.scope, p.request.SourceRevision)
	if err != nil {
		return p.allUnits(), ctx.Err() // the plan of the next promotion reports these documents
	}
	edited, err := p.editedUnits(ctx, head)
	if err != nil || !p.applier.Documents.FromDesiredState {
		return edited, err
	}
	for name := range head.Documents.Given { // an edit that waits for a promotion changes nothing yet
		edited[name] = edited[name] && p.known.rewrites(name)
	}
	return edited, nil
}

// rewrites reports whether a Unit gets another desired document, now or once the values that it waits for exist.
func (k *forecast) rewrites(name string) bool {
	before, after := k.view.State.Unit(name), k.next.Unit(name)
	if before == nil || after == nil || before.Blob != after.Blob {
		return true
	}
	d := k.decision(name)
	return d != nil && (len(d.Waits) > 0 || d.Err != nil)
}
