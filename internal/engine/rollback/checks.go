package rollback

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A lockTable has the leases of an environment, as they were read once. Its zero value has none.
type lockTable struct {
	inspector *leases.Inspector
	view      *environment.View
	leases    []*records.EffectLease
}

func readLocks(ctx context.Context, inspector *leases.Inspector, view *environment.View) (lockTable, error) {
	all, err := inspector.List(ctx, view.Scope)
	return lockTable{inspector: inspector, view: view, leases: all}, err
}

// check refuses a rollback while the driver of a Unit that it covers may be running.
func (t lockTable) check(ctx context.Context, covers func(unit string) bool) error {
	reasons, err := t.reasons(ctx, covers)
	if err != nil || len(reasons) == 0 {
		return err
	}
	return &leases.LeasedError{Reasons: reasons, Urgent: true}
}

// reasons describes the leases that lock some Units, by Unit.
func (t lockTable) reasons(ctx context.Context, covers func(unit string) bool) (map[string]reason.List, error) {
	reasons := map[string]reason.List{}
	for _, l := range t.leases {
		if !covers(l.QualifiedName) {
			continue
		}
		ours, err := t.inspector.IsOurs(ctx, t.view.Desired, l)
		if err != nil {
			return nil, err
		}
		ended, err := t.inspector.EndedByReceipt(ctx, t.view.Desired, t.view.Observed, l)
		if err != nil {
			return nil, err
		}
		if ours && !ended && !t.inspector.Replaceable(ctx, l) {
			reasons[l.QualifiedName] = t.inspector.Reason(ctx, t.view.Scope, l, "")
		}
	}
	return reasons, nil
}

// checkKind refuses to restore a Unit whose kind has changed since the target. why is the reason that the Unit was
// added to the rollback, or "" if the user requested it. now is nil for a deleted Unit.
func checkKind(now, then *observed.Unit, why string) error {
	if now == nil || now.Kind == then.Kind {
		return nil
	}
	if why != "" {
		why += ", so it is rolled back too"
	}
	return report.Explain("Unit `%s` is of kind %s now and was of kind %s then: a rollback would orphan its current resources",
		then.Name, now.Kind, then.Kind).
		Quoting(why).Advising("revert its document and `converge`, which deletes the present one first, or roll back other Units with %s", report.Option("unit")).Err()
}

// checkReturns refuses to bring back a marked Unit that is already torn down. Its deletion must be finalized first.
func checkReturns(view *environment.View, name string) error {
	now := view.State.Unit(name)
	if now == nil || now.Metadata.Deletion == nil {
		return nil
	}
	evidence, err := finalizer.Evidence(view.Observed, now)
	if err != nil || evidence == nil {
		return err
	}
	return fmt.Errorf("the Unit %s is already torn down; finish its deletion with converge, and then roll back", name)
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
