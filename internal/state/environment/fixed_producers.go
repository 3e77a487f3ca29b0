package environment

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// UseReceipts moves some producers in other environments to the states in which they were deployed with the given Receipts, until the
// view is refreshed.
func (v *View) UseReceipts(ctx context.Context, receipts resource.ExternalReceipts) error {
	names := slices.Collect(maps.Keys(receipts))
	if err := v.ReadProducers(ctx, names); err != nil {
		return err
	}
	external := v.State.External()
	external.Producers = maps.Clone(external.Producers)
	if err := v.repository.rewind(ctx, external.Producers, receipts); err != nil {
		return err
	}
	v.State.SetExternal(external)
	return nil
}

// rewind replaces the state of each producer that has an entry in receipts by the state in which that Receipt was deployed.
func (r *Repository) rewind(ctx context.Context, producers map[string]*observed.State, receipts resource.ExternalReceipts) error {
	for name, blob := range receipts {
		if producers[name] == nil {
			continue
		}
		_, unit := resource.SplitExternal(name)
		then, err := r.whenDeployed(ctx, producers[name], unit, blob)
		if err != nil {
			return fmt.Errorf("find the Receipt %.12s of %s: %w", blob, name, err)
		}
		if then == nil {
			return fmt.Errorf("%s was never deployed with the Receipt %.12s", name, blob)
		}
		r.notify(then)
		producers[name] = then
	}
	return nil
}
