package runner

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// earlier implements driver.Unit.Earlier. An object that one of these Units declares ran before the release that is rolled back, and has
// only moved to the task's Unit.
func (a neighbors) earlier(ctx context.Context) (all []driver.Neighbor) {
	self := a.task.Unit
	if !a.task.preview().RolledBack {
		return nil
	}
	view, err := a.rollbackTargetView(ctx)
	if err != nil {
		return []driver.Neighbor{{Name: driver.AnyUnit, State: driver.NeighborEarlier, Declares: failing(err)}}
	}
	ownNames := append([]string{self.Name}, a.task.view.State.FormerNames(self.Name)...)
	existed := slices.ContainsFunc(ownNames, func(name string) bool { return view.State.Unit(name) != nil })
	if self.Metadata.Deletion != nil && existed { // an operator has deleted the Unit, and not the rollback
		return nil
	}
	then := a
	then.task.view = *view
	for _, name := range view.State.Names() {
		u := view.State.Unit(name)
		d, adopts := a.session.executor.Drivers[u.Kind].(driver.Adopter)
		isOther := !slices.Contains(ownNames, name) && u.Metadata.Deletion == nil
		if adopts && isOther && !a.isNext(name, u.Spec) {
			all = append(all, then.neighbor(d, neighborDocument{Unit: u, state: driver.NeighborEarlier}))
		}
	}
	return all
}

// rollbackTargetView returns the task's view at the desired commit that its rollback returns to.
func (a neighbors) rollbackTargetView(ctx context.Context) (*environment.View, error) {
	target, err := a.session.rollbackTarget(ctx, a.task)
	if err != nil {
		return nil, err
	}
	commit, err := a.session.executor.store.SourceSnapshot(ctx, target)
	if err != nil {
		return nil, err
	}
	return a.task.view.WithDesired(commit)
}
