package rollback

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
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
		Quoting(why).
		Advising("revert its document and `converge`, which deletes the present one first, or roll back other Units with %s", report.Option("unit")).Err()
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
			return fmt.Errorf("%s has the Unit %s for version %d of the driver %s, and this program has version %d; "+
				"use a program that has it, or choose another revision",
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

// checkSources refuses a rollback whose drivers could not check out their source. The server drops a commit some time
// after a force-push or a squash.
func checkSources(ctx context.Context, store *gitstate.Store, s *states, restored unitSet) error {
	checked := map[string]bool{"": true}
	for _, name := range restored {
		u := s.historic.Unit(name)
		source := u.Source()
		if source == nil || checked[source.Revision] || !u.Reconciles() {
			continue
		}
		deployed, err := s.current.Deployed(name, u.Blob)
		if err != nil {
			return err
		}
		if deployed {
			continue // its driver will not run
		}
		checked[source.Revision] = true
		if err := checkSource(ctx, store, s.historic, u); err != nil {
			return fmt.Errorf("cannot roll back %s: its source commit %s is not available (%w); push it from a clone that has it "+
				"(git push origin %[2]s:refs/tags/restored-%.12[2]s), choose another revision, or revert the source instead",
				name, source.Revision, err)
		}
	}
	return nil
}

// checkSource returns an error if the source commit of a state's Unit cannot be fetched.
func checkSource(ctx context.Context, store *gitstate.Store, state *observed.State, u *observed.Unit) error {
	revision := u.Source().Revision
	if state.Roots.SourceRepository(u) != "." {
		_, err := store.SourceSnapshot(ctx, revision)
		return err
	}
	// This clone may still have the commit, but the job that deploys the rollback has only the remote.
	if served, err := store.History.Serves(ctx, revision); err != nil || served {
		return err
	}
	return errors.New("the remote does not have it")
}

// checkMovedObjects refuses to restore only the receiver of an object that has moved between external manifests. A driver keeps such an
// object, but another controller prunes it. Restoring the giver also takes back its other changes, so the user decides.
func (r *Restoration) checkMovedObjects() error {
	if !r.partial() {
		return nil
	}
	restoring := func(name string) desired.Transition {
		return desired.Transition{Before: desired.DocumentIn(r.states.current, name), After: desired.DocumentIn(r.states.historic, name)}
	}
	var givers, moves []string
	for _, giver := range slices.DeleteFunc(slices.Clone(r.states.historic.Names()), r.units.has) {
		for _, receiver := range r.units {
			if object := desired.MovedObject(restoring(receiver), restoring(giver)); object != "" {
				givers, moves = append(givers, giver), append(moves, object+" has moved from "+giver+" to "+receiver)
			}
		}
	}
	if len(givers) == 0 {
		return nil
	}
	together := remedy.Remedy{Operation: remedy.Rollback, Environment: r.environment,
		Revision: report.Abbreviate(r.states.target.Revision()), Reason: r.reason, Converges: true}
	isDeleted := func(name string) bool { return isGone(r.states.current.Unit(name)) }
	if !slices.ContainsFunc(givers, isDeleted) { // only a full rollback brings a Unit back
		together.Units = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.requested, givers))))
	}
	return report.Explain("this rollback would publish manifests without an object that ran before the release, " +
		"so their controller would prune it").
		Quoting(moves...).Offering(together).Err()
}
