package rollback

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A Selection names the revision and the Units to roll back.
type Selection struct {
	// ToDesiredRevision is a commit in the history of the desired ref.
	ToDesiredRevision string
	// Reason is recorded in the commit.
	Reason string
	// Units and Stacks limit the rollback; both empty selects everything. A Stack stands for all of its Units.
	Units, Stacks []string
}

// A Builder builds rollback candidates.
type Builder struct {
	Store *gitstate.Store
	// Runner reads the leases.
	Runner *runner.Executor
}

// A Candidate holds the inputs of a rollback: the present state, the historic one, and the evidence for it.
type Candidate struct {
	Builder
	scope   *environment.Scope
	request Selection
	// Head is the present desired state, Target the historic one.
	Head, Target    *gitstate.Snapshot
	current, proven *observed.State
	// files and historic are the target with the present names of its Units. translated are the Stacks in which that changes a Unit.
	files      *gitstate.Snapshot
	historic   *observed.State
	renames    references.Renames
	translated map[string]bool
	// stacks and templates are restored with their Units, sorted. A full rollback needs them only if grown is set.
	stacks, templates []string
	// rebound are the other Stacks of restored Units, which only get new bindings.
	rebound []string
	owned   map[string][]string // the present Units by Stack, see members
	// materialized are the Units whose documents are taken from history, sorted.
	materialized []string
	// derived are the encoded reference records that the target lacks for them.
	derived map[string][]byte
	// staying are the Units that the rollback would cover if they had existed at the target, sorted. They keep their documents.
	staying []string
	// grown is set in a full rollback if Stacks, templates or Units of Stacks were added since the target, or Units were renamed.
	grown bool
	// proof is the observed commit at which the whole target was clean, "" if none of its Units has a driver run.
	proof string
	// keepWaiting leaves waiting Units and their blocks unchanged, as releases up to 3f76089 did.
	keepWaiting bool
	// wholeStacks adds all Units of a Stack and of its changed template to the selection, as releases up to a7ca6196 did.
	wholeStacks bool
}

func (m Builder) begin(view *environment.View, r Selection) *Candidate {
	return &Candidate{Builder: m, scope: view.Scope, request: r, Head: view.Desired, current: view.State}
}

// Prepare runs the checks in the order of docs/spec/promotion-git-action.md, section 4.1.
func (m Builder) Prepare(ctx context.Context, view *environment.View, r Selection) (*Candidate, error) {
	b := m.begin(view, r)
	if err := b.expandStacks(); err != nil {
		return nil, err
	}
	for _, name := range b.request.Units {
		if view.State.Unit(name) == nil {
			return nil, view.UnknownUnit(name, view.State.Names())
		}
	}
	if err := b.checkLeases(ctx, view); err != nil {
		return nil, err
	}
	if err := b.openTarget(ctx, view); err != nil {
		return nil, err
	}
	if err := checkInventory(b.proven, "the target state"); err != nil {
		return nil, err
	}
	if len(b.request.Units) > 0 {
		if err := checkInventory(b.current, "the present state"); err != nil {
			return nil, err
		}
	}
	if err := b.selectUnits(); err != nil {
		return nil, err
	}
	if err := b.prove(ctx, view); err != nil {
		return nil, err
	}
	if err := b.checkSources(ctx); err != nil {
		return nil, err
	}
	return b, b.deriveRecords(ctx, view)
}

// Replay returns the edits that this release and earlier ones propose for a rollback. Leases do not affect them.
func (m Builder) Replay(ctx context.Context, view *environment.View, r Selection) ([][]gitstate.Edit, error) {
	variants, err := m.begin(view, r).replay(ctx, view)
	if err != nil || len(r.Units) == 0 {
		return variants, err
	}
	earlier := m.begin(view, r)
	earlier.wholeStacks = true
	more, _ := earlier.replay(ctx, view) // if it fails, an earlier release has refused the rollback
	return append(variants, more...), ctx.Err()
}

func (b *Candidate) replay(ctx context.Context, view *environment.View) (variants [][]gitstate.Edit, err error) {
	for _, name := range b.request.Units {
		if view.State.Unit(name) == nil {
			return nil, fmt.Errorf("the accepted state has no Unit %s", name)
		}
	}
	if err := b.openTarget(ctx, view); err != nil {
		return nil, err
	}
	if err := b.selectUnits(); err != nil {
		return nil, err
	}
	if err := b.prove(ctx, view); err != nil {
		return nil, err
	}
	if err := b.deriveRecords(ctx, view); err != nil {
		return nil, err
	}
	for _, b.keepWaiting = range []bool{false, true} {
		c, err := b.Change()
		if err != nil {
			return nil, err
		}
		variants = append(variants, c.Edits)
	}
	return variants, nil
}

