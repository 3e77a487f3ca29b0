package runner

import (
	"context"
	"fmt"
	"io"

	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Prunings returns the Pruning of each Unit of next that has one, sorted by Unit.
func (e *Executor) Prunings(ctx context.Context, view *environment.View, next *observed.State) (all []*review.Pruning, _ error) {
	for _, name := range next.Names() {
		p, err := e.Pruning(ctx, view, next, name)
		if err != nil {
			return nil, err
		}
		if p != nil {
			all = append(all, p)
		}
	}
	return all, nil
}

// Pruning returns the guarded loss that another controller causes once next replaces the state of a view, or nil. It compares the
// manifests of one Unit, also across a rename, and starts no tool.
func (e *Executor) Pruning(ctx context.Context, view *environment.View, next *observed.State, name string) (*review.Pruning, error) {
	u, published := next.Unit(name), publishedVersion(view.State, next, name)
	if u == nil || published == nil {
		return nil, nil
	}
	if !published.DeliveredExternally() || published.PayloadDigest() == u.PayloadDigest() {
		return nil, nil
	}
	declared, err := view.Rules.Policy()
	if err != nil {
		return nil, err
	}
	policy, comparer := e.Review.Under(declared), e.Drivers.Materializer(published.Kind)
	if guarded := policy.GuardsLosses() || policy.GuardsOnlyData(); !guarded || comparer == nil {
		return nil, nil
	}
	// The published spec says which controller has the objects.
	compared := driver.Unit{Environment: view.Environment, QualifiedName: name, Kind: published.Kind, Spec: published.Spec, Log: io.Discard}
	if compared.Published, err = view.State.Payload(published.Name); err != nil {
		return nil, err
	}
	if compared.Payload, err = next.Payload(name); err != nil {
		return nil, err
	}
	var kept keptProposal
	compared.Reviewer = &kept
	if _, err := comparer.Compare(ctx, compared); err != nil {
		return nil, fmt.Errorf("compare the manifests of %s with the published ones: %w", name, err)
	}
	return review.New(policy, view.Scope, view.Rules, e.store, e.Masker).Pruning(published, name, kept.Proposal)
}

// ForeseePruning adds the code of a planned promotion's Pruning to the PlannedCodes.
func (w *Session) ForeseePruning(p *review.Pruning) { w.reviewer.ForeseePruning(p) }

// publishedVersion returns the Unit of a state that has the name of a Unit of its successor, or else one of that Unit's former names, or nil.
func publishedVersion(state, next *observed.State, name string) *observed.Unit {
	for _, candidate := range append([]string{name}, next.FormerNames(name)...) {
		if u := state.Unit(candidate); u != nil {
			return u
		}
	}
	return nil
}

// A keptProposal is a driver.Reviewer that only keeps the plan.
type keptProposal struct{ driver.Proposal }

// Review implements driver.Reviewer.
func (k *keptProposal) Review(_ context.Context, p driver.Proposal) error {
	k.Proposal = p
	return nil
}
