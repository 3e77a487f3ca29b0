package terraform

import (
	"context"
	"io"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// review passes a plan to the Unit's reviewer.
func (s *session) review(ctx context.Context, p *plans.Plan) error {
	pl, otherVersion := s.planner, s.otherVersion(p)
	s.warned.add(otherVersion)
	if pl.unit.Reviewer == nil {
		return nil
	}
	proposal := driver.Proposal{Resources: p.Resources, Changes: p.Changes, Text: p.Actions(),
		CallerValues: p.CallerValues(pl.cli.options.Mask.String),
		JSON:         func(ctx context.Context, w io.Writer) error { return pl.writePlanJSON(ctx, p, w) }}
	listsAll := p.Origin != plans.FromText && p.Partial == ""
	proposal.EmptyState = listsAll && !p.Found && createsResources(p)
	for _, name := range p.Changes.OutputNames {
		proposal.Resources = append(proposal.Resources, p.OutputChange(name, slices.Contains(pl.settings.Observe, name)))
	}
	if p.Origin == plans.FromText && !p.Settled {
		proposal.Incomparable = "the remote run has no saved plan"
		proposal.Resources = append(proposal.Resources, p.ListedResources()...)
	}
	for i, r := range proposal.Resources {
		if r.Action == changeset.Replace {
			proposal.Resources[i].OtherVersion = otherVersion
		}
		if r.Action.Loses() || r.Action == changeset.Create {
			proposal.Resources[i].Stranded = pl.moves.Stranded[r.Address]
		}
	}
	proposal.Keeping = keeping(proposal)
	return pl.unit.Reviewer.Review(ctx, proposal)
}

// keeping returns driver.Proposal.Keeping. A moved block helps only if the address of a guarded resource disappears, and not if an argument
// forces its replacement.
func keeping(p driver.Proposal) string {
	disappears := func(r changeset.Resource) bool {
		return r.Action != changeset.Replace && r.IsLoss() && (r.HoldsData || r.Stranded != "")
	}
	mayDestroyUnlisted := p.Incomparable != "" && p.Changes.Destroy > 0
	if mayDestroyUnlisted || slices.ContainsFunc(p.Resources, disappears) {
		return "revert the change, or add a moved block for a renamed resource, or a removed block with destroy = false to stop managing it"
	}
	return "revert the change, or put a removed block with destroy = false in place of the resource to stop managing it"
}

// writePlanJSON writes the plan's JSON to w. A remote run without a saved plan has no JSON, which is an error unless the plan is
// empty.
func (pl *planner) writePlanJSON(ctx context.Context, p *plans.Plan, w io.Writer) error {
	switch {
	case p.Origin == plans.FromText && p.Settled:
		return driver.PlanJSON()(ctx, w)
	case !p.Saved:
		return &driver.Error{Op: pl.cli.tool.Name + " show", Detail: "the remote run has no plan JSON",
			Fix: "use local execution for the workspace, or HCP Terraform's own policy checks"}
	}
	show := pl.showStep()
	show.stdout = w
	_, err := pl.readPlan(ctx, show) // also learns the secrets that a check might print
	return err
}
