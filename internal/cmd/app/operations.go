package app

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/outfile"
	"github.com/gitopsctr/gitopsctr/internal/cmd/action"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// runAction runs the Action. All output goes to standard output, which the runner reads.
func runAction(ctx context.Context, s *cli.IO, open cli.Open) int {
	dir, err := s.Getwd()
	if err != nil {
		_, _ = fmt.Fprintf(sanitize.NewWriter(s.Out), "gitopsctr: %s\n", err)
		return cli.ExitFailure
	}
	if workspace := s.Getenv("GITHUB_WORKSPACE"); workspace != "" {
		dir = workspace
	}
	s, warnings := relocateRunnerTemp(s)
	ctx, stop := abortBeforeKill(ctx, s)
	defer stop()
	defer restoreMountOwners(s, time.Now())
	return action.Run(ctx, action.Process{Getenv: s.Getenv, Environ: s.Environ, Dir: dir, Stdout: s.Out,
		Forge: tokenScopeOf(s).Open, Warnings: warnings}, action.Engine{Open: openFor(s, open)})
}

// openFor returns the function that builds an engine for each Request of the Action.
func openFor(s *cli.IO, open cli.Open) func(context.Context, action.Request, report.Sink) (*engine.Engine, func() error, error) {
	return func(ctx context.Context, req action.Request, sink report.Sink) (*engine.Engine, func() error, error) {
		inProject := *s
		inProject.Getwd = func() (string, error) { return req.Directory, nil }
		if req.TerraformVersion == "" && req.OpenTofuVersion == "" { // inputs take precedence over the variable
			req.Terraform = cmp.Or(req.Terraform, s.Getenv("GITOPSCTR_TERRAFORM"))
		}
		return open(ctx, &inProject, cli.Settings{Settings: req.Settings, Remote: "origin", Sink: sink, Action: true, Job: req.Job()})
	}
}

// abortBeforeKill shortens the grace period of tools to fit the time that GitHub's runner allows. To cancel a job, the runner sends
// SIGINT, then SIGTERM after 7.5 seconds, and SIGKILL after 10. The returned context aborts the tools at the SIGTERM, so that the run
// has time left to save their recovery files and to report.
//
// That is useful only if the tools would die with the job anyway. They do on a hosted machine, and if RUNNER_TRACKING_ID is set, because
// the runner kills all processes that have this variable. A container on a self-hosted runner outlives the job, so its tools keep the
// full grace period.
func abortBeforeKill(ctx context.Context, s *cli.IO) (_ context.Context, stop func()) {
	if s.Getenv("RUNNER_ENVIRONMENT") != "github-hosted" && s.Getenv("RUNNER_TRACKING_ID") == "" {
		return ctx, func() {}
	}
	signals := make(chan os.Signal, 2)
	abort := make(chan struct{})
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	go func() {
		first := <-signals
		second := <-signals
		if first == os.Interrupt && second == syscall.SIGTERM {
			close(abort)
		}
	}()
	return driver.WithAbort(ctx, abort), func() {
		signal.Stop(signals)
		close(signals)
	}
}

// restoreMountOwners changes the owner of the files that tools wrote into a container action's mounts, such as a provider cache,
// to the runner's user. Otherwise the next job on a self-hosted runner could not clean its workspace.
func restoreMountOwners(s *cli.IO, since time.Time) {
	const mountedHome = "/github/home"
	if s.Getenv("HOME") == mountedHome {
		outfile.RestoreOwner(mountedHome, since)
		outfile.RestoreOwner(s.Getenv("GITHUB_WORKSPACE"), since)
	}
}
