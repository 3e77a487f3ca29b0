package rollback

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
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

// A Preparer makes the Builder of a new rollback, or of one that a gate replays.
type Preparer struct {
	Store *gitstate.Store
	// Runner reads the leases.
	Runner *runner.Executor
}

// A Builder builds the change of one rollback. It has the present desired state, the earlier one to restore (the
// target), the Units to restore, and the proof that they were once deployed.
type Builder struct {
	Preparer
	scope   *environment.Scope
	request Selection
	// Head is the present desired state, Target the historic one.
	Head, Target *gitstate.Snapshot
	// current is the state at Head. atTarget is the state at Target, with the names that its Units had then.
	current, atTarget *observed.State
	// files and historic are the tree and the state of the target, with its Units under their present names.
	files    *gitstate.Snapshot
	historic *observed.State
	// renames maps the names at the target to the present ones.
	renames references.Renames
	// translated has the Stacks with a Unit that was renamed since the target, or that refers to a renamed Unit.
	translated map[string]bool
	// stacks and templates are those that get their earlier documents. A full rollback lists them only if regrouped is set;
	// otherwise it restores them all with the rest of the tree.
	stacks, templates []string
	// rebound are the Stacks of restored Units that keep their present document and only get new bindings.
	rebound []string
	// materialized are the Units whose documents are taken from history, sorted.
	materialized []string
	// derived has the encoded results of deriveRecords, by Unit.
	derived map[string][]byte
	// leftOut are the Units that the rollback cannot cover, each with the reason. They keep their documents, or stay deleted.
	leftOut map[string]omission
	// producers are the producers of Artifacts that the rollback adds to the request, and skippedProducers the warnings about those that it
	// cannot restore.
	producers        []selection.Addition
	skippedProducers []report.Problem
	// leases are those of the environment. Only Prepare reads them.
	leases []*records.EffectLease
	// replayed is the rollback that Replay builds again, and otherwise nil.
	replayed *RecordedRollback
	// regrouped is set in a full rollback if Stacks, templates or Units of Stacks were added or removed since the
	// target, or Units were renamed. The Stacks are then restored one by one.
	regrouped bool
	// proof is the observed commit at which the target was clean, "" if none of its Units has a driver run. provenWhole is set if it
	// covers all Units, and not only the selected ones and their producers.
	proof       string
	provenWhole bool
}

func (m Preparer) begin(view *environment.View, r Selection) *Builder {
	return &Builder{Preparer: m, scope: view.Scope, request: r, Head: view.Desired, current: view.State, leftOut: map[string]omission{}}
}

// Prepare chooses the Units to restore, and checks that the target is a clean earlier state (docs/spec/git.md).
func (m Preparer) Prepare(ctx context.Context, view *environment.View, r Selection) (_ *Builder, err error) {
	b := m.begin(view, r)
	if b.leases, err = b.Runner.Leases.List(ctx, b.scope); err != nil {
		return nil, err
	}
	if err := b.choose(ctx, view); err != nil {
		return nil, err
	}
	if err := b.checkLeases(ctx, view); err != nil {
		return nil, err
	}
	return b, b.checkSources(ctx)
}

// choose reads the target, and selects the Units, Stacks and templates to restore.
func (b *Builder) choose(ctx context.Context, view *environment.View) error {
	if err := b.openTarget(ctx, view); err != nil {
		return err
	}
	selectUnits := b.selectAll
	if b.request.limited() {
		selectUnits = b.selectRequested
	}
	if err := selectUnits(ctx, view); err != nil {
		return err
	}
	return b.deriveRecords(ctx, view)
}

// A RecordedRollback rollback is one that the message of a candidate describes.
type RecordedRollback struct {
	Selection
	// Restored are all Units that it took from the target. A replay adds no other producers, so its result depends neither on the present
	// leases nor on other environments.
	Restored []string
}

// Replay returns the edits of a recorded rollback. Package changegate compares them with a candidate. Leases are not checked, because they do
// not affect the edits.
func (m Preparer) Replay(ctx context.Context, view *environment.View, r RecordedRollback) ([]gitstate.Edit, error) {
	b := m.begin(view, r.Selection)
	b.replayed = &r
	if err := b.choose(ctx, view); err != nil {
		return nil, err
	}
	c, err := b.Change()
	if err != nil {
		return nil, err
	}
	return c.Edits, nil
}

// openTarget loads the target commit from the history of the desired branch.
func (b *Builder) openTarget(ctx context.Context, view *environment.View) error {
	s := b.scope
	full, err := b.Store.ResolveIn(ctx, b.Head.Revision(), b.request.ToDesiredRevision)
	if err != nil {
		return fmt.Errorf("the revision to roll back to: %w; choose previous, a pushed tag or commit that %s ran, or a commit of %s",
			err, s.Environment, s.Refs.Desired)
	}
	if full == b.Head.Revision() {
		return fmt.Errorf("%s is the present head of %s: there is nothing to roll back; choose an earlier commit",
			report.Abbreviate(full), s.Refs.Desired)
	}
	if b.Target, err = b.Store.SourceSnapshot(ctx, full); err != nil {
		return err
	}
	b.atTarget, err = observed.Load(observed.Plane{Ref: s.Refs.Desired, Revision: full, Tree: b.Target}, view.State.Observed, view.Cache)
	if err != nil {
		return err
	}
	return b.translate(ctx, view.Cache)
}

// requested returns the selected Units, sorted and without duplicates.
func (b *Builder) requested() []string {
	return slices.Compact(slices.Sorted(slices.Values(b.request.Units)))
}
