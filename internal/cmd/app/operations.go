package app

import (
	"context"
	"fmt"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/cmd/action"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// runAction is the entry point of the container: everything is told over the one stream that the runner reads.
func runAction(ctx context.Context, s *cli.IO) int {
	dir, err := s.Getwd()
	if err != nil {
		_, _ = fmt.Fprintf(sanitize.NewWriter(s.Out), "gitopsctr: %s\n", err)
		return cli.ExitFailure
	}
	if workspace := s.Getenv("GITHUB_WORKSPACE"); workspace != "" {
		dir = workspace
	}
	ctx, stop := abortBeforeKill(ctx, s)
	defer stop()
	defer restoreMountOwners(s, time.Now())
	return action.Run(ctx, action.Process{Getenv: s.Getenv, Environ: s.Environ, Dir: dir, Stdout: s.Out,
		Forge: openForge(s)}, action.Engine{Open: openFor(s)})
}

// openFor builds the engine of one Request of the Action.
func openFor(s *cli.IO) func(context.Context, action.Request, report.Sink) (*engine.Engine, func() error, error) {
	return func(ctx context.Context, req action.Request, sink report.Sink) (*engine.Engine, func() error, error) {
		there := *s
		there.Getwd = func() (string, error) { return req.Directory, nil }
		return OpenEngine(ctx, &there, cli.Settings{
			Repository: req.Directory, Remote: "origin", MaxParallel: req.MaxParallel,
			Terraform: tool(s, req), TerraformVersion: req.TerraformVersion, OpenTofuVersion: req.OpenTofuVersion,
			LockTimeout: req.LockTimeout, PlanBuild: req.BuildImages, SkipRefresh: req.SkipRefresh, DriverEnv: req.DriverEnv,
			Token: req.Token.Reveal(), TemplateToken: req.TemplateToken.Reveal(), AuthorName: req.Author.Name,
			AuthorEmail: req.Author.Email, SigningKey: req.SigningKey.Reveal(), Sink: sink,
		})
	}
}

// tool is the path of the tool that a request is to use, "" leaves that to the Unit. An explicit input goes before a variable.
func tool(s *cli.IO, req action.Request) string {
	if req.Terraform != "" || req.TerraformVersion != "" || req.OpenTofuVersion != "" {
		return req.Terraform
	}
	return s.Getenv("GITOPSCTR_TERRAFORM")
}

// openForge opens the repository on the forge of the job, when the token belongs to it.
func openForge(s *cli.IO) func(api, repository, token string) (action.Forge, error) {
	return func(api, repository, token string) (action.Forge, error) {
		r, err := tokenScopeOf(s).Open(api, repository, token)
		if err != nil {
			return nil, err
		}
		return r, nil
	}
}
