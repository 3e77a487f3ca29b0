// Package engine opens a repository and wires the operations, which are in its subpackages. Progress goes to a report.Sink and
// results are returned as a report.Run. Nothing here prints or reads environment variables.
package engine

import (
	"cmp"
	"context"
	"errors"
	"io"
	"path/filepath"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releaselookup"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/secrets"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/changegate"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/driftrepair"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/engine/setup"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/engine/status"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Config holds the engine's external dependencies and settings.
type Config struct {
	runner.Settings
	// Repository is a directory inside the user's clone.
	Repository string
	// Directory is where relative file arguments start: the caller's working directory.
	Directory string
	// Git opens the store; its Workspace and Dir are set by the engine.
	Git gitstate.Options
	// BatchWait limits how long a Receipt waits to share its push with others; see [push.NewQueue].
	BatchWait time.Duration
	// Job describes the run in a CI job.
	Job environment.Job
	// InstallSops installs sops in jobs that do not have it in PATH. It may be nil.
	InstallSops secrets.Installer
	// Sink receives the events.
	Sink report.Sink
	// Stdin is read for the file argument "-".
	Stdin io.Reader
	// OpenForge connects to the forge that hosts a repository; see [publish.Publisher].
	OpenForge func(server, repository string) (publish.Forge, error)
	// Warnings are reported with the first run.
	Warnings []report.Problem
	// Offline reads the refs as the clone last saw them; nothing can be published then.
	Offline bool
	// Confirm asks the user to confirm a preview. An error is a refusal; a nil function confirms everything.
	Confirm func(ctx context.Context, intent report.Preview) error
	// ConfirmPlans is like Confirm, for a preview with plans. If it is set, deployments are held to the plans that the user has seen.
	ConfirmPlans func(ctx context.Context, intent report.Preview) error
}

// An Engine runs operations on one repository. It is made for one process and not reused after Close.
type Engine struct {
	Config
	plans
	candidates
	driverCalls
	rollbacks
	holding
	deletions
	recoveries

	// Checkout and Inspect answer questions about the clone and about the environments.
	Checkout *Checkout
	Inspect  *status.Reader
	// Setup writes new documents into the clone.
	Setup *setup.Operation
	// Stages checks the jobs of the generated workflow.
	Stages *stage.Operation
	// Services turns the names of services into the selection of a request.
	Services *ServiceSelector

	store *gitstate.Store
	// environments reads the configured environments and their branches.
	environments *environment.Repository
	// analyzer reads the sources of Units.
	analyzer *ownership.Analyzer

	// runner calls the drivers.
	runner *runner.Executor
	// changes publishes to desired branches.
	changes  *publish.Publisher
	worktree *worktree
	log      *eventLog

	report    operation.Reporter
	apply     *apply.Operation
	promote   *promote.Operation
	gate      *changegate.Operation
	plan      *plan.Operation
	converge  *converge.Operation
	reconcile *reconcile.Operation
	repair    *driftrepair.Operation
	rollback  *rollback.Operation
}

// Open prepares the engine: it finds the repository and opens the private object store. Each part is constructed from earlier parts only.
func Open(ctx context.Context, c Config) (*Engine, error) {
	if c.Now == nil {
		c.Now = time.Now
	}
	store, err := openStore(ctx, c)
	if err != nil {
		return nil, err
	}
	if c.Controller.By == "" && !c.Offline {
		c.Controller.By = store.Clone.UserName()
	}
	work, err := openWorktree(store, c.Repository)
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}
	log := &eventLog{masker: c.Masker, sink: c.Sink}
	guard := secrets.NewGuard(secrets.Config{Job: c.Env, Mask: c.Masker, WorkflowSecrets: c.WorkflowSecrets, Drivers: c.Drivers,
		Store: store, InstallSops: c.InstallSops, Directory: c.Directory})
	environments := &environment.Repository{Store: store, Queue: push.NewQueue(store, c.BatchWait), Work: work.tree,
		Remote: cmp.Or(c.Git.RemoteName, "origin"), Job: c.Job, Offline: c.Offline, By: c.Controller.By, LeaseOwner: c.LeaseOwner,
		LostPin: log.lostPin, OnInvalid: log.invalidRules, OnRead: guard.DeclareDesired, CheckKind: kindCheck(c.Drivers)}
	// Only the store is completed later: it looks for a lost commit in the repositories that the desired state names.
	store.Externals.SetSourceRepositories(environments.SourceRepositories)
	analyzer := ownership.NewAnalyzer(environments, c.Drivers)
	documents := &builder.Reader{Store: store, Environments: environments, Analyzer: analyzer, Drivers: c.Drivers, Masker: c.Masker,
		Log: builder.NewLog(log.emit), Root: work.root, Directory: c.Directory, Work: work.tree, Stdin: c.Stdin, Worktree: work.sources,
		Commit: c.Controller.Revision, Scaffolding: setup.Checks(), ImageAges: &builder.ImageAges{}, Settings: &inputs.SettingsCache{}}
	// The runner only reads documents. Building a candidate from them needs the runner in turn, to render payloads.
	executor := runner.New(runner.Config{Settings: c.Settings, Environments: environments, Root: work.root, Repository: webAddress(store),
		Emit: log.emit, Analyzer: analyzer, ForeignEdits: inputs.NewForeignEdits(documents.NewComparer()),
		NewComparer: documents.NewComparer, NewCounterpartFinder: documents.NewCounterpartFinder,
		Unpublished: releaselookup.DocumentFinder{Reader: documents.Trial()}.Unpublished,
	}, guard)
	changes := &publish.Publisher{Environments: environments, Emit: log.emit, Mask: c.Masker.String, By: c.Controller.By,
		OpenForge: c.OpenForge}

	e := &Engine{Config: c, store: store, environments: environments, analyzer: analyzer, runner: executor, changes: changes,
		worktree: work, log: log}
	e.wire(documents.WithRunner(executor))
	for _, w := range c.Warnings {
		log.emit(w)
	}
	return e, nil
}

// openStore opens the private object store.
func openStore(ctx context.Context, c Config) (*gitstate.Store, error) {
	options := c.Git
	options.Workspace = c.Repository
	options.Dir = filepath.Join(c.Temp, "store.git")
	options.Now = c.Now
	options.Offline = c.Offline
	store, err := gitstate.Open(ctx, options)
	if err != nil && c.Offline { // the clone may have no remote; an offline command needs none, so try a placeholder
		options.RemoteURL = filepath.Join(c.Temp, "no-remote")
		return gitstate.Open(ctx, options)
	}
	return store, err
}

// kindCheck returns environment.Repository.CheckKind. It is nil if the program has all drivers.
func kindCheck(drivers driver.Registry) func(kind string) error {
	if drivers.Complete() {
		return nil
	}
	return drivers.CheckBuiltIn
}

// webAddress returns the address of the repository on its forge, or "" if the remote has none.
func webAddress(store *gitstate.Store) string {
	server, name, ok := publish.ForgeOf(store.Remote.URL())
	if !ok {
		return ""
	}
	return server.Origin + "/" + name
}

// Close releases the worktree and the store.
func (e *Engine) Close() error { return errors.Join(e.worktree.close(), e.store.Close()) }
