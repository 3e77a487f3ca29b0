package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A journal is the write-ahead log of one task (docs/spec/attempts.md). It publishes the Unit's attempt record before the
// driver's first change and updates it after a failure. The commit that records a success removes it.
type journal struct {
	executor    *Executor
	scope       *environment.Scope
	unit        *observed.Unit
	revision    string // of the desired branch
	reapply     bool
	generations resource.Generations
	// unlocked is the observed head that a task without a lease started from; nil under a lease.
	unlocked *gitstate.Snapshot
	// operation is "" for a call that must not change anything.
	operation resource.AttemptOperation

	mu sync.Mutex
	// begun reports that the driver was allowed to make changes. found is the record that existed before that.
	begun bool
	found *resource.Attempt
	// series is the DesiredRevision of our record. It changes if a run for another document comes in between.
	series string
	// The driver's reports so far.
	step, planned      string
	changed, inventory []string
	unrecordedOutputs  bool
}

func (w *Session) newJournal(t Task, operation resource.AttemptOperation) *journal {
	j := &journal{executor: w.executor, scope: w.scope, unit: t.Unit, revision: t.DesiredRevision, reapply: t.Reapply,
		generations: t.Generations, operation: operation}
	if t.lease == "" {
		j.unlocked = t.Observed
	}
	return j
}

// journalFor returns the task's journal, or a read-only one for plans and drift checks.
func (w *Session) journalFor(t Task) *journal {
	if t.journal != nil {
		return t.journal
	}
	return w.newJournal(t, "")
}

// A stoppedError stops a driver before its first change. This is not a failure, and nothing is recorded.
type stoppedError struct {
	reason string
	// deployed reports that the Unit is clean. Otherwise it waits.
	deployed bool
}

func (e *stoppedError) Error() string { return e.reason }

// beginUnannounced begins the change on behalf of a driver that does not announce its changes.
func (j *journal) beginUnannounced(ctx context.Context, d driver.Driver) error {
	if d.Capabilities().AnnouncesChanges {
		return nil
	}
	return j.BeginChange(ctx, driver.Change{})
}

// BeginChange implements driver.Journal.
func (j *journal) BeginChange(ctx context.Context, c driver.Change) error {
	if j.operation == "" {
		return errors.New("the driver tried to make a change during a read-only call")
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.step = j.recordable(c.Step)
	if c.Planned.Any() {
		j.planned = c.Planned.String()
	}
	inventory := sortedUnion(j.inventory, c.Inventory)
	if j.begun && len(inventory) == len(j.inventory) && (j.unrecordedOutputs || !c.UnrecordedOutputs) {
		return nil
	}
	j.unrecordedOutputs = j.unrecordedOutputs || c.UnrecordedOutputs
	refs := j.scope.Refs
	_, err := j.executor.store.Publisher.UpdateNow(ctx, refs.Observed, []string{refs.Desired},
		func(current *gitstate.Snapshot, heads map[string]*gitstate.Snapshot) ([]gitstate.Change, error) {
			previous, err := observed.ReadAttempt(current, j.unit.Name)
			if err != nil {
				return nil, err
			}
			if !j.begun {
				if err := j.checkStillNeeded(heads[refs.Desired], current); err != nil {
					return nil, err
				}
				j.found, j.series = previous, j.seriesAfter(previous)
			}
			return j.startChange(current, previous, inventory)
		})
	if err != nil {
		return fmt.Errorf("record the attempt on %s before making changes: %w", refs.Observed, err)
	}
	j.begun, j.inventory = true, inventory
	return nil
}

// checkStillNeeded stops a driver whose work has become obsolete. A plan can take minutes, and without a lease nothing
// prevents a rollback or another deployment in the meantime.
func (j *journal) checkStillNeeded(desired, current *gitstate.Snapshot) error {
	if desired == nil || desired.BlobID(j.unit.Path) != j.unit.Blob {
		return j.superseded()
	}
	if j.reapply {
		return nil
	}
	if done, err := deployed(current, j.unit, j.generations); err != nil || !done {
		return err
	}
	return &stoppedError{reason: deployedElsewhere, deployed: true}
}

func (j *journal) superseded() error {
	return &stoppedError{reason: "its desired document changed on " + j.scope.Refs.Desired + " before its driver changed anything"}
}

// Changed implements driver.Journal.
func (j *journal) Changed(c driver.ResourceChange) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.changed = append(j.changed, c.Action+" "+c.Address)
}

// AttemptedInventory implements driver.Journal.
func (j *journal) AttemptedInventory(ctx context.Context) ([]string, error) {
	ref := j.scope.Refs.Observed
	heads, err := j.executor.Environments.Heads(ctx, ref)
	if err != nil || heads[ref] == nil {
		return nil, err
	}
	attempt, err := observed.ReadAttempt(heads[ref], j.unit.Name)
	if err != nil || attempt == nil {
		return nil, err
	}
	return attempt.Inventory, nil
}

func sortedUnion(a, b []string) []string {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}
