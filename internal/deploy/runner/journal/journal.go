// Package journal records driver runs on the observed branch. The runner makes one Journal for each task, which is one
// action on one Unit.
//
// Before the driver's first change, BeginChange pushes an attempt record, so that later runs know about the change even if
// this run is killed. After a success, Publish commits the Receipt, the Artifacts, the inventory and the deployment record,
// and removes the attempt record. After a failure, Fail adds the outcome to the attempt record.
package journal

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Journal is the write-ahead log of one task. It publishes the Unit's attempt record before the driver's first change and updates it
// after a failure. The commit that records a success removes it.
type Journal struct {
	Environments *environment.Repository
	Masker       *driver.Masker
	Emit         func(report.Event)
	Now          func() time.Time
	RunURL       string

	Scope *environment.Scope
	Unit  *observed.Unit
	// Revision is the commit of the desired branch from which Unit was read.
	Revision string
	// Reapply is set if the driver must run even though the Unit is already deployed.
	Reapply bool
	// Generations are the current output generations of the Unit's producers.
	Generations records.Generations
	// Producers are the versions of their deployments; see observed.State.ProducerVersions.
	Producers records.Generations
	// Redeploys reports whether the task has the version and the inputs of the Unit's Receipt. It may fetch, so only Fail asks it.
	Redeploys func(context.Context) bool
	// Repair is set if the task deploys no edit: it reapplies the deployed document, or follows the repair of a producer.
	Repair bool
	// Checkout is the version of the driver's checkout.
	Checkout records.CheckoutVersion
	// Reads replace those of the deployment record, unless they are nil. They are set when the driver has succeeded.
	Reads records.Reads
	// Versions replace those of the deployment record if a driver has run.
	Versions records.Versions
	// Predecessors are the earlier names under which the Unit's last runs are recorded.
	Predecessors []string
	// FormerNames are its earlier names that no other Unit has.
	FormerNames []string
	// ObservedAtStart detects that another run wrote a Receipt or an attempt record while this task ran without a lease. It is the
	// head of the observed branch from which the task started, or nil under a lease.
	ObservedAtStart *gitstate.Snapshot
	// Operation is the operation to record. It is "" if the driver must not change anything.
	Operation records.AttemptOperation
	// Promotion is the digest to record if the plan is blocked, or ""; see records.Attempt.BlockedPromotion.
	Promotion string

	mu sync.Mutex
	// early is the record that StartEarly prepared, if any. It is reset to nil when the task's outcome is recorded.
	early *earlyRecord
	// begun reports that BeginChange has allowed the driver to make changes.
	begun bool
	// priorAttempt is the Unit's attempt record from before the first BeginChange, or nil.
	priorAttempt *records.Attempt
	// retried are the errors of the task's earlier tries, from the first that began a change.
	retried []error
	// series is the DesiredRevision in this task's attempt record. If the stored record has another one when the task ends,
	// a run for another document came in between.
	series string
	// announced are the first changes that the driver planned.
	announced driver.Changes
	// needed is the approval that the task's plan needs, or nil.
	needed *planreview.ApprovalError

	// These fields collect the driver's reports for the attempt record. See driver.Change and driver.Unit.Changed.
	step, planned      string
	changed, inventory []string
	unrecordedOutputs  bool
}

// A StoppedError stops a driver before its first change. This is not a failure, and nothing is recorded.
type StoppedError struct {
	reason reason.List
	// deployed reports that the Unit is clean. Otherwise it waits.
	deployed bool
}

func (e *StoppedError) Error() string { return e.reason.String() }

// BeginUnannounced calls BeginChange for a driver that does not call it itself. For other drivers it does nothing.
func (j *Journal) BeginUnannounced(ctx context.Context, d driver.Driver) error {
	if d.Capabilities().AnnouncesChanges {
		return nil
	}
	return j.BeginChange(ctx, driver.Change{})
}

// BeginChange implements driver.Journal. The first call checks that the work is still needed and pushes the attempt record.
// Later calls push only if they add inventory or addresses, or are the first to report unrecorded outputs.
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
	if !j.announced.Any() {
		j.announced = c.Planned
	}
	inventory := lists.Union(j.inventory, c.Inventory)
	addsInventory := len(inventory) != len(j.inventory)
	addsUnrecordedOutputs := c.UnrecordedOutputs && !j.unrecordedOutputs
	if j.begun && !addsInventory && !addsUnrecordedOutputs && c.Moves.IsEmpty() {
		return nil
	}
	j.unrecordedOutputs = j.unrecordedOutputs || c.UnrecordedOutputs
	refs := j.Scope.Refs
	_, err := j.Environments.Queue.UpdateNow(ctx, refs.Observed, []string{refs.Desired},
		func(current *gitstate.Snapshot, heads map[string]*gitstate.Snapshot) ([]push.Change, error) {
			previous, err := j.previousAttempt(current)
			if err != nil {
				return nil, err
			}
			if !j.begun {
				if err := j.checkStillNeeded(heads[refs.Desired], current); err != nil {
					return nil, err
				}
				j.priorAttempt = previous
				j.series = j.seriesAfter(previous)
			}
			return j.startChange(current, previous, inventory, c.Moves)
		})
	if err != nil {
		return fmt.Errorf("record the attempt on %s before making changes: %w", refs.Observed, err)
	}
	j.begun = true
	j.inventory = inventory
	return nil
}

// checkStillNeeded returns a StoppedError if the Unit's desired document has changed or another run has deployed it. A plan
// can take minutes, and without a lease nothing prevents a rollback or another deployment in the meantime.
func (j *Journal) checkStillNeeded(desired, current *gitstate.Snapshot) error {
	if desired == nil || desired.BlobID(j.Unit.Path) != j.Unit.Blob {
		return j.superseded()
	}
	if j.Reapply {
		return nil
	}
	deployed, err := Deployed(current, j.Unit, j.Generations)
	if err != nil {
		return err
	}
	if deployed {
		return &StoppedError{reason: reason.DeployedElsewhere.List(), deployed: true}
	}
	return nil
}

// superseded returns the StoppedError for a task whose document is no longer the desired one.
func (j *Journal) superseded() error {
	return &StoppedError{reason: reason.SupersededBeforeChange.On(j.Scope.Refs.Desired)}
}

// Begun reports whether the driver was allowed to make changes.
func (j *Journal) Begun() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.begun
}

// Announced returns the changes that the driver planned first. A retry plans only those that are left.
func (j *Journal) Announced() driver.Changes {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.announced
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
