package environment

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// WithReceipts returns the view with some producers in other environments as they were deployed with the given Receipts. A Refresh
// reads the current ones again.
func (v *View) WithReceipts(ctx context.Context, receipts records.ExternalReceipts) (*View, error) {
	next, err := v.WithProducers(ctx, slices.Collect(maps.Keys(receipts)))
	if err != nil {
		return v, err
	}
	external := next.State.External()
	external.Producers = maps.Clone(external.Producers)
	if err := v.repository.rewind(ctx, external.Producers, receipts); err != nil {
		return v, err
	}
	return v.WithExternal(external), nil
}

// rewind replaces the state of each producer that has an entry in receipts by the state in which that Receipt was deployed.
func (r *Repository) rewind(ctx context.Context, producers map[string]*observed.State, receipts records.ExternalReceipts) error {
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
