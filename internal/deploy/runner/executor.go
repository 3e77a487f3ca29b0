// Package runner runs one driver operation on one Unit: it locks the Unit, checks out its source, calls the driver under the Unit's
// limits and the review policy, and records the result. The engine decides which Units run, and when.
//
// A run has one Executor, and a Session for each environment. Executor.NewTask makes the Task for one action on one Unit. Session.Run
// runs a Task, and a Pool runs several at once.
package runner

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"sync"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	unitinputs "github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/checkout"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/neighbors"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/secrets"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/unsavedstate"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Settings are the part of a Config that the entry point provides.
type Settings struct {
	// Workspace is the job's workspace, which may hold several clones; "" outside of one.
	Workspace string
	// Temp is a private directory for this run; the caller removes it. The checkouts of running Units lie beside it.
	Temp string
	// Drivers are the installed drivers.
	Drivers driver.Registry
	// Env is the job's environment without the variables that are withheld from drivers.
	Env []string
	// WorkflowSecrets names the variables that the job's workflow sets from the forge's secrets. It is nil outside a workflow.
	WorkflowSecrets []string
	// WorkflowSecretsIn returns those of the workflows in a commit. It is nil outside a workflow too.
	WorkflowSecretsIn func(commit fs.FS) []string
	// Images checks pinned images; nil disables that.
	Images Images
	// Masker hides secret values in driver output, errors and plan texts; nil hides nothing.
	Masker *driver.Masker
	// PublicLog is set if anyone can read the output of drivers.
	PublicLog bool
	// Controller describes this program in Receipts.
	Controller Controller
	// LeaseOwner is written into effect leases, see lease.Owner.
	LeaseOwner string
	// LockDir holds the lock files that keep two runs on this machine from running the same Unit, in Projects without leases.
	// "" disables these locks.
	LockDir string
	// StateDir stores files that outlive a run on this machine; "" for none.
	StateDir string
	// WorkflowRun and Artifacts query the forge about a workflow run. They are nil without a forge.
	WorkflowRun func(ctx context.Context, run int64, attempt int) (forge.Run, error)
	Artifacts   func(ctx context.Context, run int64) ([]forge.Artifact, error)
	// MaxParallel limits the drivers that a Pool runs at once. With 0, the number of CPUs and the policy decide.
	MaxParallel int
	// Now is the clock.
	Now func() time.Time
}

// Config holds the dependencies of driver calls.
type Config struct {
	Settings
	Environments *environment.Repository
	// Root is the worktree.
	Root string
	// Repository is the web address of the repository, "" when its remote has none.
	Repository string
	// Emit receives the events. Callers need not redact them.
	Emit func(report.Event)
	// Unpublished compares the documents of a source commit with a view. It may be nil.
	Unpublished neighbors.UnpublishedFinder
	// Analyzer finds the claims of other Units.
	Analyzer *ownership.Analyzer
	// ForeignEdits finds the changes of a source that need no run.
	ForeignEdits *unitinputs.ForeignEdits
	// NewComparer returns a Comparer for one task.
	NewComparer func() *unitinputs.Comparer
	// NewCounterpartFinder returns the finder for a specification revision.
	NewCounterpartFinder func(ctx context.Context, revision string) observed.CounterpartFinder
	// Review holds the run's review options. Each session adds the policy of its environment.
	Review planreview.Policy
}

// An Executor calls drivers for the Units of one repository. It may be used concurrently.
type Executor struct {
	Config
	// Leases inspects effect leases, and Unsaved blocks the Units that need state recovery.
	Leases    *leases.Inspector
	Unsaved   *unsavedstate.Blocks
	Secrets   *secrets.Guard
	store     *gitstate.Store
	checkouts *checkout.Pool
	recording recording
	// head caches the worktree's HEAD, which Receipts record.
	head struct {
		sync.Once
		revision string
	}
}

// New returns the Executor of a run.
func New(c Config, guard *secrets.Guard) *Executor {
	e := &Executor{Config: c, Secrets: guard, store: c.Environments.Store,
		checkouts: checkout.NewPool(c.Temp, c.Environments.Store, c.Repository, c.Emit)}
	e.Leases = &leases.Inspector{Store: e.store, Owner: c.LeaseOwner, RunURL: c.Controller.WorkflowURL, WorkflowRun: c.WorkflowRun,
		Emit: c.Emit, Now: c.Now}
	e.Unsaved = &unsavedstate.Blocks{StateDir: c.StateDir, Artifacts: c.Artifacts, Leases: e.Leases, Masker: c.Masker, Emit: c.Emit, Now: c.Now}
	return e
}

func (e *Executor) tempDir(pattern string) (string, error) {
	dir, err := os.MkdirTemp(e.Temp, pattern)
	if err != nil {
		return "", fmt.Errorf("make a work directory: %w", err)
	}
	return dir, nil
}

// removeTempDir removes a directory that tempDir made. It ignores errors, because the removal of Executor.Temp at the end of
// the run warns about remaining files.
func removeTempDir(dir string) { _ = platform.RemoveTree(dir) }

// Controller describes this program in Receipts.
type Controller struct {
	Version string
	// Revision is the commit of the running workflow, "" to take the worktree's HEAD.
	Revision string
	// WorkflowURL is the run's page, "" outside of a workflow.
	WorkflowURL string
	// By names the user or run for records, or is "".
	By string
}

// controllerRevision returns the workflow's commit, else the worktree's HEAD, else "".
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
