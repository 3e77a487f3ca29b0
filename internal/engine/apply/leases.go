package apply

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Lock explains why a Unit's change cannot be published now. A run takes a lease on a Unit while its driver works, and the
// Unit's desired document must not change until the lease is released. New manifests may also lack an approval.
type Lock struct {
	// Reason is nil for a Pruning.
	Reason reason.List
	// Outcome is report.Locked or report.Abandoned behind a lease, report.Blocked for a Pruning, and report.Waiting behind one.
	Outcome report.Outcome
	// Dependency names the leased or blocked Unit if that is a dependency, not the locked Unit itself.
	Dependency string
	// Pruning is the loss that lacks its approval, or nil.
	Pruning *planreview.Pruning
}

// A lockSet has the Locks of a publication, by Unit.
type lockSet map[string]Lock

// admittedEdits returns the edits of a candidate that no lease and no missing approval blocks. A converge leaves out the locked Units,
// records them in locked and publishes the rest. A run that does not deploy, such as apply, fails if any edited Unit is locked. pinned
// has the heads of the lease and hold branches that the push depends on.
func (p *publication) admittedEdits(ctx context.Context, view *environment.View, pinned map[string]*gitstate.Snapshot,
	c *desired.Candidate) ([]gitstate.Edit, error) {
	a := p.applier
	prunings, err := a.Prunings(ctx, view, c)
	if err != nil {
		return nil, err
	}
	p.prunings = prunings
	refusal := func() error {
		return cmp.Or(p.op.refuseLeased(ctx, view, pinned, c.Edits()), prunings.Refusal(a.purpose.Operation, view.Environment))
	}
	if !a.Builder.Request.Deploys {
		return c.Edits(), refusal()
	}
	direct, err := p.op.directLocks(ctx, view, pinned, c.Edits(), prunings)
	if err != nil {
		return nil, err
	}
	maps.Copy(p.locked, direct)
	if p.locked, err = p.locked.withDependents(view, c, a.Documents()); err != nil {
		return nil, err
	}
	if p.locked.locksRename(c.Moves()) { // a rename cannot be left out of the candidate, so the whole publication is refused
		clear(p.locked)
		return nil, refusal()
	}
	for name := range p.locked {
		c.Keep(name)
		if err := c.KeepWaiting(name, view.State.Blocks[name]); err != nil {
			return nil, err
		}
	}
	// The last level of a chain removes the approval record. The locked Units still need it, so that edit is left out too.
	keepsApproval := a.chain != nil && len(p.locked) > 0
	return slices.DeleteFunc(c.Edits(), func(e gitstate.Edit) bool { return keepsApproval && e.Path == resource.ApprovalPath }), nil
}

// directLocks returns the Locks of the edited Units that have a lease themselves, or a loss without its approval.
func (op *Operation) directLocks(ctx context.Context, view *environment.View, pinned map[string]*gitstate.Snapshot,
	edits []gitstate.Edit, prunings Prunings) (lockSet, error) {
	all, err := op.Runner.Leases.Blocking(ctx, view.Scope, pinned, view.Desired, view.Observed, editedUnits(edits))
	if err != nil {
		return nil, err
	}
	locks := lockSet{}
	for name, l := range all {
		locks[name] = Lock{Reason: op.Runner.Leases.Reason(ctx, view.Scope, l, ""), Outcome: op.Runner.Leases.Outcome(ctx, l)}
	}
	for _, pruning := range prunings.unapproved() {
		locks[pruning.Approval.Unit] = Lock{Outcome: report.Blocked, Pruning: pruning}
	}
	return locks, nil
}

func (s lockSet) has(name string) bool { return s[name].Outcome != "" }

// locksRename reports whether the old or the new name of a renamed Unit is locked.
func (s lockSet) locksRename(moves map[string]string) bool {
	for from, to := range moves {
		if s.has(from) || s.has(to) {
			return true
		}
	}
	return false
}

