package helm

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// reviewAdoption is review for the first deployment of a Unit that is marked as existing. Its cluster exists, so even an installation
// is reviewed by its objects.
func (o *operation) reviewAdoption(ctx context.Context, in *intent, proposal driver.Proposal) error {
	var changes []diff.Change
	for _, e := range in.effects {
		changes = append(changes, e.markUnknown(e.Change))
	}
	secrets := o.out.secrets.replacer()
	unexpected := diff.Unexpected(changes, o.unit)
	for i, e := range in.effects {
		unexpected[i] = e.conceal(unexpected[i].Edited(func(c *diff.Change) { c.HideRedacted(secrets) }), secrets)
	}
	proposal, err := diff.WithAdoption(proposal, unexpected, in.running, "values or secretValues")
	if err != nil {
		return err
	}
	return o.unit.Reviewer.Review(ctx, proposal)
}

// planUncompared ends the plan of such a Unit if it cannot read the live objects, or if the chart cannot be rendered yet.
func (o *operation) planUncompared(ctx context.Context, changes []diff.Change, inexact string) (driver.Plan, error) {
	imports, proposal, err := diff.Uncompared(changes)
	if err != nil {
		return driver.Plan{}, err
	}
	plan := o.out.plan(imports)
	plan.Inexact = inexact
	return plan, o.unit.Reviewer.Review(ctx, proposal)
}
