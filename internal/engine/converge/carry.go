package converge

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Under `equalInputs: carry`, a Unit whose values stay the same gets a new Receipt without a driver. That Receipt gives its consumers new
// documents, which are carried in turn. The loop makes all those Receipts and documents in the private store, and publishes them with one
// push. A Unit that cannot take part goes to a worker, which takes its lease as for any other change.

// maxOvertaken is the number of pushes of carried Receipts that a run loses to other runs before it leaves all Units to the workers.
const maxOvertaken = 3

// A carrier is what the loop remembers between its attempts to carry Units.
type carrier struct {
	searched  *observed.State   // the state in which the loop has last looked for such Units
	declined  map[string]string // the blob IDs of the documents that are left to the workers, by Unit
	overtaken int
}

// A carriedChain holds unpublished Receipts, and the unpublished desired commits that they name.
type carriedChain struct {
	receipts []runner.CarriedReceipt
	units    map[string]bool // those of receipts
	drafts   []*publish.Draft
	// leases has the head of the lease branch on which the chain is made.
	leases map[string]*gitstate.Snapshot
}

func (c *carriedChain) add(level []runner.CarriedReceipt) {
	c.receipts = append(c.receipts, level...)
	for _, r := range level {
		c.units[r.Unit] = true
	}
}

// continuesWith reports whether a level has Units: all of the sorted ones whose documents change for it, and none that the chain has.
func (c *carriedChain) continuesWith(level []runner.CarriedReceipt, changed []string) bool {
	carried := 0
	for _, r := range level {
		if c.units[r.Unit] {
			return false
		}
		if _, found := slices.BinarySearch(changed, r.Unit); found {
			carried++
		}
	}
	return len(level) > 0 && carried == len(changed)
}

// beginChain returns the chain of the Units that may start and need no driver. It is empty if the loop has searched this state before.
func (l *loop) beginChain(ctx context.Context) *carriedChain {
	chain := &carriedChain{units: map[string]bool{}}
	view := l.view()
	if l.request.EqualInputs != runner.CarryEqual || l.lockstep() || l.carrier.overtaken >= maxOvertaken || l.carrier.searched == view.State {
		return chain
	}
	l.carrier.searched = view.State
	tasks := l.equalTasks(ctx)
	if len(tasks) == 0 {
		return chain
	}
	var err error
	if chain.leases, err = l.op.Environments.Heads(ctx, view.LeasePins()...); err == nil { // the workers report a failure
		chain.add(l.carryEach(ctx, tasks, chain.leases))
	}
	return chain
}

// carry extends a chain, tries to publish it, and refreshes the view.
func (l *loop) carry(ctx context.Context, chain *carriedChain) error {
	head := l.extendChain(ctx, chain)
	switch results, err := l.session.PublishCarried(ctx, l.view(), head, chain.receipts); {
	case errors.Is(err, runner.ErrOvertaken):
		l.carrier.overtaken++
	case errors.Is(err, push.ErrJointRefused):
		l.carrier.overtaken = maxOvertaken
	case err != nil:
		return err
	default:
		if err := l.recordCarried(ctx, chain.drafts, results); err != nil {
			return err
		}
	}
	l.carrier.searched = nil
	return l.refresh(ctx)
}

// extendChain adds the consumers of a chain level by level, and returns the desired commit of the last. It ends before the first
// publication with a document that cannot be carried, so a Unit that needs its driver gets its document in the ordinary way.
func (l *loop) extendChain(ctx context.Context, chain *carriedChain) (head *gitstate.Snapshot) {
	base := l.view()
	head = base.Desired
	// The ledger schedules the source's view, so each unpublished one takes its place for a moment.
	defer func() { l.source.view, l.ledger.tracker = base, workset.Tracker{} }()
	nextDraft := l.drafter(ctx, chain.leases)
	for level := chain.receipts; ctx.Err() == nil; {
		var edits []gitstate.Edit
		for _, c := range level {
			edits = append(edits, c.Change.Edits...)
		}
		view, err := l.view().AfterObserving(ctx, edits)
		if err != nil {
			break // the refresh reports it
		}
		draft, ok := nextDraft(view)
		if !ok {
			break
		}
		var changed []string
		if draft != nil {
			view, changed = draft.View, draft.Units
		}
		l.source.view = view
		if level = l.carryEach(ctx, l.equalTasks(ctx), chain.leases); !chain.continuesWith(level, changed) {
			break
		}
		chain.add(level)
		if draft != nil {
			chain.drafts = append(chain.drafts, draft)
		}
		head = view.Desired
	}
	return head
}

// drafter returns the function that stands in for source.advance within a chain. Its results are those of apply.Drafter.Draft.
func (l *loop) drafter(ctx context.Context, leases map[string]*gitstate.Snapshot) func(*environment.View) (*publish.Draft, bool) {
	if l.source.ended() || l.source.proposesLast() {
		return func(*environment.View) (*publish.Draft, bool) { return nil, true }
	}
	applier := l.source.applier
	drafter := applier.NewDrafter()
	allowed := func(view *environment.View, c *desired.Candidate) bool {
		return l.op.Environments.Store.Publisher.Atomic() && l.confirm.coversPublication(applier, view, c)
	}
	return func(view *environment.View) (*publish.Draft, bool) { return drafter.Draft(ctx, view, leases, allowed) }
}

// equalTasks returns the tasks of the confirmed Units that may start and whose values are unchanged. It leaves errors to startReady.
func (l *loop) equalTasks(ctx context.Context) (tasks []runner.Task) {
	state := l.view().State
	order, err := l.ledger.schedule(l.source.units(state))
	if err != nil {
		return nil
	}
	for name := range l.startable(order) {
		u := state.Unit(name)
		if l.ledger.records[name] != nil || l.carrier.declined[name] == u.Blob || slices.Contains(l.ledger.reapplied.all, name) {
			continue
		}
		if last, _ := state.Receipt(name); last == nil || !l.confirm.covers(report.PlannedAction{Verb: report.WillApply, On: name, Kind: u.Kind}) {
			continue
		}
		t, err := l.op.Runner.NewTask(ctx, l.view(), report.Apply, name)
		if err == nil {
			t.Equal = l.session.EqualInputs(ctx, l.request.EqualInputs, t)
		}
		if t.Equal != runner.CarryEqual {
			l.carrier.declined[name] = u.Blob
			continue
		}
		tasks = append(tasks, t)
	}
	return tasks
}

// carryEach returns the Receipts of those tasks that need no worker.
func (l *loop) carryEach(ctx context.Context, tasks []runner.Task, leases map[string]*gitstate.Snapshot) (receipts []runner.CarriedReceipt) {
	for _, t := range tasks {
		if c, ok := l.session.Carry(ctx, t, leases); ok {
			receipts = append(receipts, c)
		} else {
			l.carrier.declined[t.Unit.Name] = t.Unit.Blob
		}
	}
	return receipts
}

// recordCarried takes the drafts and the results of a successful push into the run.
func (l *loop) recordCarried(ctx context.Context, drafts []*publish.Draft, results []runner.Result) error {
	for _, draft := range drafts {
		l.op.Report.Emit(draft.Event)
		l.source.applier.Observe(draft.View)
		l.source.recordPublication(draft.Result)
	}
	if err := l.source.followOwnPushes(ctx); err != nil {
		return err
	}
	for _, r := range results {
		l.ledger.begin(l.view().State.Unit(r.Unit))
	}
	l.ledger.settle(results)
	return nil
}
