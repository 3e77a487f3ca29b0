package rollback

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/schedule"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// An omission is the reason why a rollback leaves out a Unit that its selection reaches.
type omission int

const (
	newer        omission = iota // the target does not have it
	undeployed                   // its document at the target was never deployed
	stackDeleted                 // its Stack has been deleted since
	needsDeleted                 // it depended on a Unit of such a Stack
)

// selectRequested chooses the requested Units, their transitive Bound consumers and the producers of their own Artifacts.
func (b *Builder) selectRequested(ctx context.Context, view *environment.View) error {
	if err := b.expandRequest(view); err != nil {
		return err
	}
	var then []string
	for _, name := range b.requested() {
		if b.historic.Unit(name) != nil {
			then = append(then, b.nameAtTarget(name))
		}
	}
	if len(then) == 0 {
		return fmt.Errorf("the Unit %s does not exist at %s; choose a later revision", b.request.Units[0], report.Abbreviate(b.Target.Revision()))
	}
	if err := b.proveService(ctx, view, then); err != nil {
		return err
	}
	selected, err := b.withConsumers(ctx, view)
	if err != nil {
		return err
	}
	if err := b.accept(view, selected); err != nil {
		return err
	}
	if err := b.addProducers(ctx, view); err != nil {
		return err
	}
	return b.selectRoots()
}

// expandRequest replaces the Stacks in the request with their Units, including Units that have left the Stack since
// the target. Requesting such a Unit selects its whole Stack, because it cannot be restored alone.
func (b *Builder) expandRequest(view *environment.View) error {
	stacks := slices.Clone(b.request.Stacks)
	var units []string
	for _, name := range b.request.Units {
		switch now := b.current.Unit(name); {
		case b.canReturn(name):
			stacks = append(stacks, resource.StackOf(name))
		case now == nil && len(b.current.Members(name)) > 0:
			stacks = append(stacks, name)
		case now == nil:
			return view.UnknownUnit(name, b.current.Names())
		case now.Metadata.Deletion != nil:
			return beingDeleted(name, finalizer.CancelRemedy(b.current, name))
		default:
			units = append(units, name)
		}
	}
	for _, name := range stacks {
		if len(b.current.Members(name)) == 0 {
			return fmt.Errorf("the environment %s has no Stack %q with Units on %s; get stacks lists them", b.scope.Environment, name, b.scope.Refs.Desired)
		}
		if b.liveStack(name) == nil {
			return b.stackBeingDeleted(name)
		}
		members := slices.Concat(b.members(name), b.returning(name))
		if len(members) == 0 {
			return fmt.Errorf("all Units of the Stack %s are being deleted, and it has none at %s; choose a later revision",
				name, report.Abbreviate(b.Target.Revision()))
		}
		units = append(units, members...)
	}
	b.request.Units = units
	b.request.Stacks = nil
	return nil
}

// withConsumers returns the requested Units and their present transitive consumers, each with the reason to restore
// it. It leaves out a consumer whose document at the target was never deployed, and the Units that are reached only
// through that consumer.
func (b *Builder) withConsumers(ctx context.Context, view *environment.View) (selection.Result, error) {
	restorable := func(unit string) (bool, error) { return b.restorable(ctx, view, unit) }
	return selection.OfState(b.current).Rollback(b.requested(), restorable)
}

// restorable reports whether the selection may include a consumer. It records one that is left out as undeployed.
func (b *Builder) restorable(ctx context.Context, view *environment.View, unit string) (bool, error) {
	if b.current.Unit(unit).Metadata.Deletion != nil {
		return false, nil
	}
	if b.historic.Unit(unit) == nil {
		return true, nil // accept leaves it out, but its consumers are restored
	}
	deployed, err := b.wasDeployed(ctx, view, b.nameAtTarget(unit))
	if !deployed {
		b.leftOut[unit] = undeployed
	}
	return deployed, err
}

// selectAll chooses the Units of a full rollback: all of the target, apart from the services that were deleted since.
func (b *Builder) selectAll(ctx context.Context, view *environment.View) (err error) {
	if b.proof, err = b.prove(ctx, view, b.atTarget.Names()); err != nil {
		return err
	}
	if err := b.leaveOutDeletedStacks(); err != nil {
		return err
	}
	var selected []string
	for _, name := range b.historic.Names() {
		if _, omitted := b.leftOut[name]; !omitted {
			selected = append(selected, name)
		}
	}
	for _, name := range b.current.Names() {
		if b.historic.Unit(name) == nil && b.current.Unit(name).Metadata.Deletion == nil {
			selected = append(selected, name)
		}
	}
	slices.Sort(selected)
	if err := b.accept(view, selection.Result{Units: selected}); err != nil {
		return err
	}
	if b.regrouped, err = b.hasRegrouped(); err != nil || !b.regrouped {
		return err
	}
	return b.selectRoots()
}

// leaveOutDeletedStacks leaves out the Units of the target's Stacks that are deleted now, and the Units that depended on them.
func (b *Builder) leaveOutDeletedStacks() error {
	edges, err := finalizer.Edges(b.historic)
	if err != nil {
		return err
	}
	deleted := func(name string) bool {
		stack := resource.StackOf(name)
		return stack != "" && b.liveStack(stack) == nil
	}
	for name := range schedule.New(edges).Behind(deleted) {
		b.leftOut[name] = needsDeleted
		if deleted(name) {
			b.leftOut[name] = stackDeleted
		}
	}
	return nil
}

// accept sets the Units to restore. It leaves out the selected ones that the target does not have.
func (b *Builder) accept(view *environment.View, selected selection.Result) error {
	why := map[string]string{}
	for _, added := range selected.Added {
		why[added.Unit] = added.Why()
	}
	for _, name := range selected.Units {
		if b.historic.Unit(name) == nil {
			b.leftOut[name] = newer
			continue
		}
		if err := b.checkKind(name, why[name]); err != nil {
			return err
		}
		if b.canReturn(name) {
			if err := b.checkReturns(view, name); err != nil {
				return err
			}
		}
		b.materialized = append(b.materialized, name)
	}
	return nil
}

// restores reports whether the rollback takes a Unit's document from the target.
func (b *Builder) restores(unit string) bool {
	_, found := slices.BinarySearch(b.materialized, unit)
	return found
}

// nameAtTarget returns the name that a Unit had at the target.
func (b *Builder) nameAtTarget(unit string) string {
	for former, name := range b.renames {
		if name == unit {
			return former
		}
	}
	return unit
}

// stackBeingDeleted refuses the rollback of a Stack that is marked or unreadable.
func (b *Builder) stackBeingDeleted(name string) error {
	roots, err := b.current.Roots.All()
	root := roots.Stack(name)
	if root == nil {
		return cmp.Or(err, fmt.Errorf("the Stack %s is being deleted; roll back other Stacks", name))
	}
	return beingDeleted(name, finalizer.CancelStackRemedy(b.current, root.Metadata))
}

// beingDeleted refuses the rollback of a marked Unit or Stack. cancel is empty if its deletion can no longer be cancelled.
func beingDeleted(name string, cancel []remedy.Remedy) error {
	refusal := report.Explain("`%s` is being deleted, so it cannot be rolled back", name)
	if len(cancel) == 0 {
		return refusal.Advising("it is too late to keep it: let the deletion finish, and then deploy it again").Err()
	}
	return refusal.Offering(cancel...).Err()
}
