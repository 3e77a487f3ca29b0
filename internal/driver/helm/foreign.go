package helm

import (
	"cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file handles the releases that no Unit has. A new Unit that meets one usually has the wrong releaseName. takeOwnership would
// then leave two releases with the same objects, and uninstalling the old one may delete them, so that advice never comes first.

// foreignError refuses an object that exists and is not the release's.
func (c *comparer) foreignError(e *effect, owner deployers.Owner) error {
	failure := &driver.Error{Op: "deploy " + e.String(), Pointer: "/takeOwnership", Detail: "it exists and does not belong to " + c.spec.String(),
		Fix: "if this Unit is to deploy it from now on, set takeOwnership to true; otherwise give the object another name"}
	switch {
	case owner.Unmanaged():
		failure.Detail += ", but to " + owner.String() + ", which no Unit has"
		failure.Fix = "give the object another name, or set takeOwnership to true to take it from that release"
		if remedy := c.continuing(c.intent, owner.Release); remedy != "" {
			failure.Pointer = "/releaseName"
			failure.Fix = remedy + "; otherwise " + failure.Fix
		}
	case owner.Unit != "":
		failure.Detail += ", but to " + owner.String() + " of Unit " + owner.Unit
	}
	return failure
}

// continuing returns the advice to continue another release instead. It is "" once the Unit has a release of its own.
func (s *liveRelease) continuing(in *intent, other deployers.Release) string {
	if in.step != install {
		return ""
	}
	return "if this Unit is to continue that release, " + s.spec.renaming(other)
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
func (o *operation) takeovers(in *intent) []driver.Takeover {
	taken := map[manifest.ID]deployers.Release{}
	for _, e := range in.effects {
		if e.formerOwner.Unmanaged() {
			taken[e.ID] = e.formerOwner.Release
		}
	}
	return deployers.Takeovers(taken, func(from deployers.Release) string { return o.continuing(in, from) })
}

// releaseOfSameChart returns a release that a new Unit's installation would duplicate.
func (o *operation) releaseOfSameChart(in *intent) (deployers.Release, bool) {
	isNew := in.step == install && o.takesRelease(o.unit)
	if !isNew || o.cluster == nil || in.rendering == nil {
		return deployers.Release{}, false
	}
	for _, other := range o.deployers.UnmanagedIn(o.spec.Namespace) {
		if other.Chart != nil && other.Chart.Name() == in.rendering.revision.Chart.Name() {
			return deployers.Release{Namespace: o.spec.Namespace, Name: other.Name}, true
		}
	}
	return deployers.Release{}, false
}

// warnAboutForeignReleases names the releases that the step takes objects from or duplicates, unless the reviewer does.
func (o *operation) warnAboutForeignReleases(in *intent) {
	takeovers := o.takeovers(in)
	if twin, exists := o.releaseOfSameChart(in); exists && len(takeovers) == 0 && !o.expectsApplication() {
		o.out.Warn("this installs a second release of the chart beside %s, which no Unit has; %s", twin, o.continuing(in, twin))
	}
	if o.unit.ReviewsAdoption {
		return
	}
	for _, t := range takeovers {
		o.out.Warn("this takes %s from %s, which no Unit has; %s", wording.Some(t.Addresses, 5), t.From,
			cmp.Or(t.Remedy, "upgrading or uninstalling that release may delete them; to keep them, deploy them here with the annotation "+
				"helm.sh/resource-policy: keep, and then remove them from that release by an upgrade"))
	}
}
