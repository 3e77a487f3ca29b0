package neighbors

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// findEarlier implements driver.Neighborhood.Earlier. An object that one of these Units declares ran before the release that is rolled
// back, and has only moved to the run's Unit.
func (f finder) findEarlier(ctx context.Context) (all []driver.Neighbor) {
	self := f.Unit
	if !f.RolledBack {
		return nil
	}
	view, err := f.rollbackTargetView(ctx)
	if err != nil {
		return []driver.Neighbor{{Name: driver.AnyUnit, State: driver.NeighborEarlier, Declares: failing(err)}}
	}
	ownNames := append([]string{self.Name}, f.View.State.FormerNames(self.Name)...)
	existed := slices.ContainsFunc(ownNames, func(name string) bool { return view.State.Unit(name) != nil })
	if self.Metadata.Deletion != nil && existed { // an operator has deleted the Unit, and not the rollback
		return nil
	}
	then := f
	then.View = view
	for _, name := range view.State.Names() {
		u := view.State.Unit(name)
		_, adopts := f.drivers[u.Kind].(driver.Adopter)
		isOther := !slices.Contains(ownNames, name) && u.Metadata.Deletion == nil
		if adopts && isOther && !f.isNext(name, u.Spec) {
			all = append(all, then.neighbor(Document{Unit: u, State: driver.NeighborEarlier}))
		}
	}
	return all
}

// rollbackTargetView returns the run's view at the desired commit that its rollback returns to.
func (f finder) rollbackTargetView(ctx context.Context) (*environment.View, error) {
	target, err := f.RollbackTarget(ctx)
	if err != nil {
		return nil, err
	}
	commit, err := f.Environments.Store.SourceSnapshot(ctx, target)
	if err != nil {
		return nil, err
	}
	return f.View.WithDesired(commit)
}
