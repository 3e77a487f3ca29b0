// Package diff describes changes to Kubernetes objects, for the Helm and Kubernetes drivers. It prints them without the values of
// Secrets, and converts them for a review, which checks that an apply makes only the changes of an approved plan.
package diff

import (
	"cmp"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// An Action is one of [driver.Actions], or None.
type Action string

// The actions on Kubernetes objects.
const (
	None    Action = ""
	Create  Action = "create"
	Update  Action = "update"
	Replace Action = "replace"
	Destroy Action = "destroy"
	Forget  Action = "forget" // the object stays but is no longer managed
	Move    Action = "move"   // the object passes to another Unit
	Import  Action = "import" // the object is adopted as it is
)

// Destructive reports whether the action deletes a live object.
func (a Action) Destructive() bool { return a == Destroy || a == Replace }

// A Change is an action on one object. Before is nil for Create, and After is nil for Destroy, Forget and Move.
type Change struct {
	manifest.ID
	Action        Action
	Before, After *unstructured.Unstructured
	// Hook is set if the object is created as a Helm hook.
	Hook bool
	// Retry is set if the object is replaced only because it has failed. The review of its creation allows that.
	Retry bool
	// Incidental is set if the adoption of the object displaces no other deployer. An Import then needs no review.
	Incidental bool
	// Notes explain the action.
	Notes []string
	// Contents are the addresses of the objects with data that are deleted with this one, such as the claims in a Namespace.
	Contents []string
	// Keeping says how to make the change without this indirect deletion, or is "".
	Keeping string
	// Predicted is the change as credentials that cannot send dry runs plan it, or nil. See changeset.Resource.
	Predicted *Change
	// Shown, if set, has the two states whose difference a plan prints in place of this one. Reviews ignore it.
	Shown *Change
	// unknown lists the JSON Pointers of the fields in After for which a review accepts any value.
	unknown []string
	// heldData is set if Before held data until Hide replaced some of its fields, which may be those that show it.
	heldData bool
	// regenerated is driver.ResourceChange.Regenerated.
	regenerated bool
}

// Between returns the change from one state of an object to another. before is nil for a new object.
func Between(id manifest.ID, before, after *unstructured.Unstructured) Change {
	c := Change{ID: id, Before: before, After: after}
	switch {
	case before == nil:
		c.Action = Create
	case !reflect.DeepEqual(authored(before), authored(after)):
		c.Action = Update
	}
	return c
}

// ChangesContent reports whether Before and After differ in more than their metadata.
func (c Change) ChangesContent() bool {
	before, after := authored(c.Before), authored(c.After)
	delete(before, "metadata")
	delete(after, "metadata")
	return !reflect.DeepEqual(before, after)
}

// SetPrediction sets Predicted for the update of a live object, given its predicted result. A prediction that misses a change is left
// out, so that its review does not allow that change. unchanged is the action of a plan that predicts no difference.
func (c *Change) SetPrediction(result *unstructured.Unstructured, unchanged Action) {
	if managed.Foresees(c.Before, result, c.After) {
		predicted := Between(c.ID, c.Before, result)
		predicted.Action = cmp.Or(predicted.Action, unchanged)
		c.Predicted = &predicted
	}
}

// MarkAdopted notes that a takeover adopts the object from the named field managers. An object that does not change becomes an Import.
func (c *Change) MarkAdopted(t managed.Takeover, from []string) {
	c.Action = cmp.Or(c.Action, Import)
	c.Incidental = !t.Displaces(c.ID)
	c.Notes = slices.Concat(c.Notes, []string{"adopted from " + wording.List(from)}, t.Adoption.Notes())
}

// NoteResolved notes the conflicts that the update resolves by itself: the fields that it cedes, and the manual edits that it reverts.
func (c *Change) NoteResolved(ceded, undone []cluster.Conflict) {
	if len(ceded) > 0 {
		c.Notes = append(c.Notes, "left to a controller: "+cluster.DescribeConflicts(ceded))
	}
	if len(undone) > 0 {
		c.Notes = append(c.Notes, "takes back: "+cluster.DescribeConflicts(undone))
	}
}

// Edited returns a copy of the change in which edit has been applied to the change and to its prediction.
func (c Change) Edited(edit func(*Change)) Change {
	c.unknown = slices.Clone(c.unknown)
	if c.Predicted != nil {
		predicted := c.Predicted.Edited(edit)
		c.Predicted = &predicted
	}
	edit(&c)
	return c
}

// Manifests returns the changes from one set of manifests to another, without a cluster. It pairs objects by group, kind, namespace
// and name, so their API versions may differ. The default namespace is unknown, so a second pass pairs the remaining objects if one
// of the two has no namespace.
func Manifests(before, after manifest.Objects) []Change {
	sameName := func(x, y manifest.Object) bool { return x.Name == y.Name && x.Key().GroupKind == y.Key().GroupKind }
	inSameNamespace := func(x, y manifest.Object) bool { return sameName(x, y) && x.Namespace == y.Namespace }
	inDefaultNamespace := func(x, y manifest.Object) bool { return sameName(x, y) && (x.Namespace == "" || y.Namespace == "") }
	matches, unmatched := Pair(after, before, inSameNamespace, inDefaultNamespace)
	var changes []Change
	for i, o := range after {
		var old *unstructured.Unstructured
		if matches[i] != nil {
			old = matches[i].Content
		}
		if c := Between(o.ID, old, o.Content); c.Action != None {
			changes = append(changes, c)
		}
	}
	for _, o := range unmatched {
		changes = append(changes, Change{ID: o.ID, Action: Destroy, Before: o.Content})
	}
	return changes
}

// Pair returns the counterpart of each of our objects among theirs, or nil, and those of theirs that remain. Each rule pairs the objects
// that the earlier rules have left.
func Pair[T any](ours, theirs []T, rules ...func(x, y T) bool) (found []*T, unmatched []T) {
	unmatched = slices.Clone(theirs)
	found = make([]*T, len(ours))
	for _, same := range rules {
		for i := range ours {
			if found[i] != nil {
				continue
			}
			if at := slices.IndexFunc(unmatched, func(other T) bool { return same(ours[i], other) }); at >= 0 {
				found[i] = new(unmatched[at])
				unmatched = slices.Delete(unmatched, at, at+1)
			}
		}
	}
	return found, unmatched
}

// authored returns a copy of an object without the fields that the server maintains.
func authored(o *unstructured.Unstructured) map[string]any {
	if o == nil {
		return nil
	}
	out := o.DeepCopy().Object
	delete(out, "status")
	for _, name := range []string{"managedFields", "resourceVersion", "generation", "uid", "creationTimestamp", "selfLink"} {
		unstructured.RemoveNestedField(out, "metadata", name)
	}
	// Client-side apply stores a copy of the whole object here, Secret values included.
	unstructured.RemoveNestedField(out, "metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration")
	if annotations, _, _ := unstructured.NestedMap(out, "metadata", "annotations"); len(annotations) == 0 {
		unstructured.RemoveNestedField(out, "metadata", "annotations")
	}
	return out
}
