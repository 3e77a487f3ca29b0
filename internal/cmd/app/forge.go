package app

import (
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/forge"
)

// pullRequestForge opens the forge that a remote lies on, for pull requests, when there is a token for it: the server of the
// job, or another one whose API is known and whose token this is. A token goes to no other server. In a job whose remote is a
// path, as a local runner has it, the job's own repository counts.
func pullRequestForge(s *cli.IO, token string) func(server, repository string) (engine.Forge, error) {
	scope := tokenScopeOf(s)
	return func(server, repository string) (engine.Forge, error) {
		if server == "" {
			server, repository = forge.Host(scope.Server), s.Getenv("GITHUB_REPOSITORY")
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
