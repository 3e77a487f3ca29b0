package converge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/deletion"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// The deletions of a convergence run in the same loop as everything else: whenever it looks at the state, every marked Unit
// in scope that nothing depends on any more is torn down (chapter D, 8.2 step 10), as the run told and was approved for. So consumers go
// before their producers. Deletions and applies never overlap in one run: what goes and what comes may be one thing under
// two names, a state, a bucket or an address, and nobody but the tool could tell. A deletion that may go waits until the
// drivers that run have ended, and nothing else starts until it has ended too.

// finishDeletionsFirst finishes the deletions of Units that are among the documents, so that the first apply makes them anew: a mark is
// never taken back. A Unit that was left out of its partition and is back is deleted and made again. One whose deletion
// cannot be finished waits, alone.
func (c *convergence) finishDeletionsFirst(ctx context.Context) error {
	if c.applier == nil {
		return nil
	}
	for {
		// What stands before one of them is gone first, although it is not among the documents.
		_, err := c.startDeletions(ctx, c.due(c.inTheWay()))
		started := c.running > 0
		for c.running > 0 {
			c.settle(<-c.done)
		}
		if err = errors.Join(err, ctx.Err()); err != nil || !started {
			return err
		}
		heads, err := c.svc.Environments.Store.Fetch(ctx, c.scope.Refs.Desired)
		if err != nil {
			return err
		}
		if head := heads[c.scope.Refs.Desired]; head != nil {
			if err := c.view.MoveOn(ctx, head); err != nil {
				return err
			}
		}
	}
}

// startDeletions starts the deletions that are due, as far as the limits allow. It tells whether deletions
// are under way or wait for their turn: nothing else may start then.
func (c *convergence) startDeletions(ctx context.Context, due []string) (precede bool, err error) {
	if c.running > c.destroying { // drivers of applies have to end first
		return len(due) > 0, nil
	}
	for _, name := range due {
		if c.tried(name) {
			continue
		}
		if c.full() {
			break
		}
		if err := c.startDeletion(ctx, name); err != nil {
			return true, err
		}
	}
	return c.destroying > 0, nil
}

// due are those of the named deletions that this run has not tried and that nothing stands before.
func (c *convergence) due(names []string) []string {
	return slices.DeleteFunc(names, func(name string) bool {
		return c.tried(name) || len(deletion.Blockers(c.view.State, name)) > 0
	})
}

// tried tells whether the deletion of a Unit is under way in this run, or has failed in it.
func (c *convergence) tried(name string) bool {
	record := c.ran[name]
	return record != nil && (record.running || record.blob == c.blob(name))
}

// doomed are the deletions that were due when a state was looked at, less those that were begun since.
type doomed struct {
	state *observed.State
	due   []string
}

// dueDeletions are those of all deletions that are due in the present state.
func (c *convergence) dueDeletions() []string {
	if c.doomed.state != c.view.State {
		c.doomed = doomed{c.view.State, c.due(c.deletions())}
	}
	for len(c.doomed.due) > 0 && c.tried(c.doomed.due[0]) {
		c.doomed.due = c.doomed.due[1:]
	}
	return c.doomed.due
}

func (c *convergence) startDeletion(ctx context.Context, name string) error {
	u := c.view.State.Unit(name)
	if approved, err := c.approveStart(ctx, report.Act{Verb: report.WillDestroy, On: name, Kind: u.Kind,
		Reason: "marked for deletion"}); err != nil || !approved {
		return err
	}
	if err := c.withinLimit(name); err != nil {
		return err
	}
	receipt, err := c.view.State.Receipt(name)
	if err != nil {
		return err
	}
	evidence, err := deletion.Evidence(c.view.Observed, u)
	if err != nil {
		return fmt.Errorf("read %s: %w", c.scope.Refs.Observed, err)
	}
	c.svc.Drivers.Runner.HideRecorded(ctx, c.view.State, name)
	c.ran[name] = &runRecord{blob: u.Blob, times: 1, running: true, destroys: true}
	c.steps++
	c.running++
	c.destroying++
	c.run.DriversRan = append(c.run.DriversRan, name)
	t := runner.Task{Unit: u, DesiredRevision: c.view.Desired.Revision(), Receipt: receipt, Evidence: evidence,
		Reason: "marked for deletion", Mended: c.withPresentSource(u)}
	c.standing.Moved = append(c.standing.Moved, name)
	c.launch(t, func(t runner.Task) report.UnitResult { return c.work.Destroy(ctx, t) })
	return nil
}

