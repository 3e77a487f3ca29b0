package promote

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// deployment describes the converge that deploys a published promotion. It is the converge that a plan previews.
func (p *promotion) deployment(ctx context.Context, before, published *environment.View, c *desired.Candidate) (*operation.Deployment, error) {
	o := p.order
	resumeScope, err := p.resumeScope(ctx, before, published)
	if err != nil {
		return nil, err
	}
	request := apply.Request{Target: environment.Target{Environment: o.To}, LeaveOut: p.applier.LeftOut()}
	if !p.policy.ByPromotion() { // it applies the same documents
		request.AfterPromotion = true
		request.Files = o.Files
		request.Authored = o.Authored
		request.Partition = o.Partition
		request.SourceRevision = p.envs.revision
		request.AllowOlderSource = o.AllowOlderSource
		request.AllowEmpty = o.AllowEmpty
		request.AllowUnpushed = o.AllowUnpushed
	}
	return &operation.Deployment{Request: request, Units: p.affected(published, c), ResumeScope: resumeScope, Promoted: published.Desired.Revision()}, nil
}

// affected returns the Units to plan and deploy after a promotion with a selection: the named and the changed Units, and their
// consumers. A producer that the promotion only included does not bring in its other consumers, so their failures do not fail the
// promotion. After a full promotion it returns nil, which means all.
func (p *promotion) affected(after *environment.View, c *desired.Candidate) []string {
	named := p.order.selection
	if !named.Limited() {
		return nil
	}
	known := slices.Concat(after.State.Names(), after.State.Blocks.Units())
	units := slices.Concat(selection.Named(known, named.Units, named.Stacks), p.withoutUnplanned(after, c.ChangedUnits()))
	// A repeated promotion changes nothing, but must finish the work of the first one.
	units = append(units, planreview.Policy{Approvals: p.order.Approvals}.ApprovedUnits()...)
	for _, name := range p.content.release.Names() {
		status, err := after.State.Status(name)
		settled := history.CleanOrPublished.Accepts(status)
		if err != nil || !settled { // the converge reports the error
			units = append(units, name)
		}
	}
	units = slices.DeleteFunc(units, func(name string) bool { return after.State.Unit(name) == nil && after.State.Blocks[name] == "" })
	if len(units) == 0 { // the named Units are only proposed, and an empty list would mean all
		return slices.Concat(named.Units, named.Stacks)
	}
	return selection.OfState(after.State).Deployment(units)
}

// withoutUnplanned returns the changed Units without those that a reviewed plan neither releases nor shows. The build has only given them
// values that became due while the plan waited, as after a lift. The plan would block them, and the next converge deploys them.
func (p *promotion) withoutUnplanned(after *environment.View, changed []string) []string {
	if p.order.basis != reviewed {
		return changed
	}
	return slices.DeleteFunc(changed, func(name string) bool {
		_, planned := p.order.plan.Units[name]
		u := after.State.Unit(name)
		return !planned && !p.content.release.Has(name) && u != nil && u.Metadata.Deletion == nil
	})
}
