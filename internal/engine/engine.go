// Package engine opens a repository and wires the operations, which are in its subpackages. Progress goes to a report.Sink and
// results are returned as a report.Run. Nothing here prints or reads environment variables.
package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releaselookup"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/secrets"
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
	"github.com/gitopsctr/gitopsctr/internal/git/clone"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/pins"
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
	changes *publish.Publisher
	root    string
	// dir is the worktree's directory, and work has the files in it. Neither gives access to paths outside the
	// worktree.
	dir  *os.Root
	work *authored.Tree
	// worktree lists the files that Git does not ignore. It is nil until sources is first called.
	worktree *clone.Worktree
	// warned collects the emitted warnings.
	warned warned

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

// Open prepares the engine: it finds the repository and opens the private object store.
func Open(ctx context.Context, c Config) (*Engine, error) {
	if c.Now == nil {
		c.Now = time.Now
	}
	options := c.Git
	options.Workspace = c.Repository
	options.Dir = filepath.Join(c.Temp, "store.git")
	options.Now = c.Now
	options.Offline = c.Offline
	store, err := gitstate.Open(ctx, options)
	if err != nil && c.Offline { // the clone may have no remote; an offline command needs none, so try a placeholder
		options.RemoteURL = filepath.Join(c.Temp, "no-remote")
		store, err = gitstate.Open(ctx, options)
	}
	if err != nil {
		return nil, err
	}
	if c.Controller.By == "" && !c.Offline {
		c.Controller.By = store.Clone.UserName()
	}
	e := &Engine{Config: c, store: store, root: store.Clone.Root()}
	if e.dir, err = os.OpenRoot(e.root); err != nil {
		return nil, errors.Join(fmt.Errorf("open the worktree: %w", err), store.Close())
	}
	files, ok := e.dir.FS().(authored.Files)
	if !ok {
		return nil, errors.Join(fmt.Errorf("read the worktree: %w", errors.ErrUnsupported), e.Close())
	}
	e.work = authored.Follow(files)
	e.work = e.work.Of(environment.HomeOf(e.work, directoryWithin(e.root, c.Repository)))
	e.environments = &environment.Repository{Store: store, Queue: push.NewQueue(store, c.BatchWait), Work: e.work,
		Remote: cmp.Or(options.RemoteName, "origin"), Job: c.Job, Offline: c.Offline, By: c.Controller.By, LeaseOwner: c.LeaseOwner}
	e.environments.LostPin = func(pin pins.Pin) {
		e.emit(report.Explain("the commit `%s` is still in use, but is not on the remote, so it cannot be kept", pin.Revision).
			Quoting(pin.Name).Advising("push it to a branch again, or deploy the template at a commit that is there").Problem(report.Warning))
	}
	e.environments.OnInvalid = func(name, branch string, problem error) {
		e.emit(report.Explain("`%s` has an invalid configuration for `%s`, so only its `destroy` applies, with the rules of the last valid version", branch, name).
			Quoting(problem.Error()).Advising("correct it, or upgrade gitopsctr if a later release wrote it").Problem(report.Warning))
	}
	if !c.Drivers.Complete() {
		e.environments.CheckKind = c.Drivers.CheckBuiltIn
	}
	e.analyzer = ownership.NewAnalyzer(e.environments, c.Drivers)
	store.Externals.SetSourceRepositories(e.environments.SourceRepositories)
	e.changes = &publish.Publisher{Environments: e.environments, Emit: e.emit, Mask: c.Masker.String, By: c.Controller.By, OpenForge: c.OpenForge}
	repository := ""
	if server, name, ok := publish.ForgeOf(store.Remote.URL()); ok {
		repository = server.Origin + "/" + name
	}
	newComparer := func() *inputs.Comparer { return inputs.NewComparer(e.environments, e.analyzer, c.Drivers) }
	e.runner = runner.New(runner.Config{
		Settings: c.Settings, Environments: e.environments, Root: e.root, Repository: repository, Emit: e.emit, Analyzer: e.analyzer,
		ForeignEdits: inputs.NewForeignEdits(newComparer()), NewComparer: newComparer,
		Unpublished: func(ctx context.Context, view *environment.View, commit string) runner.UnpublishedDocuments {
			return releaselookup.Unpublished(ctx, e.apply.Builder.Trial(), view, commit)
		},
		NewCounterpartFinder: func(ctx context.Context, revision string) observed.CounterpartFinder {
			return e.newDocumentReader(e.emit).NewCounterpartFinder(ctx, revision)
		},
	})
	e.runner.Secrets.InstallSops = c.InstallSops
	e.runner.Secrets.Directory = c.Directory
	e.environments.OnRead = e.runner.Secrets.DeclareDesired
	e.wire(e.newDocumentReader(e.emit))
	for _, w := range c.Warnings {
		e.emit(w)
	}
	return e, nil
}

// newDocumentReader returns a reader of documents that sends its events to emit.
func (e *Engine) newDocumentReader(emit func(report.Event)) *builder.Reader {
	return &builder.Reader{Store: e.store, Environments: e.environments, Analyzer: e.analyzer, Drivers: e.Drivers, Runner: e.runner,
		Masker: e.Masker, Log: builder.NewLog(emit), Root: e.root, Directory: e.Directory, Work: e.work, Stdin: e.Stdin, Worktree: e.sources,
		Commit: e.Controller.Revision, Scaffolding: setup.Checks()}
}

// directoryWithin returns dir as a slash-separated path relative to root, or "." if it is outside root.
func directoryWithin(root, dir string) string {
	if real, err := filepath.EvalSymlinks(dir); err == nil { // root has its symbolic links resolved too
		dir = real
	}
	if within, inside := authored.Within(root, dir); inside {
		return within
	}
	return "."
}

// Close releases the store.
func (e *Engine) Close() error {
	err := errors.Join(e.dir.Close(), e.store.Close())
	if e.worktree != nil {
		err = errors.Join(err, e.worktree.Close())
	}
	return err
}

// sources returns the non-ignored worktree as a source tree. It is listed on first use, because most runs read a commit.
func (e *Engine) sources(ctx context.Context) (source.Tree, error) {
	if e.worktree == nil {
		worktree, err := e.store.Clone.WorktreeFiles(ctx)
		if err != nil {
			return nil, err
		}
		e.worktree = worktree
	}
	return source.OfWorktree(e.worktree), nil
}
