// Package runner is one driver call and all that stands around it: the lease or lock under which it runs, the Unit's source and private
// directories, the limits, the masking of all that the driver says, and the publication of its evidence. Plan, verify, apply, teardown and
// rendering are the same call with another question. Which Units are run, and when, is decided above.
package runner

import (
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/rescue"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/secrets"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Config is what driver calls need of their surroundings.
type Config struct {
	// Environments are those of the checkout, with their branches.
	Environments *environment.Repository
	// Root is the worktree's directory. Workspace is the job's, which may hold several clones, "" outside of one. What is written there
	// for people follows no links.
	Root, Workspace string
	// Repository is the web address of the repository, "" when its remote has none.
	Repository string
	// Temp is a private directory for this run; the caller removes it.
	Temp string
	// Drivers are the installed drivers.
	Drivers driver.Registry
	// Env is the job's environment without the variables that are withheld from drivers.
	Env []string
	// Images tells what registries have; nil asks none.
	Images Images
	// Masker hides secret values in what drivers say; nil hides nothing.
	Masker *driver.Masker
	// Emit receives the events; they need not be masked.
	Emit func(report.Event)
	// Controller describes this program in Receipts.
	Controller Controller
	// LeaseOwner is written into effect leases, see lease.Owner.
	LeaseOwner string
	// LockDir is where runs of this machine keep each other from running a Unit, in Projects without leases; "" is nowhere.
	LockDir string
	// StateDir is the user's directory for what outlives a run on this machine; "" is none.
	StateDir string
	// WorkflowRun asks the forge whether an attempt of a workflow run is over; nil when there is none to ask.
	WorkflowRun func(ctx context.Context, run int64, attempt int) (forge.Run, error)
	// Review holds the conditions for applying a plan.
	Review review.Policy
	// Now is the clock.
	Now func() time.Time
}

// An Executor calls drivers for the Units of one repository. It may be used concurrently.
type Executor struct {
	Config
	Leases  *leases.Inspector
	Holds   *rescue.Holds
	Secrets *secrets.Guard
	store   *gitstate.Store
	// recording is what is known of the right to publish evidence.
	recording recording
	// head is the worktree's HEAD, read once: Receipts name it.
	head struct {
		sync.Once
		revision string
	}
}

// New returns the Executor of a run.
func New(c Config) *Executor {
	e := &Executor{Config: c, store: c.Environments.Store}
	e.Leases = &leases.Inspector{Store: e.store, Owner: c.LeaseOwner, RunURL: c.Controller.WorkflowURL, WorkflowRun: c.WorkflowRun,
		Emit: c.Emit, Now: c.Now}
	e.Holds = &rescue.Holds{StateDir: c.StateDir, Leases: e.Leases, Masker: c.Masker, Emit: c.Emit, Now: c.Now}
	e.Secrets = secrets.NewGuard(c.Env, c.Masker, c.Drivers, e.store)
	return e
}

func (e *Executor) tempDir(pattern string) (string, error) {
	dir, err := os.MkdirTemp(e.Temp, pattern)
	if err != nil {
		return "", fmt.Errorf("make a work directory: %w", err)
	}
	return dir, nil
}

// Controller is what Receipts say of the program that wrote them (chapter A, section 7).
type Controller struct {
	Version string
	// Revision is the commit of the running workflow, "" to take the worktree's HEAD.
	Revision string
	// WorkflowURL is the run's page, "" outside of a workflow.
	WorkflowURL string
	// By is who or which run is at work, for records that people read; "" is not known.
	By string
}

// controllerRevision is the commit of the running workflow, else the worktree's HEAD, "" in a repository without commits.
func (e *Executor) controllerRevision(ctx context.Context) string {
	if e.Controller.Revision != "" {
		return e.Controller.Revision
	}
	e.head.Do(func() {
		if head, err := e.store.Resolve(ctx, "HEAD"); err == nil {
			e.head.revision = head
		}
	})
	return e.head.revision
}
