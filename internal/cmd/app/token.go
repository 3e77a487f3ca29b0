package app

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/forge"
)

// tokenScopeOf returns the forge addresses that the job's token may be sent to.
func tokenScopeOf(s *cli.IO) forge.TokenScope {
	return forge.Scope(s.Getenv("GITHUB_SERVER_URL"), s.Getenv("GITHUB_API_URL"), s.Getenv("GITOPSCTR_TOKEN_URL"))
}

// jobRepository returns a function that opens the job's repository on the forge, or nil outside a workflow or without a token for its forge.
func jobRepository(s *cli.IO, token string) func() (*forge.Repository, error) {
	repository := s.Getenv("GITHUB_REPOSITORY")
	scope := tokenScopeOf(s)
	inWorkflow := repository != "" && s.Getenv("GITHUB_RUN_ID") != ""
	if token == "" || !inWorkflow || !scope.Covers(scope.API, repository) {
		return nil
	}
	return func() (*forge.Repository, error) { return scope.Open(scope.API, repository, token) }
}

// workflowRun returns a lookup of workflow runs, or nil without a jobRepository.
func workflowRun(s *cli.IO, token string) func(context.Context, int64, int) (forge.Run, error) {
	open := jobRepository(s, token)
	if open == nil {
		return nil
	}
	return func(ctx context.Context, run int64, attempt int) (forge.Run, error) {
		r, err := open()
		if err != nil {
			return forge.Run{}, err
		}
		return r.WorkflowRun(ctx, run, attempt)
	}
}

// artifacts returns a lookup of the artifacts of workflow runs, or nil without a jobRepository.
func artifacts(s *cli.IO, token string) func(context.Context, int64) ([]forge.Artifact, error) {
	open := jobRepository(s, token)
	if open == nil {
		return nil
	}
	return func(ctx context.Context, run int64) ([]forge.Artifact, error) {
		r, err := open()
		if err != nil {
			return nil, err
		}
		return r.Artifacts(ctx, run)
	}
}

// pullRequestForge returns a function that opens the forge of a remote. That function returns nil if there is no token for the
// forge. If the remote is a local path, as with a local runner, it opens the job's repository.
func pullRequestForge(s *cli.IO, token string) func(server, repository string) (publish.Forge, error) {
	scope := tokenScopeOf(s)
	return func(server, repository string) (publish.Forge, error) {
		if server == "" {
			server = forge.Host(scope.Server)
			repository = s.Getenv("GITHUB_REPOSITORY")
		}
		if token == "" || repository == "" {
			return nil, nil
		}
		r, err := scope.OpenServer(server, repository, token)
		if err != nil || r == nil {
			return nil, err
		}
		return r, nil
	}
}
