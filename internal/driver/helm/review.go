package helm

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A reviewer turns a preview into the proposal for the Unit's driver.Reviewer.
type reviewer struct {
	*liveRelease
	unit    driver.Unit
	preview *preview
	// renderer shows which differences of an adoption are generated. It is nil for an uninstallation, which renders nothing.
	renderer *renderer
}

func newReviewer(p *preview, u driver.Unit, rd *renderer) reviewer {
	return reviewer{liveRelease: p.release, unit: u, preview: p, renderer: rd}
}

// review passes the changes of the preview to the Unit's reviewer, which records them in a plan and compares them with that record in
// an apply. alternatives are further changes that a plan permits, in case the apply finds another cluster.
//
// An installation is reviewed by its chart and values instead of its new objects. Those objects depend on the cluster's version and
// types, which a plan cannot know if the same pull request creates the cluster or installs a CRD.
func (r reviewer) review(ctx context.Context, changes []diff.Change, alternatives ...diff.Change) error {
	if !r.unit.IsReviewed() {
		return nil
	}
	proposal, err := diff.Proposal(changes, r.preview.declared()...)
	if err != nil {
		return err
	}
	if r.unit.ReviewsAdoption {
		proposal.Takeovers = r.preview.takeovers()
	}
	foreign, err := r.findForeign(ctx)
	if err != nil {
		return err
	}
	if r.expectsApplication(r.unit) || len(foreign) > 0 {
		return r.reviewAdoption(ctx, proposal, foreign)
	}
	if r.preview.step == install { // keep the entry of the release itself, adopted objects and destructive changes
		existing := map[string]bool{r.spec.releaseID().String(): true}
		for _, e := range r.preview.effects {
			existing[e.String()] = e.isAdopted()
		}
		proposal.Resources = slices.DeleteFunc(proposal.Resources, func(entry changeset.Resource) bool {
			return !existing[entry.Address] && !entry.Action.Destructive()
		})
	}
	if r.preview.step == uninstall { // keep only the entry of the release, because a plan without a cluster cannot list its objects
		proposal.Resources = []changeset.Resource{r.preview.asUninstallation(proposal.Resources[0])}
	}
	permitted, err := diff.Proposal(alternatives)
	if err != nil {
		return err
	}
	proposal.Resources = append(proposal.Resources, permitted.Resources...)
	return r.unit.Reviewer.Review(ctx, proposal)
}

// findForeign returns the objects of other tools that the step takes for the first time, if the reviewer asks for them.
func (r reviewer) findForeign(ctx context.Context) ([]manifest.ID, error) {
	if r.unit.Existing == nil || r.cluster == nil || r.expectsApplication(r.unit) {
		return nil, nil
	}
	if !r.takesRelease(r.unit) {
		return r.deployers.Foreign(ctx, r.preview.newlyTaken())
	}
	return r.deployers.Foreign(ctx, r.preview.running)
}

// newlyTaken returns the live objects that are new to the release. It leaves out the takeovers, which need an approval anyway.
func (p *preview) newlyTaken() (taken []*unstructured.Unstructured) {
	for _, e := range p.effects {
		if e.membership == outsider && !e.shared && !e.formerOwner.Unmanaged() {
			taken = append(taken, e.live)
		}
	}
	return taken
}

// reviewAdoption is review for a deployment that expects an application or has found foreign objects. Its cluster exists, so even an
// installation is reviewed by its objects. If the Unit has the release already, only the foreign objects are compared.
func (r reviewer) reviewAdoption(ctx context.Context, proposal driver.Proposal, foreign []manifest.ID) error {
	var changes []diff.Change
	for _, e := range r.preview.effects {
		changes = append(changes, e.markUnknown(e.Change))
	}
	takesRelease := r.takesRelease(r.unit)
	if !takesRelease {
		changes = diff.Only(changes, foreign)
	}
	secrets := r.parser.secrets.replacer()
	conceal := func(parts []diff.Change) []diff.Change { // each part belongs to the effect of its index
		for i, part := range parts {
			parts[i] = r.preview.effects[i].conceal(part.Edited(func(c *diff.Change) { c.HideRedacted(secrets) }), secrets)
		}
		return parts
	}
	unexpected := diff.Unexpected(changes, r.unit)
	adoption := driver.Adoption{Settings: "values, valuesFiles, secretValues or patches"}
	if takesRelease && r.history.current() != nil {
		adoption.Release = r.spec.String()
		adoption.Generated = r.generatedDifferences(ctx, unexpected)
	}
	found := diff.Comparison{Unexpected: conceal(unexpected), Images: conceal(diff.ImageChanges(changes, r.unit)),
		Running: r.preview.running, Foreign: foreign}
	if twin, exists := r.preview.releaseOfSameChart(r.unit); exists {
		adoption.Lead = "No Unit has " + twin.String() + ", which has the same chart. To continue it, " + r.spec.renaming(twin) + "."
	}
	proposal, err := found.AddTo(proposal, adoption)
	if err != nil {
		return err
	}
	return r.unit.Reviewer.Review(ctx, proposal)
}

// generatedDifferences returns the addresses of the objects that differ from an adopted release only in fields that the chart generates,
// as with now or randAlphaNum. differences has an entry for each effect of the preview.
//
// A chart may generate a password only because the Unit lacks the value that the old job passed. So the chart is rendered with the
// values of the release too, and a field counts only if it is generated in both cases.
func (r reviewer) generatedDifferences(ctx context.Context, differences []diff.Change) (addresses []string) {
	generates := func(e effect) bool { return e.next != nil && len(e.next.unknown) > 0 }
	if !slices.ContainsFunc(r.preview.effects, generates) {
		return nil
	}
	asReleased, err := r.renderer.render(ctx, r.preview.step, r.preview.chart, values{tree: r.history.current().Config})
	if err != nil { // the values may be those of another version of the chart
		return nil
	}
	objects := slices.Concat(asReleased.objects, asReleased.hooks)
	for i, difference := range differences {
		at := slices.IndexFunc(objects, func(obj object) bool { return obj.Key() == difference.Key() })
		e := r.preview.effects[i]
		if at < 0 || !generates(e) {
			continue
		}
		if differsOnlyIn(difference, e.next.unknown) && differsOnlyIn(difference, objects[at].unknown) {
			addresses = append(addresses, difference.String())
		}
	}
	return addresses
}

// differsOnlyIn reports whether a change is confined to some generated fields. A hook that replaces a Secret is not compared with it, so
// any generated field explains that change.
func differsOnlyIn(c diff.Change, generated []string) bool {
	if c.Action == diff.Replace {
		return c.Hook && c.IsSecret() && len(generated) > 0
	}
	isOther := func(pointer string) bool { return !below(pointer, generated) }
	return c.Action == diff.Update && !slices.ContainsFunc(diff.Differing(c.Before, c.After), isOther)
}