// deletions are the marked Units that this run may delete, sorted by kind and name: the targets, and the marked Units that
// stand before them in the same partition, since a partition is an authority boundary (chapter D, 8.2).
func (c *convergence) deletions() []string {
	if targets := c.targets(); targets != nil {
		return c.deletionsOf(targets)
	}
	return c.deletionsOf(c.view.State.Deleting())
}

func (c *convergence) deletionsOf(targets []string) []string {
	return deletionsOf(c.view.State, targets)
}

func deletionsOf(state *observed.State, targets []string) []string {
	chosen := map[string]bool{}
	var choose func(name string)
	choose = func(name string) {
		u := state.Unit(name)
		if u == nil || u.Metadata.Deletion == nil || chosen[name] {
			return
		}
		chosen[name] = true
		for _, blocker := range deletion.Blockers(state, name) {
			if b := state.Unit(blocker); b != nil && state.PartitionOf(b) == state.PartitionOf(u) {
				choose(blocker)
			}
		}
	}
	for _, name := range targets {
		choose(name)
	}
	out := slices.Sorted(maps.Keys(chosen))
	slices.SortStableFunc(out, func(a, b string) int { return cmp.Compare(state.Unit(a).Kind, state.Unit(b).Kind) })
	return out
}

// withinLimit is an error when the limit of driver runs is reached.
func (c *convergence) withinLimit(next string) error {
	if c.request.MaxSteps > 0 && c.steps >= c.request.MaxSteps {
		return fmt.Errorf("the limit of %d driver runs is reached with work left (next: %s); raise --max-steps or run converge again", c.request.MaxSteps, next)
	}
	return nil
}

// notRun takes back what was noted at the start of a Unit whose driver did not run after all.
func (c *convergence) notRun(name string, record *runRecord) {
	record.times--
	c.steps--
	c.contended = c.contended || record.result.Outcome == report.Waiting || record.result.Outcome == report.Unchanged
	if i := slices.Index(c.run.DriversRan, name); i >= 0 {
		c.run.DriversRan = slices.Delete(c.run.DriversRan, i, i+1)
	}
}

// spread orders the Units that may start. Once another run turned out to work on the same ones, each run goes through them in
// an order of its own: in the same order all of them would ask for the same lease each time, and only one gets it.
func (c *convergence) spread(names []string) []string {
	if !c.contended {
		return names
	}
	rank := func(name string) string {
		return document.SHA256Hex([]byte(c.svc.Environments.LeaseOwner + "\x00" + name))
	}
	return slices.SortedFunc(slices.Values(names), func(a, b string) int { return cmp.Compare(rank(a), rank(b)) })
}

// cleanUpLeases releases the leases that earlier runs left behind, where their effects have ended on record.
func (c *convergence) cleanUpLeases(ctx context.Context) error {
	released, err := c.svc.Drivers.Runner.ReleaseAll(ctx, c.scope, c.leftBehind)
	c.progressed = c.progressed || released
	return err
}

// keptReason says who holds a Unit that the last apply had to leave as it was, "" for any other.
func (c *convergence) keptReason(name string) string {
	if c.applier == nil {
		return ""
	}
	return c.applier.Kept[name]
}

func (c *convergence) deleting(name string) bool {
	u := c.view.State.Unit(name)
	return u != nil && u.Metadata.Deletion != nil
}

// deletionReason says why a marked Unit is still there.
func (c *convergence) deletionReason(name string) string {
	u := c.view.State.Unit(name)
	return deletion.Pending(u.Metadata, deletion.Blockers(c.view.State, name))
}

// tellWaiting tells what the Units that wait in the end wait for, where neither the apply nor a run of theirs told it. An
// apply does not know what stands before a deletion.
func (c *convergence) tellWaiting() {
	for _, r := range c.run.Units {
		told := c.ran[r.Unit] != nil || c.applier != nil && c.applier.Reported[r.Unit] != "" && !c.blockedDeletion(r.Unit)
		if r.Outcome == report.Waiting && !told {
			c.svc.Report.Emit(report.UnitState{Unit: r.Unit, State: report.Wait, Reason: r.Reason})
		}
	}
}

