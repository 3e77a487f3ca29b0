package plan

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/gate"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// propose selects an existing candidate to plan; nothing in it is resolved again. It must be based on the desired head.
func (p *planning) propose(ctx context.Context, revision string) error {
	id, err := p.svc.Environments.Store.Resolve(ctx, revision)
	if err != nil {
		branch, on, remoteErr := p.svc.Environments.Store.Head(ctx, revision) // clones seldom have the branches that we write
		if remoteErr != nil || !on {
			return fmt.Errorf("the candidate: %w", err)
		}
		id = branch
	}
	if p.proposed, err = p.svc.Environments.Store.SourceSnapshot(ctx, id); err != nil {
		return err
	}
	if err := gate.CheckParent(ctx, p.svc.Environments.Store, p.proposed, p.view.Desired.Revision()); err != nil {
		return err
	}
	p.svc.Report.Emit(report.PlanningCandidate{Revision: id, Subject: p.proposed.Subject()})
	return nil
}

// takeProposed loads the state that merging the candidate would give.
func (p *planning) takeProposed() error {
	next, err := observed.Next(p.view.State,
		observed.Plane{Ref: p.scope.Refs.Desired, Revision: p.view.Desired.Revision(), Tree: p.proposed}, p.view.State.Observed)
	if err != nil {
		return fmt.Errorf("the candidate cannot be read: %w", err)
	}
	p.next = next
	p.candidate = desired.Proposed(p.view.State, next, inspect.Causes)
	return nil
}

// planApplier returns the plan's Applier. It has no documents if an existing candidate is planned.
func (svc *Service) planApplier(ctx context.Context, s *environment.Scope, r Request) (*apply.Applier, error) {
	if r.Candidate == "" {
		return svc.Apply.Open(ctx, s, r.ApplyRequest)
	}
	return svc.Apply.New(s, r.ApplyRequest, builder.NoDocuments(), apply.Purpose{}), nil
}