// withDependents returns the set with Locks for the changes of the transitive dependents. A dependent that was published alone would
// be deployed before the change that it needs. A Unit that gives an object to a locked one counts too, or its controller would prune it.
func (s lockSet) withDependents(view *environment.View, c *desired.Candidate, documents *builder.Documents) (lockSet, error) {
	if len(s) == 0 {
		return s, nil
	}
	after, err := view.After(c)
	if err != nil {
		return s, err
	}
	next := after.State
	order := workset.Set{State: next, Documents: documents}.Schedule()
	edited := editedUnits(c.Edits())
	locked := maps.Clone(s)
	for {
		for name, dependency := range order.Behind(locked.has) {
			_, changes := slices.BinarySearch(edited, name)
			u := next.Unit(name)
			stays := u != nil && u.Metadata.Deletion == nil
			isChangedDependent := changes && name != dependency
			if isChangedDependent && stays && locked[name].Pruning == nil {
				locked[name] = locked[dependency].behind(dependency)
			}
		}
		unlocked := slices.DeleteFunc(slices.Clone(edited), locked.has)
		giver, receiver := findMove(view.State, next, unlocked, slices.Sorted(maps.Keys(locked)))
		if giver == "" {
			return locked, nil
		}
		locked[giver] = locked[receiver].behind(receiver)
	}
}

// findMove returns one of the givers and one of the receivers between whose external manifests an object moves, or two empty names.
func findMove(before, after *observed.State, givers, receivers []string) (giver, receiver string) {
	of := func(name string) desired.Transition {
		return desired.Transition{Before: desired.DocumentIn(before, name), After: desired.DocumentIn(after, name)}
	}
	for _, giver := range givers {
		for _, receiver := range receivers {
			if desired.MovedObject(of(giver), of(receiver)) != "" {
				return giver, receiver
			}
		}
	}
	return "", ""
}

// behind returns the Lock of a dependent of the locked Unit.
func (l Lock) behind(dependency string) Lock {
	if l.Outcome == report.Blocked || l.Outcome == report.Waiting {
		return Lock{Reason: reason.ProducerBlocked.About(dependency), Outcome: report.Waiting, Dependency: dependency}
	}
	why := reason.DependencyLocked.Introducing(l.Reason)
	why[0].Unit = dependency
	return Lock{Reason: why, Outcome: l.Outcome, Dependency: dependency}
}

// reportLocked logs each locked Unit once per run.
func (p *publication) reportLocked() {
	for _, name := range slices.Sorted(maps.Keys(p.locked)) {
		switch lock := p.locked[name]; {
		case p.applier.log.locks[name], lock.Outcome == report.Waiting: // a converge logs its waiting Units at the end
		case lock.Pruning != nil:
			result := lock.Pruning.Block(report.UnitResult{Unit: name})
			p.op.Report.Emit(report.UnitFinished{Result: result})
		case lock.Dependency != "":
			p.op.Report.Emit(report.Notef("LOCKED", "%s: the next run publishes its change, because it depends on %s",
				name, lock.Dependency).AsWarning())
		default:
			p.op.Report.Emit(report.Notef("LOCKED", "%s: it is locked by a lease, so the next run publishes its change: %s",
				name, lock.Reason).AsWarning())
		}
		p.applier.log.locks[name] = true
	}
}

// editedUnits returns the qualified names of the Units whose documents the edits touch, sorted.
func editedUnits(edits []gitstate.Edit) []string {
	var out []string
	for _, edit := range edits {
		for _, collection := range []string{resource.UnitsPath, resource.CleanupPath} {
			if name, ok := resource.QualifiedNameOf(edit.Path, collection); ok {
				out = append(out, name)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// refuseLeased refuses edits of Units that a lease locks.
func (op *Operation) refuseLeased(ctx context.Context, view *environment.View, heads map[string]*gitstate.Snapshot,
	edits []gitstate.Edit) error {
	all, err := op.Runner.Leases.Blocking(ctx, view.Scope, heads, view.Desired, view.Observed, editedUnits(edits))
	if err != nil || len(all) == 0 {
		return err
	}
	refusal := &leases.LeasedError{Reasons: map[string]reason.List{}}
	for name, l := range all {
		refusal.Reasons[name] = op.Runner.Leases.Reason(ctx, view.Scope, l, "")
	}
	return refusal
}
