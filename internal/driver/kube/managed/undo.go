package managed

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A History returns the manifests that an object had in the Unit's earlier releases, newest first and including failed ones. It is
// called only where the live object leaves a doubt, possibly concurrently.
type History func(ctx context.Context, key manifest.Key) []Version

// A Version is the manifest of an object in one release.
type Version struct {
	Body *unstructured.Unstructured
	// Deployed marks the last successful release.
	Deployed bool
	// Attempted marks a later release, which may have been applied before it failed.
	Attempted bool
}

var (
	templatePath = fieldpath.MakePathOrDie("spec", "template")
	podSpecPath  = fieldpath.MakePathOrDie("spec", "template", "spec")
)

// An undo is a write by kubectl that may have reset fields to the values of an earlier release, as kubectl rollout undo does. A
// later release takes such fields back if it is a fix. One that only repeats the undone values must not bring them back.
type undo struct {
	body, live *unstructured.Unstructured
	versions   []Version
	// edited are the fields that only kubectl owns, and conflicts those of them for which body has another value.
	edited    *fieldpath.Set
	conflicts []fieldpath.Path
	// approximate is set if body may have the last image in place of one that is yet to be built.
	approximate bool
}

// takenBack returns the fields that body takes back: each one for which it has a new value. A pod template is undone as a whole,
// so a new value in the pod's spec takes back all of the template. Labels and annotations do not count for that, because they change
// with every version of a chart.
func (u undo) takenBack() []fieldpath.Path {
	reset := slices.DeleteFunc(slices.Clone(u.conflicts), func(path fieldpath.Path) bool { return u.restoredVersion(path) < 0 })
	fixesPod := u.fixesPod(reset)
	var taken []fieldpath.Path
	for _, path := range reset {
		followsPod := fixesPod && isBelow(path, templatePath)
		if followsPod || u.approximate || u.hasNewValue(path) {
			taken = append(taken, path)
		}
	}
	if fixesPod {
		taken = append(taken, u.revived()...)
	}
	return taken
}

// fixesPod reports whether body has a new value for a field of the pod's spec that the undo changed or removed. reset are the
// conflicts that have the value of an earlier release.
func (u undo) fixesPod(reset []fieldpath.Path) bool {
	undone := fieldpath.NewSet()
	for _, path := range reset {
		if u.approximate && isBelow(path, podSpecPath) {
			return true
		}
		if isBelow(path, templatePath) {
			undone = undone.Union(u.edited.Leaves()).Union(u.removed(u.restoredVersion(path)))
		}
	}
	return slices.ContainsFunc(pathsBelow(undone, podSpecPath), u.hasNewValue)
}

// hasNewValue reports whether a field is as in an earlier release, and body differs there from the release that was undone.
func (u undo) hasNewValue(path fieldpath.Path) bool {
	versions := u.versions
	for len(versions) > 0 && sameAt(versions[0].Body, u.body, path) { // skip the failed attempts to deploy this value
		if versions[0].Deployed {
			return false
		}
		versions = versions[1:]
	}
	// If the live value directly precedes that of body, then body is the release that was undone.
	return slices.IndexFunc(versions, func(v Version) bool { return u.isLive(v, path) }) > 0
}

// restoredVersion returns the index of the newest version that has the live value of a field, or -1.
func (u undo) restoredVersion(path fieldpath.Path) int {
	return slices.IndexFunc(u.versions, func(v Version) bool { return u.isLive(v, path) })
}

// isLive reports whether a version and the live object have the same value for a field, or both lack it.
func (u undo) isLive(v Version, path fieldpath.Path) bool {
	if FieldAt(v.Body.Object, path) == nil {
		return FieldAt(u.live.Object, path) == nil
	}
	return sameAt(Predict(v.Body, u.live, fieldpath.NewSet()), u.live, path)
}

// removed returns the fields of the pod's spec that were added by the release after the restored version, and that the undo removed
// again. Managed fields keep no record of them.
func (u undo) removed(restored int) *fieldpath.Set {
	fields := fieldpath.NewSet()
	if restored == 0 {
		return fields
	}
	for _, path := range leafPaths(FieldAt(u.versions[restored-1].Body.Object, podSpecPath), podSpecPath) {
		if FieldAt(u.versions[restored].Body.Object, path) == nil && FieldAt(u.live.Object, path) == nil {
			fields.Insert(path)
		}
	}
	return fields
}

// revived returns the outermost fields of the pod template that the undo brought back from an earlier release, and that body lacks.
func (u undo) revived() (paths []fieldpath.Path) {
	for _, path := range pathsBelow(u.edited, templatePath) { // parents come first
		covered := slices.ContainsFunc(paths, func(parent fieldpath.Path) bool { return isBelow(path, parent) })
		if !covered && FieldAt(u.body.Object, path) == nil && u.restoredVersion(path) >= 0 {
			paths = append(paths, path)
		}
	}
	return paths
}
