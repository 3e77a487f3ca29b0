package rollback

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A Selection names the revision and the Units to roll back.
type Selection struct {
	// ToDesiredRevision is a commit in the history of the desired ref. Operation.Rollback also takes the name of a release.
	ToDesiredRevision string
	// Reason is recorded in the commit.
	Reason string
	// Units and Stacks limit the rollback; both empty selects everything. A Stack stands for all of its Units.
	Units, Stacks []string
}

// limited reports whether the selection names Units or Stacks.
func (s Selection) limited() bool { return len(s.Units)+len(s.Stacks) > 0 }

// A Preparer makes the Restoration of a new rollback, or of one that a gate replays.
type Preparer struct {
	Store *gitstate.Store
	// Runner reads the leases.
	Runner *runner.Executor
}

// A Restoration is the finished decision of one rollback: the target, the Units and Stacks to restore from it, and the proof that they
// were once deployed. Its methods derive the commit, the hold and the messages, and none of them changes it.
type Restoration struct {
	environment, reason string
	states              *states
	choice
	// derived has the encoded results of deriveRecords, by Unit.
	derived map[string][]byte
}

// Prepare chooses the Units to restore, and checks that the target is a clean earlier state (docs/spec/git.md).
func (m Preparer) Prepare(ctx context.Context, view *environment.View, s Selection) (*Restoration, error) {
	locks, err := readLocks(ctx, m.Runner.Leases, view)
	if err != nil {
		return nil, err
	}
	r, err := m.choose(ctx, view, s, locks, nil)
	if err != nil {
		return nil, err
	}
	if err := locks.check(ctx, r.covers); err != nil {
		return nil, err
	}
	if err := checkSources(ctx, m.Store, r.states, r.units); err != nil {
		return nil, err
	}
	return r, nil
}

// A RecordedRollback is a rollback that the message of a candidate describes.
type RecordedRollback struct {
	Selection
	// Restored are all Units that it took from the target. A replay adds no other producers, so its result depends neither on the present
	// leases nor on other environments.
	Restored []string
}

// Replay returns the edits of a recorded rollback. Package changegate compares them with a candidate. Leases are not checked, because they
// do not affect the edits.
func (m Preparer) Replay(ctx context.Context, view *environment.View, recorded RecordedRollback) ([]gitstate.Edit, error) {
	r, err := m.choose(ctx, view, recorded.Selection, lockTable{}, &recorded)
	if err != nil {
		return nil, err
	}
	c, err := r.Change()
	if err != nil {
		return nil, err
	}
	return c.Edits, nil
}

// choose reads the target, and selects the Units, Stacks and templates to restore. locks and replayed limit the producers that it adds;
// see producerFinder.
func (m Preparer) choose(ctx context.Context, view *environment.View, s Selection, locks lockTable,
	replayed *RecordedRollback) (*Restoration, error) {
	states, err := openStates(ctx, m.Store, view, s.ToDesiredRevision)
	if err != nil {
		return nil, err
	}
	selector := selector{
		view:      view,
		states:    states,
		prover:    prover{store: m.Store, view: view, target: states.atTarget},
		producers: producerFinder{store: m.Store, view: view, states: states, locks: locks, replayed: replayed},
	}
	chosen, err := selector.choose(ctx, s)
	if err != nil {
		return nil, err
	}
	derived, err := deriveRecords(ctx, view, states, chosen.units)
	if err != nil {
		return nil, err
	}
	return &Restoration{environment: view.Environment, reason: s.Reason, states: states, choice: chosen, derived: derived}, nil
}

// Change builds the rollback's commit.
func (r *Restoration) Change() (*publish.Change, error) {
	edits, err := buildEdits(r.states, r.choice, r.derived)
	if err != nil {
		return nil, err
	}
	var changed []string
	for _, u := range publish.Units(r.states.head, edits) {
		changed = append(changed, u.Unit)
	}
	for _, name := range r.units {
		_, blocked := r.states.current.Blocks[name]
		dropsPendingChange := blocked && !r.states.staysMarked(name, r.units)
		if dropsPendingChange && !slices.Contains(changed, name) { // its document stays as it is
			changed = append(changed, name)
		}
	}
	slices.Sort(changed)
	return &publish.Change{Operation: publish.RollBack, Context: r.Provenance(), Message: r.message().String(),
		Edits: edits, Units: changed}, nil
}

// deployment describes the converge that deploys the rollback. With a selection, it runs only the restored Units and their consumers.
func (r *Restoration) deployment(t environment.Target, restored *observed.State) *operation.Deployment {
	d := &operation.Deployment{Request: apply.Request{Target: t}, Restored: r.units, ResumeScope: workset.Finishing(r.units...)}
	if r.partial() {
		d.Units = selection.OfState(restored).Deployment(r.units)
	}
	return d
}
