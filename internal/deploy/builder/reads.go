package builder

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// The files that a Unit's runs have read are among its inputs. This file decides whose records of reads a build uses.

// changedExternalInputs returns desired.Source.ExternalInputs for a view: the external inputs of a Unit that differ between a revision and
// that of its declaration.
func (b *Builder) changedExternalInputs(view *environment.View) func(context.Context, *observed.State, *desired.Declaration, string) ([]string, error) {
	return func(ctx context.Context, state *observed.State, d *desired.Declaration, revision string) ([]string, error) {
		tree, err := b.sourceOf(ctx, d)
		if err != nil {
			return nil, err
		}
		files, err := b.comparerIn(ctx, view, state, d.Name())
		if err != nil {
			return nil, err
		}
		return files.ChangedExternal(ctx, b.inputsOf(d), revision, tree)
	}
}

// comparerIn returns the Comparer for a Unit in a build on a view. state has the records of its environment.
func (b *Builder) comparerIn(ctx context.Context, view *environment.View, state *observed.State, unit string) (*inputs.Comparer, error) {
	upstream, err := b.Promoting.Upstream()
	files := b.files.WithReads(inputs.Side{Environment: b.Scope.Environment, State: state}, upstream)
	if err != nil || replaysNewFiles(view, unit) {
		return files, err
	}
	source, err := b.testingSource(ctx, view)
	return files.WithoutUntestedReads(source), err
}

// Upstream returns the promotion's source for inputs.Comparer.WithReads. A nil Promoting has none.
func (p *Promoting) Upstream() (inputs.Side, error) {
	if p == nil {
		return inputs.Side{}, nil
	}
	source, err := p.From.State()
	return inputs.Side{Environment: p.From.Environment, State: source}, err
}

// replaysNewFiles reports whether a change gate verifies a candidate that gives a Unit another commit. The candidate may be a hotfix,
// which only a proven promotion records.
func replaysNewFiles(view *environment.View, unit string) bool {
	if view.Replayed == nil {
		return false
	}
	now, proposed := view.State.Unit(unit), observed.UnitIn(view.Replayed, unit)
	return now != nil && proposed != nil && now.SourceRevision() != proposed.SourceRevision()
}

// testingSource returns the state of the environment that must run a file before the build takes it, or nil if none must.
func (b *Builder) testingSource(ctx context.Context, view *environment.View) (*observed.State, error) {
	if b.Promoting == nil && !view.IsPromoted() {
		return nil, nil
	}
	policy, err := view.Rules.Policy()
	switch p := b.Promoting; {
	case err != nil, policy.Promote == resource.PromoteHead, p != nil && p.Hotfix:
		return nil, err
	case p != nil:
		return p.From.State()
	case policy.Proven(): // the promotion has chosen the commit of each Unit
		return nil, nil
	}
	return b.lastSource(ctx, view)
}

// lastSource returns the present state of the source of the last promotion, or nil. It fetches that once, and only if a Unit has reads.
func (b *Builder) lastSource(ctx context.Context, view *environment.View) (*observed.State, error) {
	if b.cache.source != nil || b.cache.withoutReads == view.State {
		return b.cache.source, nil
	}
	if !inputs.HasReads(view.State) {
		b.cache.withoutReads = view.State
		return nil, nil
	}
	last, err := lastAllowedPromotion(view)
	if last == nil {
		return nil, err
	}
	refs := resource.Refs{Desired: last.DesiredRef, Observed: last.ObservedRef}
	if b.cache.source, err = b.reader.promotions().Present(ctx, refs, observed.NewCache()); err != nil {
		return nil, fmt.Errorf("cannot check whether %s has recorded the files that its Units read: %w", last.Environment, err)
	}
	return b.cache.source, nil
}
