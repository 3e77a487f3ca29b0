package helm

import (
	"cmp"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file handles the releases that no Unit has. A new Unit that meets one usually has the wrong releaseName. takeOwnership would
// then leave two releases with the same objects, and uninstalling the old one may delete them, so that advice never comes first.

// foreignError refuses an object that exists and is not the release's.
func (r *ownerResolver) foreignError(id manifest.ID, owner deployers.Owner) error {
	failure := &driver.Error{Op: "deploy " + id.String(), Pointer: "/takeOwnership",
		Detail: "it exists and does not belong to " + r.spec.String(),
		Fix:    "if this Unit is to deploy it from now on, set takeOwnership to true; otherwise give the object another name"}
	switch {
	case owner.Unmanaged():
		failure.Detail += ", but to " + owner.String() + ", which no Unit has"
		failure.Fix = "give the object another name, or set takeOwnership to true to take it from that release"
		if remedy := r.spec.continuing(r.step, owner.Release); remedy != "" {
			failure.Pointer = "/releaseName"
			failure.Fix = remedy + "; otherwise " + failure.Fix
		}
	case owner.Unit != "":
		failure.Detail += ", but to " + owner.String() + " of Unit " + owner.Unit
	}
	return failure
}

// continuing returns the advice to continue another release instead. It is "" once the Unit has a release of its own.
func (s spec) continuing(next step, other deployers.Release) string {
	if next != install {
		return ""
	}
	return "if this Unit is to continue that release, " + s.renaming(other)
}

// renaming returns the edit that makes another release the Unit's.
func (s spec) renaming(other deployers.Release) string {
	var edits []string
	if other.Name != s.ReleaseName {
		edits = append(edits, "releaseName to "+other.Name)
	}
	if other.Namespace != s.Namespace {
		edits = append(edits, "namespace to "+other.Namespace)
	}
	return "set " + wording.All(edits)
}

// takeovers returns the objects that the step takes from releases that no Unit has.
func (p *preview) takeovers() []driver.Takeover {
	taken := map[manifest.ID]deployers.Release{}
	for _, e := range p.effects {
		if e.formerOwner.Unmanaged() {
			taken[e.ID] = e.formerOwner.Release
		}
	}
	return deployers.Takeovers(taken, func(from deployers.Release) string { return p.release.spec.continuing(p.step, from) })
}

// releaseOfSameChart returns a release that a new Unit's installation would duplicate.
func (p *preview) releaseOfSameChart(u driver.Unit) (deployers.Release, bool) {
	s := p.release
	isNew := p.step == install && s.takesRelease(u)
	if !isNew || s.cluster == nil || p.rendering == nil {
		return deployers.Release{}, false
	}
	for _, other := range s.deployers.UnmanagedIn(s.spec.Namespace) {
		if other.Chart != nil && other.Chart.Name() == p.rendering.revision.Chart.Name() {
			return deployers.Release{Namespace: s.spec.Namespace, Name: other.Name}, true
		}
	}
	return deployers.Release{}, false
}

// foreignReleases names the releases that the step takes objects from or duplicates, unless the reviewer does.
func (a advisor) foreignReleases() (warnings []string) {
	takeovers := a.preview.takeovers()
	if twin, exists := a.preview.releaseOfSameChart(a.unit); exists && len(takeovers) == 0 && !a.expectsApplication(a.unit) {
		warnings = append(warnings, fmt.Sprintf("this installs a second release of the chart beside %s, which no Unit has; %s",
			twin, a.spec.continuing(a.preview.step, twin)))
	}
	if a.unit.ReviewsAdoption {
		return warnings
	}
	for _, t := range takeovers {
		advice := cmp.Or(t.Remedy, "upgrading or uninstalling that release may delete them; to keep them, deploy them here "+
			"with the annotation helm.sh/resource-policy: keep, and then remove them from that release by an upgrade")
		warnings = append(warnings, fmt.Sprintf("this takes %s from %s, which no Unit has; %s",
			wording.Some(t.Addresses, 5), t.From, advice))
	}
	return warnings
}
