package helm

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// An effect is the change that a step makes to one object. It has up to three states of the object: next, stored and live.
//
// Normally the change is the difference between the stored manifest and the next one. That does not depend on the server's
// defaults, so a plan and its apply find the same change. If the object has drifted, or the release does not have it yet, the
// change is instead the difference between the live object and the result of a dry run.
type effect struct {
	diff.Change
	declaration
	// live is the object in the cluster. It is nil if the object does not exist or was not read.
	live       *unstructured.Unstructured
	membership membership
	// formerOwner is set for an outsider that has the annotations of another release.
	formerOwner deployers.Owner
	// clash is set if the manifest cannot be merged with some fields of other managers.
	clash *managed.Clash
	// indirect marks the deletion of an object with data that a hook's policy or a controller carries out.
	indirect bool
}

// A declaration holds the manifests of one object.
type declaration struct {
	// next is the new manifest, and stored is the manifest in the deployed revision. Either may be nil.
	next, stored *object
	// storedHook is set in place of stored for a hook that the deployed revision has for the same step, possibly under another name.
	storedHook *object
	// sensitive lists the fields that depend on a secret in any revision.
	sensitive []string
	// shared marks an object that Helm applies without owning it: the namespace, or a definition from crds/.
	shared bool
}

// isHook reports whether the step runs the object as a hook.
func (d declaration) isHook() bool { return d.next != nil && d.next.hook != "" }

// isRegular reports whether the step has a manifest for the object, and that is no hook.
func (d declaration) isRegular() bool { return d.next != nil && d.next.hook == "" }

// A membership says how an object fails to belong to the release. It is zero for an object of the release, and for a new one.
type membership int

const (
	// outsider is an existing object that does not belong to the release yet.
	outsider membership = iota + 1
	// formerHook is such an object if a hook of this release has created it.
	formerHook
	// departed is an object that belongs to another release or Unit now, so that the step neither writes nor deletes it.
	departed
)

// isAdopted reports whether the step takes over an existing object.
func (e effect) isAdopted() bool { return e.membership == outsider || e.membership == formerHook }

// leaving returns the effect for an object that stays in the cluster and passes to another owner.
func (e effect) leaving(reason string) effect {
	e.membership = departed
	e.Action = diff.Move
	e.Notes = []string{"it stays, since " + reason}
	return e
}

// manifestChange returns the change from the stored manifest to the next one.
func (e effect) manifestChange() diff.Change {
	switch {
	case e.next == nil:
		return removal(e.Change, e.Before, upgrade)
	case e.stored == nil:
		change := diff.Between(e.ID, nil, e.next.Body())
		if e.isHook() {
			change.Hook = true
			change.Notes = []string{e.next.hook + " hook"}
		}
		return change
	case e.stored.Content != e.next.Content || len(e.next.unknown) > 0:
		return diff.Between(e.ID, e.stored.Body(), e.next.Body())
	}
	return e.Change
}

// rerunsJob reports whether a step creates a Job that has deleted itself. That is no drift, but Helm creates the Job again with the repair
// of any other object.
func (e effect) rerunsJob(s step) bool {
	isCreated := e.isRegular() && e.Action == diff.Create
	return s == restore && isCreated && manifest.SelfDeleting(e.next.Content)
}

// withNote returns a change that has one more note.
func withNote(change diff.Change, note string) diff.Change {
	change.Notes = append(slices.Clone(change.Notes), note)
	return change
}
