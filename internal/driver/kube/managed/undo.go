package managed

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A History returns the manifests that an object had in the Unit's earlier releases, newest first and including failed ones. It is
// called only for a conflict with kubectl, possibly concurrently.
type History func(ctx context.Context, key manifest.Key) []Version

// A Version is the manifest of an object in one release.
type Version struct {
	Body *unstructured.Unstructured
	// Deployed marks the last successful release.
	Deployed bool
}

// replacesUndo reports whether a field was reset to the value of an earlier release, as by kubectl rollout undo, and body has a
// new value for it. A body that still has the undone value must not bring that back.
func (a *Arbiter) replacesUndo(ctx context.Context, body, live *unstructured.Unstructured, path fieldpath.Path) bool {
	versions := a.history(ctx, manifest.IDOf(live).Key())
	isLive := func(v Version) bool {
		return FieldAt(v.Body.Object, path) != nil && sameAt(Predict(v.Body, live, fieldpath.NewSet()), live, path)
	}
	if a.mode.Approximate { // body may have the last image in place of one that is yet to be built
		return slices.ContainsFunc(versions, isLive)
	}
	for len(versions) > 0 && sameAt(versions[0].Body, body, path) { // skip the failed attempts to deploy this value
		if versions[0].Deployed {
			return false
		}
		versions = versions[1:]
	}
	// If the live value directly precedes that of body, then body is the release that was undone.
	return slices.IndexFunc(versions, isLive) > 0
}
