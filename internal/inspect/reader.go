package inspect

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Reader answers questions about the environments of one checkout. It reads only the refs that an answer needs, each once, and
// writes nothing.
type Reader struct {
	Environments *environment.Repository
	// Runner tell who holds Units, and which kinds there are drivers for; nil knows of nobody.
	Runner *runner.Executor
	// Reviews are the open pull requests of candidates into a desired ref, by candidate ref; an error says why nobody knows.
	Reviews func(ctx context.Context, desired string, candidates []string) (map[string]forge.Review, error)
	// Emit receives the events.
	Emit func(report.Event)
	// Inputs is the source of a commit as Units hash it, without the documents of the environment.
	Inputs func(commit *gitstate.Snapshot, s *environment.Scope) (*source.Index, error)
}
