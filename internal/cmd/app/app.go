// Package app is the composition root. It builds the engine and the drivers from the process's environment for both entry points.
// Only the main package and end-to-end tests import it.
package app

import (
	"context"
	"os"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes"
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
func Run() int {
	// Drivers start this binary again as a helper: to render a chart, and to stand in for the tool that Terragrunt calls.
	if len(os.Args) == 2 && os.Args[1] == kubernetes.RenderArgument {
		return kubernetes.RenderChild(os.Stdin, os.Stdout, os.Stderr)
	}
	if code, ok := relay.Forward(os.Args, os.Environ(), os.Stdout, os.Stderr); ok {
		return code
	}
	BoundMemory()
	ctx, stop := cancelOnSignal(context.Background())
	defer stop()
	std := cli.Std()
	keepPrivate(std)
	return cli.Run(ctx, std, os.Args[1:], OpenEngine, func(ctx context.Context) int { return runAction(ctx, std) })
}
