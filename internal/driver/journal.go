package driver

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/moved"
)

// A Journal records a Reconcile or Destroy on the observed branch before it changes anything, so that later runs on any
// machine know about it even if this one is killed. It is safe for concurrent use.
type Journal interface {
	// BeginChange returns once the change is recorded. After an error the driver must not start the step, and must return an
	// error that wraps it. The first call costs a push; a later one only if it adds inventory or addresses.
	BeginChange(ctx context.Context, c Change) error
	// Changed reports a completed change. It is kept in memory and recorded if the call fails.
	Changed(c ResourceChange)
	// AttemptedInventory returns the sorted inventory of all attempts since the Unit last succeeded. These objects may exist
	// in addition to those of Previous. It works in every driver call, plans included, and asks the remote.
	AttemptedInventory(ctx context.Context) ([]string, error)
}

// A Change describes the work that a driver is about to start. It is committed to Git: no tool output, no secrets.
type Change struct {
	// Step names the work, for example "terraform apply".
	Step string
	// Planned are the expected changes, if the driver knows them.
	Planned Changes
	// Inventory identifies the objects that the step may create, in a format of the driver's choice. Entries accumulate
	// until a Reconcile or Destroy of the Unit succeeds.
	Inventory []string
	// UnrecordedOutputs reports that the step may change outputs that are not part of the result, such as a password.
	// The Unit's consumers then run again after its next success.
	UnrecordedOutputs bool
	// Moves are the changes of addresses, from which later runs get History.Routes. The journal adds the commits.
	Moves moved.Step
}

// ErrIncomplete marks the error of a call that succeeded for only part of the Unit, such as a targeted Terraform apply.
var ErrIncomplete = errors.New("only part of the Unit was changed")

// ErrPreexisting marks the error of a deployment that has failed only for something that was broken before, and that it has not changed.
var ErrPreexisting = errors.New("the fault is older than the deployment")

// ErrUndone marks the error of a deployment after which the driver has restored the previous release, and has seen it run.
var ErrUndone = errors.New("the deployment was undone")
