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

// abortBeforeKill fits a cancellation into the time that GitHub's runner allows: it sends SIGINT, SIGTERM after 7.5 seconds
// and SIGKILL after 10. Tools are aborted at the SIGTERM, so that the run can still save their recovery files and report.
//
// This applies where tools die with the job: on a hosted machine, and with RUNNER_TRACKING_ID, by which the runner finds
// orphans. A container on a self-hosted runner outlives the job, so its tools keep the full grace period.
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
