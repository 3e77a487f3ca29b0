package app

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/cmd/action"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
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