// blockedDeletion tells whether something stands before the deletion of a marked Unit.
func (c *convergence) blockedDeletion(name string) bool {
	return c.deleting(name) && len(deletion.Blockers(c.view.State, name)) > 0
}

// withDestroyed adds the Units that are gone to the results, sorted.
func (c *convergence) withDestroyed(results []report.UnitResult) []report.UnitResult {
	there := map[string]bool{}
	for _, r := range results {
		there[r.Unit] = true
	}
	for name, result := range c.destroyed {
		if !there[name] {
			results = append(results, result)
		}
	}
	slices.SortFunc(results, func(a, b report.UnitResult) int { return strings.Compare(a.Unit, b.Unit) })
	return results
}

// withPresentSource is a marked Unit with the source of the run in place of its own; nil when that is no other one.
func (c *convergence) withPresentSource(u *observed.Unit) *observed.Unit {
	pinned := u.Source()
	if c.applier == nil || c.gated() || pinned == nil || c.applier.Documents.Revision == "" ||
		c.applier.Documents.Revision == pinned.Revision || c.view.State.SourceRepository(u) != "." {
		return nil
	}
	now := *pinned
	now.Revision = c.applier.Documents.Revision
	spec := u.Spec
	if d := c.replacementOf(u); d != nil {
		now.Path = d.Declaration.Unit.Source().Path
		if d.Next != nil {
			spec = resource.TeardownSpec(u.Unit, d.Next)
		}
	}
	copied := *u
	unit := *u.Unit
	unit.Spec = spec.With("source", now.Node())
	copied.Unit = &unit
	return &copied
}

// replacementOf is the decision about the document that a marked Unit will be made anew from, nil without one of its kind.
func (c *convergence) replacementOf(u *observed.Unit) *desired.Decision {
	for _, candidate := range []*desired.Candidate{c.candidate, c.checked} {
		if candidate == nil {
			continue
		}
		d, ok := candidate.Decision(u.Name)
		if ok && d.Declaration != nil && d.Declaration.Unit != nil && d.Declaration.Kind() == u.Kind && d.Declaration.Unit.Source() != nil {
			return &d
		}
	}
	return nil
}

// inTheWay are the marked Units that makeWay deletes because documents have their names, with what stands before them.
func (c *convergence) inTheWay() []string {
	if c.applier == nil {
		return nil
	}
	return c.deletionsOf(slices.DeleteFunc(c.deletions(), func(name string) bool { return !c.applier.Documents.Given[name] }))
}

// finalizeRoots finalizes the marked roots in scope that wait for nothing: those without Units, and those of which the last
// Unit was finalized by an implementation without cascade.
func (c *convergence) finalizeRoots(ctx context.Context) error {
	if len(c.request.Units) > 0 {
		return nil
	}
	roots, err := deletion.FinalizableRoots(c.view.State, "")
	if err != nil {
		return err
	}
	if err := c.scope.RequireLiveDesired(); err != nil && len(roots) > 0 {
		return err
	}
	for _, root := range roots {
		if c.request.Partition != "" && root.Metadata.Partition() != c.request.Partition {
			continue
		}
		message := fmt.Sprintf("Finalize deletion of %s %s", root.Kind, root.Name)
		result, err := c.svc.Environments.Store.Update(ctx, c.scope.Refs.Desired, func(current *gitstate.Snapshot) ([]gitstate.Change, error) {
			if current.BlobID(root.Path) != c.view.Desired.BlobID(root.Path) {
				return nil, nil
			}
			edits, err := deletion.Bury(current, root, "")
			return []gitstate.Change{{Message: message, Edits: edits}}, err
		})
		if err != nil {
			return fmt.Errorf("finalize the deletion of %s %s: %w", root.Kind, root.Name, err)
		}
		if len(result.Commits) > 0 {
			c.progressed = true
			c.svc.Report.Emit(report.RefUpdated{Plane: "desired", Ref: c.scope.Refs.Desired, Old: result.Before.Revision(),
				New: result.After.Revision(), Message: message})
		}
		if err := c.view.MoveOn(ctx, result.After); err != nil {
			return err
		}
	}
	return nil
}
