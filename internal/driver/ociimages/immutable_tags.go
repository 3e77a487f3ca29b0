package ociimages

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// A release may bring a rebuilt image of the code that a Unit runs. A registry with immutable tags then refuses to move a tag such as
// sha-1a2b3c4, which stays on the earlier build. The run records that in driver.Result.State, so that Verify reports no drift.

// mayStay reports whether a tag may keep its image after the registry has answered its move with an error.
func (p *publisher) mayStay(ctx context.Context, t staleTag, err error) bool {
	if t.digest == "" || !p.spec.isTested(t.lookup.digest) || !registry.IsRejection(err) {
		return false
	}
	revision := p.spec.Source.Revision
	namesCommit := revision != "" && strings.Contains(t.name, revision[:min(shortRevision, len(revision))])
	return namesCommit || p.unit.Mode.RolledBack || p.keepsBuild(ctx)
}

// keepsBuild reports whether the Unit has the build settings and the files of its last deployment.
func (p *publisher) keepsBuild(ctx context.Context) bool {
	last := p.unit.History
	return last.HasReceipt() && resource.SameBuildSettings(last.DeployedSpec(ctx), p.unit.Spec) && last.SameInputs(ctx)
}

// stateEntry returns the word in driver.Result.State for a tag that has stayed: REPOSITORY:TAG@DIGEST.
func (t staleTag) stateEntry() string { return t.String() + "@" + t.digest }

// hasStayed reports whether the last deployment has left a tag where it is now.
func (p *publisher) hasStayed(t staleTag) bool {
	return slices.Contains(strings.Fields(p.unit.Previous.State), t.stateEntry())
}
