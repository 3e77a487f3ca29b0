// Package app puts the program together: it makes the concrete parts from the process's environment and hands them to the
// faces. It is the only room that knows all others; nothing knows it but the main package and the tests of the whole program.
package app

import (
	"context"
	"os"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes"
)

// Main runs the program with the process's arguments, as PID 1 below a small init, and returns its exit code.
func Main() int {
	closeProcess() // as PID 1 we hold the environment too
	if code, ok := underInit(); ok {
		return code
	}
	return Run()
}

// Run is Main without the init, with a context that ends at the first signal that asks for it, see untilAsked.
func Run() int {
	if len(os.Args) == 2 && os.Args[1] == kubernetes.RenderArgument {
		return kubernetes.RenderChild(os.Stdin, os.Stdout, os.Stderr)
	}
	BoundMemory()
	ctx, stop := untilAsked(context.Background())
	defer stop()
	std := cli.Std()
	keepPrivate(std)
	return cli.Run(ctx, std, os.Args[1:], OpenEngine, func(ctx context.Context) int { return runAction(ctx, std) })
}
