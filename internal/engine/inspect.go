package engine

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func (e *Engine) reader() *inspect.Reader {
	return &inspect.Reader{Environments: e.environments, Effects: e.effects, Reviews: e.changes.Reviews, Emit: e.emit,
		Inputs: func(commit *gitstate.Snapshot, s *environment.Scope) (*source.Index, error) {
			return source.NewIndex(builder.OverlaySource(source.OfCommit(commit), authored.Follow(commit).Of(e.work.Home()), s, nil))
		}}
}

// KnownNames lists the branches and tags that the clone knows, without asking the remote.
func (e *Engine) KnownNames() (branches, tags []string) {
	return e.store.KnownNames(e.environments.Remote)
}

// Get answers a query (docs/spec/h-inspection.md, section 2).
func (e *Engine) Get(ctx context.Context, q inspect.Query) (inspect.List, error) {
	return e.reader().Get(ctx, q)
}

// Dependencies reports which producers some Units need (docs/spec/h-inspection.md, section 7).
func (e *Engine) Dependencies(ctx context.Context, r inspect.DependenciesRequest) (inspect.Dependencies, error) {
	return e.reader().Dependencies(ctx, r)
}

// Describe tells all that is known of one Unit.
func (e *Engine) Describe(ctx context.Context, t Target, unit string) (inspect.Description, error) {
	return e.reader().Describe(ctx, t, unit)
}

// History lists the commits of an environment's desired ref, or those that changed one Unit.
func (e *Engine) History(ctx context.Context, t Target, unit string, limit int) ([]inspect.Event, error) {
	return e.reader().History(ctx, t, unit, limit)
}

// Compare reports how desired Units differ.
func (e *Engine) Compare(ctx context.Context, r inspect.CompareRequest) ([]inspect.Difference, error) {
	return e.reader().Compare(ctx, r)
}
