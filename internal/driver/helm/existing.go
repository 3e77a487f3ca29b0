package helm

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// takesRelease reports whether a Unit deploys its release for the first time. Under the policy "adoption: review", a Unit with a Receipt
// does so if that names another release or cluster, or if the release has been installed anew by another tool.
func (s *liveRelease) takesRelease(u driver.Unit) bool {
	if u.Previous.Result == nil {
		return true
	}
	if u.Existing == nil {
		return false
	}
	last := document.As[result](u.Previous.Result).Release
	renamed := last.Name != s.spec.ReleaseName || last.Namespace != s.spec.Namespace
	reinstalled := s.history.isForeign() && s.history.owner() != s.self
	return renamed || reinstalled || s.inOtherCluster(u)
}

// expectsApplication reports whether the deployment adopts an application, whichever objects it finds: the Unit is marked as existing,
// or takes a release that another tool has installed.
func (o *operation) expectsApplication() bool {
	if o.unit.Existing.IsMarked() {
		return true
	}
	return o.unit.Existing != nil && o.history.isForeign() && o.takesRelease(o.unit)
}

// findForeign returns the objects of other tools that the step takes for the first time, if the reviewer asks for them.
func (o *operation) findForeign(ctx context.Context, in *intent) ([]manifest.ID, error) {
	if o.unit.Existing == nil || o.cluster == nil || o.expectsApplication() {
		return nil, nil
	}
	if !o.takesRelease(o.unit) {
		return o.deployers.Foreign(ctx, in.newlyTaken())
	}
	return o.deployers.Foreign(ctx, in.running)
}

// newlyTaken returns the live objects that are new to the release. It leaves out the takeovers, which need an approval anyway.
func (in *intent) newlyTaken() (taken []*unstructured.Unstructured) {
	for _, e := range in.effects {
		isNew := e.foreign && !e.wasHook
		if isNew && !e.shared && !e.formerOwner.Unmanaged() {
			taken = append(taken, e.live)
		}
	}
	return taken
}

// reviewAdoption is review for a deployment that expects an application or has found foreign objects. Its cluster exists, so even an
// installation is reviewed by its objects. If the Unit has the release already, only the foreign objects are compared.
func (o *operation) reviewAdoption(ctx context.Context, in *intent, proposal driver.Proposal, foreign []manifest.ID) error {
	var changes []diff.Change
	for _, e := range in.effects {
		changes = append(changes, e.markUnknown(e.Change))
	}
	takesRelease := o.takesRelease(o.unit)
	if !takesRelease {
		changes = diff.Only(changes, foreign)
	}
	secrets := o.secrets.replacer()
	conceal := func(parts []diff.Change) []diff.Change { // each part belongs to the effect of its index
		for i, part := range parts {
			parts[i] = in.effects[i].conceal(part.Edited(func(c *diff.Change) { c.HideRedacted(secrets) }), secrets)
		}
		return parts
	}
	unexpected := diff.Unexpected(changes, o.unit)
	adoption := driver.Adoption{Settings: "values, valuesFiles, secretValues or patches"}
	if takesRelease && o.history.current() != nil {
		adoption.Release = o.spec.String()
		adoption.Generated = o.generatedDifferences(ctx, in, unexpected)
	}
	found := diff.Comparison{Unexpected: conceal(unexpected), Images: conceal(diff.ImageChanges(changes, o.unit)), Running: in.running, Foreign: foreign}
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
	plan := o.out.Plan(imports)
	plan.Inexact = inexact
	return plan, o.unit.Reviewer.Review(ctx, proposal)
}
