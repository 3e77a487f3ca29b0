package enginetest

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/command"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A World is a remote, a user's clone of it and the infrastructure that its Units manage. Its methods fail the test on an error.
type World struct {
	T      *testing.T
	Remote *gittest.Server
	// Dir is the worktree of the clone, and URL the address of the remote.
	Dir, URL string
	// Stdout and Stderr are the streams of the last command. A job and a terminal have only Stdout.
	Stdout, Stderr string
	// Environ holds the environment variables of each Command.
	Environ []string
	// Configure, if set, changes the engine of each command, for example to add a driver or to answer questions.
	Configure func(*engine.Config)
	// BeforeRequest, if set, runs before the remote answers a request. It can move a branch, as a concurrent run would.
	BeforeRequest func(*http.Request)

	cloud  *cloud
	racing rival
	steps  map[string]Step
	temp   string
	// files are the tracked files of the worktree. Files that commands write, such as plans, are neither committed nor forked.
	files        map[string]string
	branch, head string
	marks        map[string]string
	// candidate is the branch that was proposed last, and code the approval code that was printed last.
	candidate, code string
	step            string // the current one, for failures
	seconds         atomic.Int64
	// commandEffects counts the deployments and teardowns of Command Units.
	commandEffects atomic.Int64
}

// New returns a world whose branch main has a Project and the environments dev and prod.
func New(t *testing.T) *World {
	t.Helper()
	w := &World{T: t, Remote: gittest.NewServer(), cloud: newCloud(), branch: "main", marks: map[string]string{}}
	w.start(emptyProject())
	w.initClone()
	w.push("")
	return w
}

// Fork returns an independent copy for a subtest.
func (w *World) Fork(t *testing.T) *World {
	t.Helper()
	fork := &World{T: t, Remote: w.Remote.Fork(), Configure: w.Configure, cloud: w.cloud.fork(), steps: w.steps,
		branch: w.branch, head: w.head, marks: maps.Clone(w.marks),
		candidate: w.candidate, code: w.code}
	fork.seconds.Store(w.seconds.Load())
	fork.start(w.files)
	fork.Check(os.CopyFS(fork.gitDir(), os.DirFS(w.gitDir())))
	return fork
}

// start serves the remote and writes the worktree.
func (w *World) start(files map[string]string) {
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, req *http.Request) {
		if w.BeforeRequest != nil {
			w.BeforeRequest(req)
		}
		if gittest.IsPush(req) {
			w.racing.win(w.Remote)
		}
		w.Remote.ServeHTTP(out, req)
	}))
	w.T.Cleanup(server.Close)
	w.URL = server.URL + "/shop.git"
	w.temp = w.T.TempDir()
	w.Dir = filepath.Join(w.temp, "clone")
	w.files = map[string]string{}
	w.setFiles(files)
}

var approvalCode = regexp.MustCompile(`[\w/-]+:[0-9a-f]{16}\b`)

// Command runs gitopsctr in the clone, without a terminal, and returns its exit code.
func (w *World) Command(args ...string) int {
	before := w.Remote.Branches()
	w.cloud.forgetRuns()
	var out, log strings.Builder
	streams := &cli.IO{In: strings.NewReader(""), Out: &out, Err: &log, Environ: w.Environ, Getwd: func() (string, error) { return w.Dir, nil }}
	streams.Observe = func(ctx context.Context, e *engine.Engine, run report.Run, failure error) {
		if err := CheckRemedies(ctx, e, run, failure); err != nil {
			w.T.Errorf("%s: %v", w.step, err)
		}
	}
	ctx, cancel := context.WithCancel(w.T.Context())
	defer cancel()
	w.cloud.cancelJob = cancel
	exit := cli.Run(ctx, streams, args, w.open, nil)
	w.Stdout, w.Stderr = out.String(), log.String()
	w.remember(before)
	return exit
}

// remember keeps the approval code that the last run has printed, and the candidate that it has added to these branches.
func (w *World) remember(before map[string]string) {
	if code := approvalCode.FindString(w.Output()); code != "" {
		w.code = code
	}
	for branch := range w.Remote.Branches() {
		if before[branch] == "" && strings.HasPrefix(branch, "gitopsctr/candidates/") {
			w.candidate = branch
		}
	}
}

// Code returns the approval code that was printed last.
func (w *World) Code() string { return w.code }

// Output returns both streams of the last command.
func (w *World) Output() string { return w.Stdout + w.Stderr }

// Engine opens an engine on the clone, for requests that the command line cannot make.
func (w *World) Engine() *engine.Engine { return w.JobEngine(environment.Job{}) }

// JobEngine is Engine for a CI job.
func (w *World) JobEngine(job environment.Job) *engine.Engine {
	e, done, err := w.open(w.T.Context(), &cli.IO{}, cli.Settings{Job: job})
	w.Check(err)
	w.T.Cleanup(func() { w.Check(done()) })
	return e
}

// open implements cli.Open.
func (w *World) open(ctx context.Context, streams *cli.IO, s cli.Settings) (*engine.Engine, func() error, error) {
	temp, err := os.MkdirTemp(w.temp, "")
	if err != nil {
		return nil, nil, err
	}
	shell := []string{"PATH=/usr/bin:/bin"} // for plan checks and Command Units
	commands := commandDriver{command.New(command.Options{Env: shell}), &w.commandEffects}
	config := engine.Config{
		Repository: w.Dir, Directory: w.Dir,
		Git:       gitstate.Options{RemoteURL: w.URL, Environ: []string{}, Retry: gitstate.Retry{Delay: time.Microsecond}},
		BatchWait: time.Microsecond,
		Stdin:     streams.In, Sink: s.Sink, Confirm: s.Confirm, ConfirmPlans: s.ConfirmPlans, Offline: s.Offline, Job: s.Job,
		Settings: runner.Settings{
			Temp: temp, MaxParallel: 1, LeaseOwner: fmt.Sprint("run-", w.seconds.Add(1)), Now: w.now,
			Drivers:    driver.NewRegistry(newSimulator(w.cloud), imageBuilder{cloud: w.cloud}, renderer{}, commands),
			Controller: runner.Controller{Version: "test", By: "operator"},
			Env:        shell,
			Masker:     driver.NewMasker(),
		},
	}
	if w.Configure != nil {
		w.Configure(&config)
	}
	e, err := engine.Open(ctx, config)
	if err != nil {
		return nil, nil, err
	}
	return e, e.Close, nil
}

// now advances by one second with each call.
func (w *World) now() time.Time { return time.Unix(1_700_000_000+w.seconds.Add(1), 0).UTC() }

// Check fails the test if there is an error.
func (w *World) Check(err error) {
	w.T.Helper()
	if err != nil {
		w.fatalf("%v", err)
	}
}

func (w *World) fatalf(format string, args ...any) {
	w.T.Helper()
	w.T.Fatalf("%s: %s\n[stdout]\n%s[stderr]\n%s", w.step, fmt.Sprintf(format, args...), w.Stdout, w.Stderr)
}
