package engine

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A pull request into a desired branch proposes a desired state that is made already. Its plan is of exactly that: nothing is
// resolved anew, and the drivers are asked about the documents that the merge would make true.

// EnvironmentBehind tells whose desired branch a branch is, and the commit with its configuration; "" when it is nobody's. The
// configuration is that of the remote's default branch: the checkout of such a pull request has none.
func (e *Engine) EnvironmentBehind(ctx context.Context, branch string) (name, revision string, err error) {
	heads, err := e.store.Heads(ctx, "")
	if err != nil || heads[e.store.DefaultBranch()] == "" || branch == e.store.DefaultBranch() {
		return "", "", err
	}
	revision = heads[e.store.DefaultBranch()]
	snapshot, err := e.store.SourceSnapshot(ctx, revision)
	if err != nil {
		return "", "", err
	}
	tree := authored.Follow(snapshot).Of(e.work.Home())
	p, err := environment.LoadProject(tree)
	if err != nil {
		return "", "", nil //nolint:nilerr // without a Project there no branch is a desired one
	}
	names, err := environment.Names(tree, p)
	if err != nil {
		return "", "", nil //nolint:nilerr // as above
	}
	for _, name := range names {
		if s, err := environment.OpenAt(tree, p, name); err == nil && s.Refs.Desired == branch {
			return name, revision, nil
		}
	}
	return "", "", nil
}

// propose has the plan be of a candidate, which has to stand directly on what is desired.
func (p *planning) propose(ctx context.Context, revision string) error {
	id, err := p.engine.store.Resolve(ctx, revision)
	if err != nil {
		branch, on, remoteErr := p.engine.store.Head(ctx, revision) // clones seldom have the branches that we write
		if remoteErr != nil || !on {
			return fmt.Errorf("the candidate: %w", err)
		}
		id = branch
	}
	if p.proposed, err = p.engine.store.SourceSnapshot(ctx, id); err != nil {
		return err
	}
	if err := p.engine.checkPlace(ctx, p.proposed, p.planes.Desired.Revision()); err != nil {
		return err
	}
	p.engine.emit(report.Note{Word: "PROPOSED", Text: fmt.Sprintf("%s: %s", report.Abbreviate(id), p.proposed.Subject())})
	return nil
}

// takeProposed makes the state that the merge of the candidate would make.
func (p *planning) takeProposed() error {
	next, err := observed.Next(p.planes.State,
		observed.Plane{Ref: p.scope.Refs.Desired, Revision: p.planes.Desired.Revision(), Tree: p.proposed}, p.planes.State.Observed)
	if err != nil {
		return fmt.Errorf("the candidate cannot be read: %w", err)
	}
	p.next = next
	p.candidate = desired.Proposed(p.planes.State, next, inspect.Causes)
	return nil
}

// planApplier is what a plan makes candidates with. For one that is made already it has no documents.
func (e *Engine) planApplier(ctx context.Context, s *environment.Scope, r PlanRequest) (*applier, error) {
	if r.Candidate == "" {
		return e.newApplier(ctx, s, r.ApplyRequest)
	}
	return e.applierOf(s, r.ApplyRequest, builder.NoDocuments(), purpose{}), nil
}
