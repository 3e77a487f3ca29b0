package rollback

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// checkLeases refuses a rollback while the driver of a Unit that it covers may be running. A full rollback covers all.
func (b *Builder) checkLeases(ctx context.Context, view *environment.View) error {
	reasons, err := b.locks(ctx, view, func(unit string) bool { return !b.request.limited() || b.restores(unit) })
	if err != nil || len(reasons) == 0 {
		return err
	}
	return &leases.LeasedError{Reasons: reasons, Urgent: true}
}

// locks describes the leases that lock some Units, by Unit.
func (b *Builder) locks(ctx context.Context, view *environment.View, covers func(unit string) bool) (map[string]reason.List, error) {
	reasons := map[string]reason.List{}
	for _, l := range b.leases {
		if !covers(l.QualifiedName) {
			continue
		}
		ours, err := b.Runner.Leases.IsOurs(ctx, view.Desired, l)
		if err != nil {
			return nil, err
		}
		ended, err := b.Runner.Leases.EndedByReceipt(ctx, view.Desired, view.Observed, l)
		if err != nil {
			return nil, err
		}
		if ours && !ended && !b.Runner.Leases.Replaceable(ctx, l) {
			reasons[l.QualifiedName] = b.Runner.Leases.Reason(ctx, b.scope, l, "")
		}
	}
	return reasons, nil
}

// checkInventory checks that Units of the target can be deployed again. It refuses one that was being deleted, has an
// unresolved reference, needs another driver version, has damaged rendered files or lacks a producer.
func checkInventory(state *observed.State, units []string) error {
	dependencies, err := finalizer.Edges(state)
	if err != nil {
		return err
	}
	at := fmt.Sprintf("the target state, %s,", report.Abbreviate(state.Desired.Revision))
	for _, name := range units {
		u := state.Unit(name)
		kind, _ := resource.UnitKindOf(u.Kind)
		switch source := u.Source(); {
		case u.Metadata.Deletion != nil:
			return fmt.Errorf("%s has the Unit %s that is being deleted; choose another revision", at, name)
		case u.HasReferences():
			return fmt.Errorf("%s has the Unit %s with an unresolved reference; choose another revision", at, name)
		case source != nil && source.DriverVersion != 0 && source.DriverVersion != int64(kind.DriverVersion):
			return fmt.Errorf("%s has the Unit %s for version %d of the driver %s, and this program has version %d; use a program that has it, or choose another revision",
				at, name, source.DriverVersion, kind.Driver, kind.DriverVersion)
		}
		if err := state.Desired.CheckPayload(state.Unit(name)); err != nil {
			return fmt.Errorf("%s is damaged: %w", at, err)
		}
		for _, producer := range dependencies[name] {
			if state.Unit(producer) == nil {
				return fmt.Errorf("%s has the Unit %s but not the Unit %s that it depends on; choose another revision", at, name, producer)
			}
		}
	}
	return nil
}

// checkKind refuses to restore a Unit whose kind has changed since the target. why is the reason that the Unit was
// added to the rollback, or "" if the user requested it.
func (b *Builder) checkKind(name, why string) error {
	now, then := b.current.Unit(name), b.historic.Unit(name)
	if now == nil || now.Kind == then.Kind {
		return nil
	}
	if why != "" {
		why += ", so it is rolled back too"
	}
	return report.Explain("Unit `%s` is of kind %s now and was of kind %s then: a rollback would orphan its current resources", name, now.Kind, then.Kind).
		Quoting(why).Advising("revert its document and `converge`, which deletes the present one first, or roll back other Units with %s", report.Option("unit")).Err()
}

// checkReturns refuses to bring back a marked Unit that is already torn down. Its deletion must be finalized first.
func (b *Builder) checkReturns(view *environment.View, name string) error {
	now := b.current.Unit(name)
	if now == nil || now.Metadata.Deletion == nil {
		return nil
	}
	evidence, err := finalizer.Evidence(view.Observed, now)
	if err != nil || evidence == nil {
		return err
	}
	return fmt.Errorf("the Unit %s is already torn down; finish its deletion with converge, and then roll back", name)
}
