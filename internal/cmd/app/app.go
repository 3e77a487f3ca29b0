// Package app is the composition root. It builds the engine and the drivers from the process's environment for both entry points.
// Only the main package and end-to-end tests import it.
//
// The build tag light leaves out the drivers that need the Helm, Kubernetes, AWS and sigstore libraries, which are most of a first
// build. light.go and complete.go hold the difference, and no other package has the tag outside its tests.
package app

import (
	"context"
	"os"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/relay"
)

// Main runs the program and returns its exit code. As PID 1 of a container, it acts as an init process and runs the program as
// its child.
func Main() int {
	protectProcess() // the init process has the secrets in its environment too
	if code, ok := underInit(); ok {
		return code
	}
	return Run()
}

// Run runs the program in this process and returns its exit code.
func Run() int { return RunWith(cli.Std()) }

// RunWith is Run for a test that has changed the process's IO.
func RunWith(std *cli.IO) int {
	// Drivers start this binary again as a helper: to render a chart, and to stand in for the tool that Terragrunt calls.
	if code, ok := renderChart(); ok {
		return code
	}
	if code, ok := relay.Forward(os.Args, os.Environ(), os.Stdout, os.Stderr); ok {
		return code
	}
	BoundMemory()
	cli.Build = edition
	ctx, stop := cancelOnSignal(context.Background())
	defer stop()
	keepPrivate(std)
	return Execute(ctx, std, os.Args[1:])
}

// Execute runs one command line with the real drivers, and returns its exit code. It takes its streams, variables and directory from
// s, so a test can run several commands at once. Unlike RunWith, it neither protects the process nor cancels ctx on a signal.
func Execute(ctx context.Context, s *cli.IO, args []string) int {
	return cli.Run(ctx, s, args, OpenEngine, runAction)
}
