package stage

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
)

// approveManifests returns the Approval of some codes if one of them is for manifests that another controller deploys, and that the job's
// commit changes. Their blocked run has published neither them nor its commit, so the job's own commit is deployed. It returns nil for other
// codes, and if the desired branch has all that the converge needs, as after a promotion or a rollback.
func (c *check) approveManifests(ctx context.Context, codes []string) (*Approval, error) {
	view := c.own.view
	delivers := func(name string) bool {
		return view.State.Unit(name) != nil && view.State.Unit(name).DeliveredExternally()
	}
	approved := planreview.Policy{Approvals: codes}.ApprovedUnits()
	if view.Gated() || len(view.Origins().Freezing(approved)) > 0 || !slices.ContainsFunc(view.State.Names(), delivers) {
		return nil, nil
	}
	r, err := c.own.releaseAt(ctx, c.commit)
	if r == nil {
		return nil, err
	}
	isUnpublished := func(name string) bool {
		d, _ := r.candidate.Decision(name)
		return d.Changed && d.Declaration != nil && delivers(cmp.Or(d.MovedFrom, name))
	}
	if !slices.ContainsFunc(approved, isUnpublished) {
		return nil, nil
	}
	if err := c.run(ctx); err != nil {
		return nil, err
	}
	return new(c.approvalOf(approved, r.graph.Deployment(approved))), nil
}
