package terraform

import (
	"context"
	"io"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// review passes a plan to the Unit's reviewer.
func (pl *planner) review(ctx context.Context, p *plan) error {
	if pl.unit.Reviewer == nil {
		return nil
	}
	proposal := driver.Proposal{Resources: p.resources, Changes: p.changes, Text: p.actions(),
		JSON: func(ctx context.Context, w io.Writer) error { return pl.writePlanJSON(ctx, p, w) }}
	for _, name := range p.changes.OutputNames {
		proposal.Resources = append(proposal.Resources, outputOf(name, p.outputChanges[name], slices.Contains(pl.settings.Observe, name)))
	}
	if p.origin == fromText && !p.settled {
		proposal.Incomparable = "the remote run has no saved plan"
		for _, r := range p.changes.Resources {
			proposal.Resources = append(proposal.Resources, changeset.Resource{Address: r.Address, Action: changeset.Action(r.Action)})
		}
	}
	return pl.unit.Reviewer.Review(ctx, proposal)
}

func (pl *planner) writePlanJSON(ctx context.Context, p *plan, w io.Writer) error {
	switch {
	case p.origin == fromText && p.settled:
		return driver.PlanJSON()(ctx, w)
	case !p.saved:
		return &driver.Error{Op: pl.cli.tool.Name + " show", Detail: "the remote run has no plan JSON",
			Fix: "use local execution for the workspace, or HCP Terraform's own policy checks"}
	}
	_, err := pl.readPlan(ctx, w) // also learns the secrets that a check might print
	return err
}
