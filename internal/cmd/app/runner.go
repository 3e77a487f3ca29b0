package app

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/outfile"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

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