// fullyDeployed reports whether a desired commit was fully deployed: no Unit waited, and all were clean at the same time.
func (m Builder) fullyDeployed(ctx context.Context, view *environment.View, at *gitstate.Snapshot) (bool, error) {
	if at.BlobID(resource.BlocksPath) != "" {
		return false, nil
	}
	b := m.begin(view, Selection{})
	b.Target = at
	var err error
	if b.proven, err = observed.Load(observed.Plane{Ref: view.Refs.Desired, Revision: at.Revision(), Tree: at},
		view.State.Observed, view.Cache); err != nil {
		return false, ctx.Err() // an unreadable state is not a target
	}
	if len(b.proven.Names()) == 0 || checkInventory(b.proven, "") != nil {
		return false, nil
	}
	err = b.prove(ctx, view)
	return err == nil, ctx.Err()
}

// openTarget loads the target commit from the history of the desired branch, and checks the Stacks of a full rollback.
func (b *Candidate) openTarget(ctx context.Context, view *environment.View) error {
	s := b.scope
	full, err := b.Store.ResolveIn(ctx, b.Head.Revision(), b.request.ToDesiredRevision)
	if err != nil {
		return fmt.Errorf("the revision to roll back to: %w; choose a commit of %s", err, s.Refs.Desired)
	}
	if full == b.Head.Revision() {
		return fmt.Errorf("%s is the present head of %s: there is nothing to roll back; choose an earlier commit",
			report.Abbreviate(full), s.Refs.Desired)
	}
	if b.Target, err = b.Store.SourceSnapshot(ctx, full); err != nil {
		return err
	}
	b.proven, err = observed.Load(observed.Plane{Ref: s.Refs.Desired, Revision: full, Tree: b.Target}, view.State.Observed, view.Cache)
	if err != nil {
		return err
	}
	if err := b.translate(ctx, view.Cache); err != nil || len(b.request.Units) > 0 {
		return err
	}
	return b.checkAggregates()
}

// prove finds an observed commit with valid Receipts for the whole target, even in a partial rollback
// (docs/spec/promotion-git-action.md, section 4.1 step 8).
func (b *Candidate) prove(ctx context.Context, view *environment.View) error {
	var reconciled []string
	for _, name := range b.proven.Names() {
		if u := b.proven.Unit(name); reconciles(u) {
			reconciled = append(reconciled, name)
		}
	}
	if len(reconciled) == 0 {
		return nil
	}
	unproven := ""
	if view.Observed.Revision() != "" {
		proof, err := observed.ProvenAt(ctx, b.Store, view.Observed, func(at *gitstate.Snapshot) (observed.Status, error) {
			unit, err := b.unprovenAt(at, reconciled, view.Cache)
			if unit != "" && unproven == "" {
				unproven = unit
			}
			return observed.Status{Unit: unit}, err
		})
		if err != nil {
			return err
		}
		if proof != nil {
			b.proof = proof.Revision()
			return nil
		}
	}
	if unproven == "" {
		unproven = reconciled[0]
	}
	return fmt.Errorf("the desired state %s was never fully deployed: no commit of %s holds Receipts for all of its Units (missing first: %s); choose a revision that was fully reconciled",
		report.Abbreviate(b.Target.Revision()), b.scope.Refs.Observed, unproven)
}

// unprovenAt returns a Unit of the target that the observed commit at does not prove, "" when it proves all.
func (b *Candidate) unprovenAt(at *gitstate.Snapshot, reconciled []string, cache *observed.Cache) (string, error) {
	state, err := observed.Load(b.proven.Desired, observed.Plane{Ref: b.scope.Refs.Observed, Revision: at.Revision(), Tree: at}, cache)
	if err != nil {
		return "", err
	}
	for _, name := range reconciled {
		u := state.Unit(name)
		receipt, _ := state.Receipt(name) // Deployed returns the same error
		if deployed, err := state.Deployed(name, u.Blob); err != nil || !deployed {
			return name, nil //nolint:nilerr // an unreadable Receipt proves nothing
		}
		if observed.ArtifactsOf(state).Check(u, receipt) != nil {
			return name, nil
		}
		if untested := state.RerunDue(name); untested != "" {
			return untested, nil
		}
	}
	return "", nil
}

// requested returns the selected Units, sorted and without duplicates.
func (b *Candidate) requested() []string {
	return slices.Compact(slices.Sorted(slices.Values(b.request.Units)))
}
