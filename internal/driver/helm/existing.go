package helm

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// expectsApplication reports whether the first deployment adopts an application, whichever objects it finds: the Unit is marked as
// existing, or another tool has installed its release.
func (o *operation) expectsApplication() bool {
	return o.unit.Existing.IsMarked() || (o.unit.Existing != nil && o.history.isForeign())
}

// adopts reports whether the step is a first deployment that is compared with the running application.
func (o *operation) adopts(ctx context.Context, in *intent) (bool, error) {
	switch {
	case o.expectsApplication():
		return true, nil
	case o.unit.Existing == nil || o.cluster == nil:
		return false, nil
	}
	running := in.running
	if len(o.history) == 0 && slices.ContainsFunc(running, o.spec.owns) && o.wasUninstalled(ctx) {
		running = slices.DeleteFunc(slices.Clone(running), o.spec.owns)
	}
	return o.deployers.FindsForeign(running)
}

// wasUninstalled reports whether the environment had a Unit of this name before. Its release may have left objects with the resource
// policy keep, but no record.
func (o *operation) wasUninstalled(ctx context.Context) bool {
	if o.unit.Ownership == nil {
		return false
	}
	ownership, err := o.unit.Ownership(ctx)
	return err == nil && ownership.Deleted != nil && ownership.Deleted(o.unit.QualifiedName)
}

// reviewAdoption is review for such a deployment. Its cluster exists, so even an installation is reviewed by its objects.
func (o *operation) reviewAdoption(ctx context.Context, in *intent, proposal driver.Proposal) error {
	var changes []diff.Change
	for _, e := range in.effects {
		changes = append(changes, e.markUnknown(e.Change))
	}
	secrets := o.out.secrets.replacer()
	conceal := func(parts []diff.Change) []diff.Change { // each part belongs to the effect of its index
		for i, part := range parts {
			parts[i] = in.effects[i].conceal(part.Edited(func(c *diff.Change) { c.HideRedacted(secrets) }), secrets)
		}
		return parts
	}
	found := diff.Comparison{Unexpected: conceal(diff.Unexpected(changes, o.unit)), Images: conceal(diff.ImageChanges(changes, o.unit)), Running: in.running}
	adoption := driver.Adoption{Settings: "values, valuesFiles or secretValues"}
	if o.history.current() != nil {
		adoption.Release = o.spec.String()
	}
	if twin, exists := o.releaseOfSameChart(in); exists {
		adoption.Lead = "No Unit has " + twin.String() + ", which has the same chart. To continue it, " + o.spec.renaming(twin) + "."
	}
	proposal, err := found.AddTo(proposal, adoption)
	if err != nil {
		return err
	}
	return o.unit.Reviewer.Review(ctx, proposal)
}

// planUncompared ends the plan of a Unit that expects an application if it cannot read the live objects, or if the chart cannot be rendered yet.
func (o *operation) planUncompared(ctx context.Context, changes []diff.Change, inexact string) (driver.Plan, error) {
	imports, proposal, err := diff.Uncompared(changes)
	if err != nil {
		return driver.Plan{}, err
	}
	plan := o.out.plan(imports)
	plan.Inexact = inexact
	return plan, o.unit.Reviewer.Review(ctx, proposal)
}
