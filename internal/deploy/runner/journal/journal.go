// Package journal records driver runs on the observed branch: attempts, Receipts, Artifacts, inventories and deployment records.
package journal

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Journal is the write-ahead log of one task (docs/spec/attempts.md). It publishes the Unit's attempt record before the
// driver's first change and updates it after a failure. The commit that records a success removes it.
type Journal struct {
	Environments *environment.Repository
	Masker       *driver.Masker
	Emit         func(report.Event)
	Now          func() time.Time
	RunURL       string

	Scope       *environment.Scope
	Unit        *observed.Unit
	Revision    string // of the desired branch
	Reapply     bool
	Generations resource.Generations
	// Repair is set if the task deploys no edit.
	Repair bool
	// Checkout is the version of the driver's checkout.
	Checkout resource.CheckoutVersion
	// Predecessors are the earlier names under which the Unit's last runs are recorded.
	Predecessors []string
	// Unlocked is the observed head that a task without a lease started from; nil under a lease.
	Unlocked *gitstate.Snapshot
	// Operation is "" for a call that must not change anything.
	Operation resource.AttemptOperation

	mu sync.Mutex
	// early is nil without StartEarly, and once the task's outcome is recorded.
	early *earlyRecord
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

// DeployedElsewhere is the reason why a Unit became clean without this run.
const DeployedElsewhere = "another run has just deployed it"

// A StoppedError stops a driver before its first change. This is not a failure, and nothing is recorded.
type StoppedError struct {
	reason string
	// deployed reports that the Unit is clean. Otherwise it waits.
	deployed bool
}

func (e *StoppedError) Error() string { return e.reason }

// BeginUnannounced begins the change on behalf of a driver that does not announce its changes.
func (j *Journal) BeginUnannounced(ctx context.Context, d driver.Driver) error {
	if d.Capabilities().AnnouncesChanges {
		return nil
	}
	return j.BeginChange(ctx, driver.Change{})
}

// BeginChange implements driver.Journal.
func (j *Journal) BeginChange(ctx context.Context, c driver.Change) error {
	if j.Operation == "" {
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
	refs := j.Scope.Refs
	_, err := j.Environments.Store.Publisher.UpdateNow(ctx, refs.Observed, []string{refs.Desired},
		func(current *gitstate.Snapshot, heads map[string]*gitstate.Snapshot) ([]gitstate.Change, error) {
			previous, err := j.previous(current)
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
func (j *Journal) checkStillNeeded(desired, current *gitstate.Snapshot) error {
	if desired == nil || desired.BlobID(j.Unit.Path) != j.Unit.Blob {
		return j.superseded()
	}
	if j.Reapply {
		return nil
	}
	if done, err := Deployed(current, j.Unit, j.Generations); err != nil || !done {
		return err
	}
	return &StoppedError{reason: DeployedElsewhere, deployed: true}
}

func (j *Journal) superseded() error {
	return &StoppedError{reason: "its desired document changed on " + j.Scope.Refs.Desired + " before its driver changed anything"}
}

// Changed implements driver.Journal.
func (j *Journal) Changed(c driver.ResourceChange) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.changed = append(j.changed, c.Action+" "+c.Address)
}

// AttemptedInventory implements driver.Journal.
func (j *Journal) AttemptedInventory(ctx context.Context) ([]string, error) {
	ref := j.Scope.Refs.Observed
	heads, err := j.Environments.Heads(ctx, ref)
	if err != nil || heads[ref] == nil {
		return nil, err
	}
	attempt, err := observed.LastAttempt(heads[ref], j.Unit.Name, j.Predecessors)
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
