package app

import (
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/forge"
)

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
